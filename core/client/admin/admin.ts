import type { Random } from '../../ports/random.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { CreateTopics } from '../../protocol/messages/19-create-topics.ts';
import { DeleteTopics } from '../../protocol/messages/20-delete-topics.ts';
import { CreatePartitions } from '../../protocol/messages/37-create-partitions.ts';
import { ZERO_UUID } from '../../protocol/writer.ts';
import type { AdminConfigInput } from '../client-config.ts';
import { brokerError, ClientError } from '../client-error.ts';
import type { ClientPorts } from '../connections.ts';
import { lookUpOffsets, type OffsetAndTimestamp, type TimeQuery } from '../consumer/offsets.ts';
import { keyOf, type TopicPartition } from '../consumer/topic-partition.ts';
import { Metadata, type TopicMetadata } from '../metadata.ts';
import type { CallOptions } from './admin-calls.ts';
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
import { GroupAdmin } from './group-admin.ts';
import { type ListOffsetsOptions, listOffsetsEach, type OffsetQuery } from './log-ends.ts';
import type { ItemResults } from './parts.ts';
import { alterQuotas, describeQuotas, type EntityQuotas, type QuotaEntity, type QuotaFilterPart } from './quotas.ts';
import { describeTopicsEach, fetchMetadata, topicsIn } from './topics.ts';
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

/** A topic to create. */
export interface NewTopic {
  readonly name: string;
  /** The number of partitions. Default (or -1): the broker's `num.partitions`. */
  readonly partitions?: number;
  /** The number of replicas. Default (or -1): the broker's `default.replication.factor`. */
  readonly replicationFactor?: number;
  /** The broker IDs of each partition. Replaces `partitions` and `replicationFactor`. */
  readonly assignments?: readonly (readonly number[])[];
  /** Topic settings, such as `{ 'retention.ms': '3600000' }`. */
  readonly configs?: Readonly<Record<string, string>>;
}

/**
 * Manages topics, settings, groups, ACLs and replicas, like the Admin interface of Kafka's Java client.
 *
 * Every method retries retriable errors for `default.api.timeout.ms`, then rejects with a {@link ClientError}. A method
 * that acts on several items rejects with the first error. Its counterpart ending in `Each` returns a value or an error
 * per item instead. Maps of partitions are keyed by `topic-partition`, such as `orders-0`.
 */
export class Admin extends GroupAdmin {
  /** The topics of each `listOffsets` call in progress. The calls share one metadata cache. */
  private readonly offsetLookups = new Set<readonly string[]>();
  private readonly metadata: Metadata;
  private readonly random: Random;

  /**
   * @param ports The clock, random source and network, normally `realPorts()`.
   * @param config Kafka client settings. `bootstrap.servers` is required.
   * @throws ConfigError if a setting is unknown or invalid.
   */
  constructor(ports: ClientPorts, config: AdminConfigInput) {
    super(ports, config);
    this.random = ports.random;
    this.metadata = new Metadata(ports, this.calls.config, this.calls.connections, false);
  }

  // ── topics ──

  /**
   * Creates topics.
   *
   * @param topics The topics to create.
   * @param options With `validateOnly`, nothing is created.
   * @throws ClientError, such as TOPIC_ALREADY_EXISTS.
   */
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

  /**
   * Deletes topics and their records.
   *
   * @param names The topic names.
   * @throws ClientError UNKNOWN_TOPIC_OR_PARTITION if a topic does not exist.
   */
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

  /**
   * Increases the number of partitions of a topic.
   *
   * @param topic The topic name.
   * @param count The new total number of partitions.
   * @param assignments The broker IDs of each added partition. Default: chosen by the controller.
   * @throws ClientError INVALID_PARTITIONS if `count` is not an increase.
   */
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

  /**
   * Lists topics.
   *
   * @param options With `includeInternal`, internal topics are listed too.
   * @returns The sorted topic names.
   */
  async listTopics(options: { includeInternal?: boolean } = {}): Promise<readonly string[]> {
    const topics = await this.fetchMetadata(null);
    return topics
      .filter((topic) => options.includeInternal || !topic.isInternal)
      .map((topic) => topic.name)
      .sort();
  }

  /**
   * Describes the partitions, leaders, replicas and ISR of topics.
   *
   * @param names The topic names. Default: all topics.
   * @returns The topics in the order of `names`.
   * @throws ClientError UNKNOWN_TOPIC_OR_PARTITION if a topic does not exist.
   */
  describeTopics(names: readonly string[] | null = null): Promise<readonly TopicMetadata[]> {
    return this.fetchMetadata(names);
  }

  /** Like {@link Admin.describeTopics}, with a result or an error per topic name. */
  describeTopicsEach(names: readonly string[], options: CallOptions = {}): Promise<ItemResults<TopicMetadata>> {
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

  private async fetchMetadata(names: readonly string[] | null): Promise<readonly TopicMetadata[]> {
    const found = await this.calls.retrying('metadata', async () => {
      const topics = topicsIn(this.calls, await fetchMetadata(this.calls, names));
      return [...topics.values()].map((topic) => {
        if (topic instanceof ClientError) throw topic;
        return topic;
      });
    });
    if (names !== null) found.sort((a, b) => names.indexOf(a.name) - names.indexOf(b.name));
    return found;
  }

  /**
   * Looks up offsets by timestamp.
   *
   * @param queries Partitions, each with a time, EARLIEST_TIMESTAMP, LATEST_TIMESTAMP or MAX_TIMESTAMP.
   * @param isolationLevel 0 for read_uncommitted (the default), or 1 for read_committed.
   * @returns The offsets by `topic-partition`.
   * @throws ClientError UNKNOWN_TOPIC_OR_PARTITION if a topic does not exist.
   */
  async listOffsets(
    queries: readonly TimeQuery[],
    isolationLevel: 0 | 1 = 0,
  ): Promise<ReadonlyMap<string, OffsetAndTimestamp>> {
    const all = new Map<string, OffsetAndTimestamp>();
    let left = queries;
    const topics = queries.map(({ topic }) => topic);
    this.offsetLookups.add(topics);
    this.metadata.wantOnly([...this.offsetLookups].flat());
    const lookup = this.calls.retrying('list offsets', async () => {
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
    try {
      await lookup;
    } finally {
      this.offsetLookups.delete(topics);
    }
    return all;
  }

  /**
   * Looks up offsets, with a result or an error per partition.
   *
   * @param queries Partitions, each with a timestamp or a name such as `latest`.
   * @param options The isolation level and time limit. By default, a partition without a leader fails immediately.
   * @returns The results by `topic-partition`.
   * @example
   * const ends = await admin.listOffsetsEach([{ topic: 'orders', partition: 0, at: 'latest' }]);
   */
  listOffsetsEach(
    queries: readonly OffsetQuery[],
    options: ListOffsetsOptions = {},
  ): Promise<ItemResults<OffsetAndTimestamp>> {
    return listOffsetsEach(this.calls, queries, options);
  }

  // ── configs ──

  /**
   * Describes the settings of topics, brokers, groups, loggers or client metrics.
   *
   * @param resources The resources, such as `{ type: 'topic', name: 'orders' }`.
   * @returns The settings by `type:name`.
   */
  describeConfigs(resources: readonly ConfigResource[]): Promise<ReadonlyMap<string, readonly ConfigEntry[]>> {
    return describeConfigs(this.calls, resources);
  }

  /** Like {@link Admin.describeConfigs}, with one request per broker and a result or an error per resource. */
  describeConfigsEach(
    resources: readonly ConfigResource[],
    options: ConfigsOptions = {},
  ): Promise<ItemResults<readonly ConfigEntry[]>> {
    return describeConfigsEach(this.calls, resources, options);
  }

  /**
   * Changes individual settings and leaves the others unchanged. The changes of each resource are atomic.
   *
   * @param changes The resources and their changes.
   * @param options With `validateOnly`, nothing is changed.
   * @throws ClientError INVALID_CONFIG if the broker rejects a value.
   * @example
   * await admin.incrementalAlterConfigs([
   *   { type: 'topic', name: 'orders', changes: [{ name: 'retention.ms', operation: 'set', value: '3600000' }] },
   * ]);
   */
  incrementalAlterConfigs(changes: readonly ConfigChanges[], options: { validateOnly?: boolean } = {}): Promise<void> {
    return alterConfigs(this.calls, changes, options.validateOnly ?? false);
  }

  /**
   * Lists the resources that can be configured.
   *
   * @param type The resource type, such as `group`.
   * @returns The sorted resource names.
   */
  listConfigResources(type: ResourceType): Promise<readonly string[]> {
    return listConfigResources(this.calls, type);
  }

  // ── quotas ──

  /**
   * Describes client quotas.
   *
   * @param filter The components that an entity must have.
   * @param strict Whether to exclude entities that have other components too.
   * @returns The matching entities and their quotas.
   */
  describeClientQuotas(filter: readonly QuotaFilterPart[], strict: boolean): Promise<readonly EntityQuotas[]> {
    return describeQuotas(this.calls, filter, strict);
  }

  /**
   * Sets or removes the quotas of an entity.
   *
   * @param entity A user, client ID or IP address, or a user and a client ID.
   * @param changes Values by quota name, such as `producer_byte_rate`. Null removes a quota.
   */
  alterClientQuotas(entity: QuotaEntity, changes: Readonly<Record<string, number | null>>): Promise<void> {
    return alterQuotas(this.calls, entity, changes);
  }

  /**
   * Creates, replaces or deletes a user's SCRAM credentials.
   *
   * @param user The user name.
   * @param changes One change per mechanism.
   */
  alterUserScramCredentials(user: string, changes: readonly ScramChange[]): Promise<void> {
    return alterScramCredentials(this.calls, this.random, user, changes);
  }

  /**
   * Describes SCRAM credentials.
   *
   * @param users The user names. Default: all users.
   * @returns The mechanisms and iterations of each user that has credentials.
   */
  describeUserScramCredentials(users: readonly string[] | null = null): Promise<readonly ScramDescription[]> {
    return describeScramCredentials(this.calls, users);
  }

  // ── transactions ──

  /**
   * Lists transactional IDs on all brokers.
   *
   * @param filter A minimum duration or an ID pattern. Default: all.
   * @returns Each ID with its state, producer ID and coordinator.
   */
  listTransactions(filter: TransactionFilter = {}): Promise<readonly TransactionListing[]> {
    return listTransactions(this.calls, filter);
  }

  /**
   * Describes the transaction state of a transactional ID.
   *
   * @param transactionalId The transactional ID.
   * @returns Its state, and the partitions of its open transaction.
   * @throws ClientError TRANSACTIONAL_ID_NOT_FOUND if the ID is unknown.
   */
  describeTransaction(transactionalId: string): Promise<TransactionDescription> {
    return describeTransaction(this.calls, transactionalId);
  }

  /**
   * Describes the idempotent and transactional producers that a partition's leader tracks.
   *
   * @param partition The partition.
   * @returns Each producer's epoch, last sequence and open transaction.
   */
  async describeProducers(partition: TopicPartition): Promise<readonly ActiveProducer[]> {
    return describeProducers(this.calls, partition, await this.leaderOf(partition));
  }

  /**
   * Aborts a hanging transaction by writing its abort marker.
   *
   * @param partition The partition that the transaction blocks.
   * @param producer The producer, from {@link Admin.describeProducers}.
   */
  async abortTransaction(partition: TopicPartition, producer: ProducerToAbort): Promise<void> {
    await abortTransaction(this.calls, partition, await this.leaderOf(partition), producer);
  }

  private async leaderOf({ topic, partition }: TopicPartition): Promise<number> {
    const [description] = await this.describeTopics([topic]);
    const found = description!.partitions.find(({ index }) => index === partition);
    if (found === undefined) throw brokerError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `partition ${topic}-${partition}`);
    return found.leader;
  }

  /** Closes all connections. Calls in progress reject with CLOSED. */
  async close(): Promise<void> {
    this.metadata.close();
    this.calls.close();
  }
}
