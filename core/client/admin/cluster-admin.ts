import type { AdminConfigInput } from '../client-config.ts';
import type { ClientPorts } from '../connections.ts';
import type { TopicPartition } from '../consumer/topic-partition.ts';
import {
  type AccessRule,
  type AccessRuleFilter,
  createAccessRules,
  deleteAccessRules,
  describeAccessRules,
} from './access-rules.ts';
import { AdminCalls, type CallOptions, type ClusterDescription } from './admin-calls.ts';
import {
  describeFeatures,
  describeQuorum,
  type FeatureDescription,
  type FeatureUpdate,
  type QuorumDescription,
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
import type { PartResults } from './parts.ts';

/** The methods of {@link Admin} for brokers, controllers, ACLs and replica placement. */
export class ClusterAdmin {
  readonly calls: AdminCalls;

  /** Throws ConfigError. */
  constructor(ports: ClientPorts, config: AdminConfigInput) {
    this.calls = new AdminCalls(ports, config);
  }

  // ── brokers and controllers ──

  /** With `includesFenced` also brokers that are registered but not in service. */
  describeCluster(options: CallOptions & { includesFenced?: boolean } = {}): Promise<ClusterDescription> {
    const ask = () => this.calls.describeCluster(options.includesFenced ?? false);
    return this.calls.retrying('describe cluster', ask, options.timeoutMs);
  }

  /** Leader, voters and observers of the metadata log. */
  describeQuorum(options: CallOptions = {}): Promise<QuorumDescription> {
    return describeQuorum(this.calls, options);
  }

  /** Feature levels that are finalized, and those that the broker can do. */
  describeFeatures(options: CallOptions & { brokerId?: number } = {}): Promise<FeatureDescription> {
    return describeFeatures(this.calls, options);
  }

  /** All updates, or none of them. */
  updateFeatures(
    updates: readonly FeatureUpdate[],
    options: CallOptions & { validateOnly?: boolean } = {},
  ): Promise<void> {
    return updateFeatures(this.calls, updates, options);
  }

  /** Forgets a broker that will not come back. */
  unregisterBroker(brokerId: number, options: CallOptions = {}): Promise<void> {
    return unregisterBroker(this.calls, brokerId, options);
  }

  // ── ACLs ──

  /** Those that the filter matches; without one all of them. */
  describeAccessRules(filter: AccessRuleFilter = {}): Promise<readonly AccessRule[]> {
    return describeAccessRules(this.calls, filter);
  }

  /** Those that are there already stay as they are. */
  createAccessRules(rules: readonly AccessRule[]): Promise<void> {
    return createAccessRules(this.calls, rules);
  }

  /** What any of the filters matches. Resolves with the rules that were removed. */
  deleteAccessRules(filters: readonly AccessRuleFilter[]): Promise<readonly AccessRule[]> {
    return deleteAccessRules(this.calls, filters);
  }

  // ── partitions ──

  /** The first offset that is left of each. */
  deleteRecordsEach(points: readonly DeletionPoint[], options: CallOptions = {}): Promise<PartResults<number>> {
    return deleteRecordsEach(this.calls, points, options);
  }

  /** Begins to move replicas, or ends a move (replicas null). */
  alterReassignmentsEach(
    reassignments: readonly Reassignment[],
    options: ReassignmentOptions = {},
  ): Promise<PartResults<true>> {
    return alterReassignmentsEach(this.calls, reassignments, options);
  }

  /** Only partitions whose replicas are moving; of these, or of all. */
  listReassignments(
    partitions: readonly TopicPartition[] | null = null,
  ): Promise<ReadonlyMap<string, OngoingReassignment>> {
    return listReassignments(this.calls, partitions);
  }

  /** Of these partitions, or of all. Where nothing was to do the answer is the error ELECTION_NOT_NEEDED. */
  electLeadersEach(
    type: ElectionType,
    partitions: readonly TopicPartition[] | null = null,
    options: CallOptions = {},
  ): Promise<PartResults<true>> {
    return electLeadersEach(this.calls, type, partitions, options);
  }

  // ── log directories ──

  /** By broker id. */
  describeLogDirsEach(
    brokerIds: readonly number[],
    options: CallOptions & { topics?: readonly string[] } = {},
  ): Promise<PartResults<readonly LogDirDescription[]>> {
    return describeLogDirsEach(this.calls, brokerIds, options);
  }

  /** Copies replicas into another log directory of their broker. By `topic-partition@broker`. */
  alterReplicaLogDirsEach(moves: readonly ReplicaMove[], options: CallOptions = {}): Promise<PartResults<true>> {
    return alterReplicaLogDirsEach(this.calls, moves, options);
  }
}
