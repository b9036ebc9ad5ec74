import type { AdminConfigInput } from '../client-config.ts';
import { ClientError } from '../client-error.ts';
import type { ClientPorts } from '../connections.ts';
import type { TopicPartition } from '../consumer/topic-partition.ts';
import { type AclBinding, type AclBindingFilter, createAcls, deleteAcls, describeAcls } from './acls.ts';
import { AdminCalls, type CallOptions, type ClusterDescription } from './admin-calls.ts';
import {
  addRaftVoter,
  describeFeatures,
  describeQuorum,
  type FeatureDescription,
  type FeatureUpdate,
  type NewRaftVoter,
  type QuorumDescription,
  type RaftVoter,
  removeRaftVoter,
  unregisterBroker,
  updateFeatures,
} from './cluster.ts';
import { alterReplicaLogDirsEach, describeLogDirsEach, type LogDirDescription, type ReplicaMove } from './log-dirs.ts';
import {
  alterReassignmentsEach,
  type DeletionPoint,
  deleteRecordsEach,
  type ElectionType,
  electLeadersEach,
  listReassignments,
  type OngoingReassignment,
  type Reassignment,
  type ReassignmentOptions,
} from './partitions.ts';
import { allValues, type ItemResults } from './parts.ts';

interface DescribeClusterOptions extends CallOptions {
  /** Include registered brokers that are fenced. Needs Kafka 4.0. Default: false. */
  readonly includeFencedBrokers?: boolean;
}

/** The methods of `Admin` for brokers, controllers, ACLs and replica placement. */
export class ClusterAdmin {
  /** For mqlab's own tools. Not part of the public API. */
  readonly calls: AdminCalls;

  /** @throws ConfigError if a setting is unknown or invalid. */
  constructor(ports: ClientPorts, config: AdminConfigInput) {
    this.calls = new AdminCalls(ports, config);
  }

  // ── brokers and controllers ──

  /**
   * Describes the cluster.
   *
   * @param options Whether to include fenced brokers, and the time limit.
   * @returns The cluster ID and the brokers.
   */
  describeCluster(options: DescribeClusterOptions = {}): Promise<ClusterDescription> {
    const ask = () => this.calls.describeCluster(options.includeFencedBrokers ?? false);
    return this.calls.retrying('describe cluster', ask, options.timeoutMs);
  }

  /**
   * Describes the KRaft controller quorum.
   *
   * @param options The time limit.
   * @returns The leader, voters and observers of the metadata log.
   */
  describeQuorum(options: CallOptions = {}): Promise<QuorumDescription> {
    return describeQuorum(this.calls, options);
  }

  /**
   * Adds a running controller to a dynamic quorum (KIP-853).
   *
   * @param voter The controller, which must be a caught-up observer.
   * @param options The time limit.
   * @throws ClientError with DUPLICATE_VOTER, or with REQUEST_TIMED_OUT if the controller is not ready.
   */
  addRaftVoter(voter: NewRaftVoter, options: CallOptions = {}): Promise<void> {
    return addRaftVoter(this.calls, voter, options);
  }

  /**
   * Removes a controller from a dynamic quorum (KIP-853). If it keeps running, it becomes an observer.
   *
   * @param voter The controller.
   * @param options The time limit.
   * @throws ClientError with VOTER_NOT_FOUND.
   */
  removeRaftVoter(voter: RaftVoter, options: CallOptions = {}): Promise<void> {
    return removeRaftVoter(this.calls, voter, options);
  }

  /**
   * Describes feature levels.
   *
   * @param options The broker to query (default: any), and the time limit.
   * @returns The finalized levels, and the ranges that the broker supports.
   */
  describeFeatures(options: CallOptions & { brokerId?: number } = {}): Promise<FeatureDescription> {
    return describeFeatures(this.calls, options);
  }

  /**
   * Changes feature levels. Either all updates are applied or none.
   *
   * @param updates The new levels.
   * @param options With `validateOnly`, nothing is changed.
   */
  updateFeatures(
    updates: readonly FeatureUpdate[],
    options: CallOptions & { validateOnly?: boolean } = {},
  ): Promise<void> {
    return updateFeatures(this.calls, updates, options);
  }

  /**
   * Unregisters a broker that was permanently removed.
   *
   * @param brokerId The broker ID.
   * @param options The time limit.
   */
  unregisterBroker(brokerId: number, options: CallOptions = {}): Promise<void> {
    return unregisterBroker(this.calls, brokerId, options);
  }

  // ── ACLs ──

  /**
   * Lists ACLs.
   *
   * @param filter The ACLs to list. Default: all.
   * @returns The matching ACLs.
   * @throws ClientError SECURITY_DISABLED if the cluster has no authorizer.
   */
  describeAcls(filter: AclBindingFilter = {}): Promise<readonly AclBinding[]> {
    return describeAcls(this.calls, filter);
  }

  /**
   * Creates ACLs. Those that already exist are unchanged.
   *
   * @param acls The ACLs to create.
   * @throws ClientError SECURITY_DISABLED if the cluster has no authorizer.
   * @example
   * const topic = { resourceType: 'TOPIC', resourceName: 'orders', patternType: 'LITERAL' } as const;
   * await admin.createAcls([{ ...topic, principal: 'User:alice', host: '*', operation: 'READ', permission: 'ALLOW' }]);
   */
  createAcls(acls: readonly AclBinding[]): Promise<void> {
    return createAcls(this.calls, acls);
  }

  /**
   * Deletes the ACLs that match any of the filters.
   *
   * @param filters The filters. An empty filter matches every ACL.
   * @returns The deleted ACLs.
   */
  deleteAcls(filters: readonly AclBindingFilter[]): Promise<readonly AclBinding[]> {
    return deleteAcls(this.calls, filters);
  }

  // ── partitions ──

  /**
   * Deletes the records before an offset.
   *
   * @param points The partitions and offsets.
   * @param options The time limit.
   * @returns The new log start offsets by `topic-partition`.
   * @throws ClientError OFFSET_OUT_OF_RANGE if an offset is above the high watermark.
   */
  async deleteRecords(
    points: readonly DeletionPoint[],
    options: CallOptions = {},
  ): Promise<ReadonlyMap<string, number>> {
    return allValues(await this.deleteRecordsEach(points, options));
  }

  /** Like {@link ClusterAdmin.deleteRecords}, with a result or an error per `topic-partition`. */
  deleteRecordsEach(points: readonly DeletionPoint[], options: CallOptions = {}): Promise<ItemResults<number>> {
    return deleteRecordsEach(this.calls, points, options);
  }

  /**
   * Starts or cancels partition reassignments. It does not wait for them to complete.
   *
   * @param reassignments The target replicas of each partition, or null replicas to cancel.
   * @param options Whether the replication factor may change, and the time limit.
   * @throws ClientError, such as INVALID_REPLICA_ASSIGNMENT.
   */
  async alterPartitionReassignments(
    reassignments: readonly Reassignment[],
    options: ReassignmentOptions = {},
  ): Promise<void> {
    allValues(await this.alterPartitionReassignmentsEach(reassignments, options));
  }

  /** Like {@link ClusterAdmin.alterPartitionReassignments}, with `true` or an error per `topic-partition`. */
  alterPartitionReassignmentsEach(
    reassignments: readonly Reassignment[],
    options: ReassignmentOptions = {},
  ): Promise<ItemResults<true>> {
    return alterReassignmentsEach(this.calls, reassignments, options);
  }

  /**
   * Lists the reassignments in progress.
   *
   * @param partitions The partitions. Default: all.
   * @returns The reassignments by `topic-partition`.
   */
  listPartitionReassignments(
    partitions: readonly TopicPartition[] | null = null,
  ): Promise<ReadonlyMap<string, OngoingReassignment>> {
    return listReassignments(this.calls, partitions);
  }

  /**
   * Triggers leader elections. An unclean election can lose records.
   *
   * @param type `preferred` elects the first replica. `unclean` elects any live replica if there is no leader.
   * @param partitions The partitions. Default: all.
   * @param options The time limit.
   * @returns The `topic-partition` keys of the partitions that got a new leader.
   * @throws ClientError, such as PREFERRED_LEADER_NOT_AVAILABLE.
   */
  async electLeaders(
    type: ElectionType,
    partitions: readonly TopicPartition[] | null = null,
    options: CallOptions = {},
  ): Promise<readonly string[]> {
    const results = [...(await this.electLeadersEach(type, partitions, options))];
    const needed = results.filter(([, each]) => !(each instanceof ClientError && each.kind === 'ELECTION_NOT_NEEDED'));
    return [...allValues(new Map(needed)).keys()];
  }

  /**
   * Like {@link ClusterAdmin.electLeaders}, with `true` or an error per `topic-partition`. A named partition that needs
   * no election gets ELECTION_NOT_NEEDED.
   */
  electLeadersEach(
    type: ElectionType,
    partitions: readonly TopicPartition[] | null = null,
    options: CallOptions = {},
  ): Promise<ItemResults<true>> {
    return electLeadersEach(this.calls, type, partitions, options);
  }

  // ── log directories ──

  /**
   * Describes log directories and the size of their replicas.
   *
   * @param brokerIds The brokers to query.
   * @param options The topics to include (default: all), and the time limit.
   * @returns The directories by broker ID, as a string.
   */
  async describeLogDirs(
    brokerIds: readonly number[],
    options: CallOptions & { topics?: readonly string[] } = {},
  ): Promise<ReadonlyMap<string, readonly LogDirDescription[]>> {
    return allValues(await this.describeLogDirsEach(brokerIds, options));
  }

  /** Like {@link ClusterAdmin.describeLogDirs}, with a result or an error per broker ID. */
  describeLogDirsEach(
    brokerIds: readonly number[],
    options: CallOptions & { topics?: readonly string[] } = {},
  ): Promise<ItemResults<readonly LogDirDescription[]>> {
    return describeLogDirsEach(this.calls, brokerIds, options);
  }

  /**
   * Starts moving replicas to other log directories of the same broker.
   *
   * @param moves The replicas and their target directories.
   * @param options The time limit.
   * @throws ClientError LOG_DIR_NOT_FOUND if a directory is not in the broker's `log.dirs`.
   */
  async alterReplicaLogDirs(moves: readonly ReplicaMove[], options: CallOptions = {}): Promise<void> {
    allValues(await this.alterReplicaLogDirsEach(moves, options));
  }

  /** Like {@link ClusterAdmin.alterReplicaLogDirs}, with `true` or an error per `topic-partition@broker`. */
  alterReplicaLogDirsEach(moves: readonly ReplicaMove[], options: CallOptions = {}): Promise<ItemResults<true>> {
    return alterReplicaLogDirsEach(this.calls, moves, options);
  }
}
