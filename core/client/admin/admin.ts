import type { Random } from '../../ports/random.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { CreateTopics } from '../../protocol/messages/19-create-topics.ts';
import { DeleteTopics } from '../../protocol/messages/20-delete-topics.ts';
import { CreatePartitions } from '../../protocol/messages/37-create-partitions.ts';
import { ZERO_UUID } from '../../protocol/writer.ts';
import type { AdminConfigInput } from '../client-config.ts';
import { brokerError, ClientError } from '../client-error.ts';
import type { ClientPorts } from '../connections.ts';
import { lookUpOffsets, type OffsetAndTimestamp, type PartitionOffset, type TimeQuery } from '../consumer/offsets.ts';
import { keyOf, type TopicPartition } from '../consumer/topic-partition.ts';
import { Metadata, type TopicMetadata } from '../metadata.ts';
import type { CallOptions } from './admin-calls.ts';
import { ClusterAdmin } from './cluster-admin.ts';
import {
  alterConfigs,
  type ConfigChanges,
  type ConfigEntry,
  type ConfigResource,
  type ConfigsOptions,
  describeConfigs,
  describeConfigsEach,
  listConfigResources,
  type ResourceType,
} from './configs.ts';
import {
  alterScramCredentials,
  describeScramCredentials,
  type ScramChange,
  type ScramDescription,
} from './credentials.ts';
import { describeEligibleLeaders, type EligibleLeaders } from './eligible-leaders.ts';
import {
  alterGroupOffsets,
  alterShareGroupOffsets,
  type CommittedOffset,
  deleteGroupOffsetsEach,
  deleteShareGroupOffsetsEach,
  listGroupOffsets,
  listGroupOffsetsEach,
  listShareGroupOffsets,
  listShareGroupOffsetsEach,
  type ShareGroupOffset,
} from './group-positions.ts';
import {
  deleteGroups,
  deleteGroupsEach,
  describeGroups,
  describeGroupsEach,
  type GroupDescription,
  type GroupFilter,
  type GroupListing,
  listGroups,
  listGroupsEach,
} from './groups.ts';
import { type ListOffsetsOptions, listOffsetsEach, type OffsetQuery } from './log-ends.ts';
import type { PartResults } from './parts.ts';
import { alterQuotas, describeQuotas, type EntityQuotas, type QuotaEntity, type QuotaFilterPart } from './quotas.ts';
import { askMetadata, describeTopicsEach, topicsIn } from './topics.ts';
import {
  type ActiveProducer,
  abortTransaction,
  describeProducers,
  describeTransaction,
  listTransactions,
  type ProducerToAbort,
  type TransactionDescription,
  type TransactionFilter,
  type TransactionListing,
} from './transactions.ts';

export type { AccessRule, AccessRuleFilter } from './access-rules.ts';
export type { CallOptions, ClusterDescription } from './admin-calls.ts';
export type { FeatureDescription, FeatureUpdate, QuorumDescription, QuorumReplica } from './cluster.ts';
export type { ConfigChange, ConfigChanges, ConfigEntry, ConfigResource } from './configs.ts';
export type { ScramChange, ScramDescription } from './credentials.ts';
export type { CommittedOffset, ShareGroupOffset } from './group-positions.ts';
export type { GroupDescription, GroupFilter, GroupListing, GroupMemberDescription } from './groups.ts';
export type { LogDirDescription, ReplicaInLogDir, ReplicaMove } from './log-dirs.ts';
export type { ListOffsetsOptions, OffsetQuery, OffsetSpec } from './log-ends.ts';
export type { DeletionPoint, ElectionType, OngoingReassignment, Reassignment } from './partitions.ts';
export type { PartResult, PartResults } from './parts.ts';

/** A topic to create. */
export interface NewTopic {
  readonly name: string;
  /** The number of partitions. Default (or -1): the broker's `num.partitions`. */
  readonly partitions?: number;
  readonly replicationFactor?: number;
  /** The broker IDs of each partition. Replaces `partitions` and `replicationFactor`. */
  readonly assignments?: readonly (readonly number[])[];
  readonly configs?: Readonly<Record<string, string>>;
}

export class Admin extends ClusterAdmin {
  private readonly metadata: Metadata;
  private readonly random: Random;

  /** Throws ConfigError. */
  constructor(ports: ClientPorts, config: AdminConfigInput) {
    super(ports, config);
    this.random = ports.random;
    this.metadata = new Metadata(ports, this.calls.config, this.calls.connections, false);
  }

  // ── topics ──

  async createTopics(topics: readonly NewTopic[], options: { validateOnly?: boolean } = {}): Promise<void> {
    const body = {
      topics: topics.map((topic) => ({
        name: topic.name,
        numPartitions: topic.assignments === undefined ? (topic.partitions ?? -1) : -1,
        replicationFactor: topic.assignments === undefined ? (topic.replicationFactor ?? -1) : -1,
        assignments: (topic.assignments ?? []).map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds })),
        configs: Object.entries(topic.configs ?? {}).map(([name, value]) => ({ name, value })),
      })),
      timeoutMs: this.calls.config['request.timeout.ms'],
      validateOnly: options.validateOnly ?? false,
    };
    await this.calls.retrying('create topics', async () => {
      const response = await this.calls.atController(CreateTopics, body);
      for (const each of response.topics) this.calls.check(each.errorCode, `topic ${each.name}`, each.errorMessage);
    });
  }

  async deleteTopics(names: readonly string[]): Promise<void> {
    await this.calls.retrying('delete topics', async () => {
      const response = await this.calls.atController(DeleteTopics, {
        topics: names.map((name) => ({ name, topicId: ZERO_UUID })),
        topicNames: names,
        timeoutMs: this.calls.config['request.timeout.ms'],
      });
      for (const each of response.responses) this.calls.check(each.errorCode, `topic ${each.name}`, each.errorMessage);
    });
  }

  /** Raises a topic's partition count to `count`. With `assignments`: the brokers of each partition that is added. */
  async createPartitions(topic: string, count: number, assignments?: readonly (readonly number[])[]): Promise<void> {
    await this.calls.retrying('create partitions', async () => {
      const response = await this.calls.atController(CreatePartitions, {
        topics: [{ name: topic, count, assignments: assignments?.map((brokerIds) => ({ brokerIds })) ?? null }],
        timeoutMs: this.calls.config['request.timeout.ms'],
        validateOnly: false,
      });
      for (const each of response.results) this.calls.check(each.errorCode, `topic ${each.name}`, each.errorMessage);
    });
  }

  async listTopics(options: { includeInternal?: boolean } = {}): Promise<readonly string[]> {
    const topics = await this.askMetadata(null);
    return topics
      .filter((topic) => options.includeInternal || !topic.isInternal)
      .map((topic) => topic.name)
      .sort();
  }

  /** In the order asked for; rejects when one does not exist. Without names: all topics. */
  describeTopics(names: readonly string[] | null = null): Promise<readonly TopicMetadata[]> {
    return this.askMetadata(names);
  }

  /** The same with an answer for each: a topic that does not exist takes nothing from the others. */
  describeTopicsEach(names: readonly string[], options: CallOptions = {}): Promise<PartResults<TopicMetadata>> {
    return describeTopicsEach(this.calls, names, options);
  }

  /**
   * Describes the eligible leader replicas (KIP-966) of topics.
   *
   * @param names The topics.
   * @returns The ELR and last known ELR, by topic and partition.
   * @throws ClientError if a topic does not exist, or the broker lacks DescribeTopicPartitions (before Kafka 3.8).
   * @example
   * const { elr } = (await admin.describeEligibleLeaders(['orders'])).get('orders').get(0);
   */
  describeEligibleLeaders(names: readonly string[]): Promise<Map<string, Map<number, EligibleLeaders>>> {
    return describeEligibleLeaders(this.calls, names);
  }

  private async askMetadata(names: readonly string[] | null): Promise<readonly TopicMetadata[]> {
    const found = await this.calls.retrying('metadata', async () => {
      const topics = topicsIn(this.calls, await askMetadata(this.calls, names));
      return [...topics.values()].map((topic) => {
        if (topic instanceof ClientError) throw topic;
        return topic;
      });
    });
    if (names !== null) found.sort((a, b) => names.indexOf(a.name) - names.indexOf(b.name));
    return found;
  }

  /** Offsets by time or by the special timestamps (offsets.ts), by `topic-partition`. */
  async listOffsets(
    queries: readonly TimeQuery[],
    isolationLevel: 0 | 1 = 0,
  ): Promise<ReadonlyMap<string, OffsetAndTimestamp>> {
    const all = new Map<string, OffsetAndTimestamp>();
    let left = queries;
    this.metadata.wantOnly(new Set(queries.map((query) => query.topic)));
    await this.calls.retrying('list offsets', async () => {
      if (left.some(({ topic }) => this.metadata.topic(topic) === undefined)) {
        this.metadata.requestUpdate();
        await this.metadata.nextUpdate();
        if (this.metadata.refusal !== null) throw this.metadata.refusal;
        for (const { topic } of left) {
          if (this.metadata.errorOf(topic) !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) continue;
          throw brokerError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `topic ${topic}`).withoutRetry();
        }
      }
      const { found, retry } = await lookUpOffsets(this.calls.connections, this.metadata, left, isolationLevel);
      for (const [key, each] of found) all.set(key, each);
      const again = new Set(retry.map(keyOf));
      left = left.filter((query) => again.has(keyOf(query)));
      if (left.length > 0) throw new ClientError('LEADER_NOT_AVAILABLE', [...again].join(', '), { retriable: true });
    });
    return all;
  }

  /** Offsets at ends of the log or at times, by `topic-partition`, each with its own answer. A partition without a leader is told so at once. */
  listOffsetsEach(
    queries: readonly OffsetQuery[],
    options: ListOffsetsOptions = {},
  ): Promise<PartResults<OffsetAndTimestamp>> {
    return listOffsetsEach(this.calls, queries, options);
  }

  // ── configs ──

  describeConfigs(resources: readonly ConfigResource[]): Promise<ReadonlyMap<string, readonly ConfigEntry[]>> {
    return describeConfigs(this.calls, resources);
  }

  /** Of many resources by one question a broker, each with its own answer. */
  describeConfigsEach(
    resources: readonly ConfigResource[],
    options: ConfigsOptions = {},
  ): Promise<PartResults<readonly ConfigEntry[]>> {
    return describeConfigsEach(this.calls, resources, options);
  }

  /** Changes single settings and leaves the others as they are. */
  alterConfigs(changes: readonly ConfigChanges[], options: { validateOnly?: boolean } = {}): Promise<void> {
    return alterConfigs(this.calls, changes, options.validateOnly ?? false);
  }

  /** Names of the resources of a type that have settings of their own. */
  listConfigResources(type: ResourceType): Promise<readonly string[]> {
    return listConfigResources(this.calls, type);
  }

  // ── quotas ──

  describeQuotas(filter: readonly QuotaFilterPart[], strict: boolean): Promise<readonly EntityQuotas[]> {
    return describeQuotas(this.calls, filter, strict);
  }

  /** Sets quotas; null takes one away. */
  alterQuotas(entity: QuotaEntity, changes: Readonly<Record<string, number | null>>): Promise<void> {
    return alterQuotas(this.calls, entity, changes);
  }

  /** Users' SCRAM credentials. */
  alterScramCredentials(user: string, changes: readonly ScramChange[]): Promise<void> {
    return alterScramCredentials(this.calls, this.random, user, changes);
  }

  /** Null: of all users. */
  describeScramCredentials(users: readonly string[] | null = null): Promise<readonly ScramDescription[]> {
    return describeScramCredentials(this.calls, users);
  }

  // ── groups ──

  listGroups(filter: GroupFilter = {}): Promise<readonly GroupListing[]> {
    return listGroups(this.calls, filter);
  }

  /** By the id of the broker that coordinates them, each with its own answer. */
  listGroupsEach(filter: GroupFilter = {}): Promise<PartResults<readonly GroupListing[]>> {
    return listGroupsEach(this.calls, filter);
  }

  /** Classic, consumer and share groups. One that does not exist is described as Dead, without members. */
  describeGroups(groupIds: readonly string[]): Promise<readonly GroupDescription[]> {
    return describeGroups(this.calls, groupIds);
  }

  /** The same with an answer for each, and one question a coordinator. */
  describeGroupsEach(groupIds: readonly string[], options: CallOptions = {}): Promise<PartResults<GroupDescription>> {
    return describeGroupsEach(this.calls, groupIds, options);
  }

  /** Only groups without members can be deleted. */
  deleteGroups(groupIds: readonly string[]): Promise<void> {
    return deleteGroups(this.calls, groupIds);
  }

  /** `true` where the group is gone. */
  deleteGroupsEach(groupIds: readonly string[], options: CallOptions = {}): Promise<PartResults<true>> {
    return deleteGroupsEach(this.calls, groupIds, options);
  }

  /** The group's committed offsets by `topic-partition`; of these partitions, or of all. */
  listGroupOffsets(
    groupId: string,
    partitions: readonly TopicPartition[] | null = null,
  ): Promise<ReadonlyMap<string, CommittedOffset>> {
    return listGroupOffsets(this.calls, groupId, partitions);
  }

  /** All committed offsets of many groups, by group and then by `topic-partition`: one question a coordinator. */
  listGroupOffsetsEach(
    groupIds: readonly string[],
    options: CallOptions = {},
  ): Promise<PartResults<ReadonlyMap<string, CommittedOffset>>> {
    return listGroupOffsetsEach(this.calls, groupIds, options);
  }

  /** Forgets committed offsets of topics that the group is not subscribed to. By `topic-partition`. */
  deleteGroupOffsetsEach(
    groupId: string,
    partitions: readonly TopicPartition[],
    options: CallOptions = {},
  ): Promise<PartResults<true>> {
    return deleteGroupOffsetsEach(this.calls, groupId, partitions, options);
  }

  /** Sets committed offsets. The group must have no members. */
  alterGroupOffsets(groupId: string, offsets: readonly PartitionOffset[]): Promise<void> {
    return alterGroupOffsets(this.calls, groupId, offsets);
  }

  /** Where a share group starts in each partition: everything before it is settled. */
  listShareGroupOffsets(groupId: string): Promise<ReadonlyMap<string, ShareGroupOffset>> {
    return listShareGroupOffsets(this.calls, groupId);
  }

  /** The same of many groups, by group and then by `topic-partition`, each with its own answer. */
  listShareGroupOffsetsEach(
    groupIds: readonly string[],
    options: CallOptions = {},
  ): Promise<PartResults<PartResults<ShareGroupOffset>>> {
    return listShareGroupOffsetsEach(this.calls, groupIds, options);
  }

  /** Forgets where a share group starts in these topics. The group must have no members. By topic. */
  deleteShareGroupOffsetsEach(
    groupId: string,
    topics: readonly string[],
    options: CallOptions = {},
  ): Promise<PartResults<true>> {
    return deleteShareGroupOffsetsEach(this.calls, groupId, topics, options);
  }

  /** Sets start offsets. The group must have no members. */
  alterShareGroupOffsets(groupId: string, offsets: readonly PartitionOffset[]): Promise<void> {
    return alterShareGroupOffsets(this.calls, groupId, offsets);
  }

  // ── transactions ──

  listTransactions(filter: TransactionFilter = {}): Promise<readonly TransactionListing[]> {
    return listTransactions(this.calls, filter);
  }

  describeTransaction(transactionalId: string): Promise<TransactionDescription> {
    return describeTransaction(this.calls, transactionalId);
  }

  async describeProducers(partition: TopicPartition): Promise<readonly ActiveProducer[]> {
    return describeProducers(this.calls, partition, await this.leaderOf(partition));
  }

  /** Writes the abort marker of a transaction that nobody will end any more. */
  async abortTransaction(partition: TopicPartition, producer: ProducerToAbort): Promise<void> {
    await abortTransaction(this.calls, partition, await this.leaderOf(partition), producer);
  }

  private async leaderOf({ topic, partition }: TopicPartition): Promise<number> {
    const [description] = await this.describeTopics([topic]);
    const found = description!.partitions.find(({ index }) => index === partition);
    if (found === undefined) throw brokerError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `partition ${topic}-${partition}`);
    return found.leader;
  }

  /** Ends all connections; calls under way reject. */
  async close(): Promise<void> {
    this.metadata.close();
    this.calls.close();
  }
}
