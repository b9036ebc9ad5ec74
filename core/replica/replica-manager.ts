import type { Log } from '../log/log.ts';
import type { LogConfig } from '../log/log-config.ts';
import type { Clock, Timer } from '../ports/clock.ts';
import type { BrokersView, InSyncReplicaChanger, Leadership, ReplicaContext } from './leadership.ts';
import { NO_LEADER } from './leadership.ts';
import { Partition } from './partition.ts';

/**
 * Manages this broker's replicas. It opens, leads, follows and removes them according to the metadata.
 *
 * Invariants:
 * - Every partition has its log open, and no log is open twice. A recreated topic has a new id and new partition
 *   objects.
 * - A partition is fetched exactly while another broker leads it.
 */
interface PartitionLogs {
  /**
   * Opens or creates a partition's log, in the assigned log directory if there is one. On a failed disk the log is
   * offline.
   */
  open(topic: string, partition: number, topicId: string, config: LogConfig, directoryId: string): Log;
  /** Closes the log and deletes its directory. */
  remove(log: Log): void;
}

export interface ReplicaToHold extends Leadership {
  readonly partition: number;
  /** The id of the replica's log directory, or the zero id if it has none yet. */
  readonly directoryId: string;
}

/** Implemented by `ReplicaFetchers`. */
interface Followers {
  follow(partition: Partition): void;
  unfollow(partition: Partition): void;
  close(): void;
}

/** Present only in a cluster. A standalone broker has no leaders to follow and no ISR changes. */
interface Replication {
  readonly clock: Clock;
  readonly fetchers: Followers;
  readonly brokers: BrokersView;
  readonly changer: InSyncReplicaChanger;
  /** This broker's own epoch, −1 before it is registered. */
  brokerEpoch(): number;
  /** replica.lag.time.max.ms */
  lagTimeMaxMs(): number;
  onProblem(message: string): void;
}

interface HeldChange {
  /** New on this broker. */
  readonly opened: readonly Partition[];
  /** This broker became their leader; includes new ones. */
  readonly elected: readonly Partition[];
  /** This broker stopped leading them. */
  readonly resigned: readonly Partition[];
  /** Reassigned to other brokers; their logs are deleted. */
  readonly removed: readonly Partition[];
}

export class ReplicaManager {
  private readonly nodeId: number;
  private readonly logs: PartitionLogs;
  private readonly replication: Replication | null;
  private readonly context: ReplicaContext;
  private readonly byTopic = new Map<string, Map<number, Partition>>();
  /** Cached list of all partitions; null after a change. */
  private everyPartition: readonly Partition[] | null = null;
  private lagTimer: Timer | null = null;
  private isClosed = false;

  constructor(nodeId: number, logs: PartitionLogs, replication: Replication | null = null) {
    this.nodeId = nodeId;
    this.logs = logs;
    this.replication = replication;
    this.context = replication === null ? aloneContext(nodeId) : contextOf(nodeId, replication);
    this.armLagTimer();
  }

  partition(topic: string, partition: number): Partition | undefined {
    return this.byTopic.get(topic)?.get(partition);
  }

  partitionsOf(topic: string): IterableIterator<Partition> {
    return (this.byTopic.get(topic) ?? NO_PARTITIONS).values();
  }

  /** The same array until a partition is added or removed. */
  all(): readonly Partition[] {
    this.everyPartition ??= [...this.byTopic.values()].flatMap((partitions) => [...partitions.values()]);
    return this.everyPartition;
  }

  /** Applies a topic's metadata to its partitions on this broker. */
  hold(topic: string, topicId: string, replicas: readonly ReplicaToHold[], config: LogConfig): HeldChange {
    const change = { opened: [], elected: [], resigned: [], removed: [] } as Record<keyof HeldChange, Partition[]>;
    const partitions = this.byTopic.get(topic) ?? new Map<number, Partition>();
    this.byTopic.set(topic, partitions);
    for (const replica of replicas) {
      const existing = partitions.get(replica.partition);
      if (!replica.replicas.includes(this.nodeId)) {
        if (existing === undefined) continue;
        if (existing.isLeader) change.resigned.push(existing);
        partitions.delete(replica.partition);
        this.everyPartition = null;
        this.remove(existing, true);
        change.removed.push(existing);
        continue;
      }
      if (existing !== undefined) {
        const role = existing.changeLeadership(replica);
        if (role !== 'unchanged') change[role].push(existing);
        this.followLeader(existing);
        continue;
      }
      const log = this.logs.open(topic, replica.partition, topicId, config, replica.directoryId);
      const { context } = this;
      const options = { topic, partition: replica.partition, topicId, log, leadership: replica, context };
      const partition = new Partition(options);
      partitions.set(replica.partition, partition);
      this.everyPartition = null;
      change.opened.push(partition);
      if (partition.isLeader) change.elected.push(partition);
      this.followLeader(partition);
    }
    return change;
  }

  private followLeader(partition: Partition): void {
    const fetchers = this.replication?.fetchers;
    if (partition.isLeader || partition.leader === NO_LEADER || partition.log.offline !== null) {
      fetchers?.unfollow(partition);
    } else fetchers?.follow(partition);
  }

  /** Applies a changed topic config. */
  reconfigure(topic: string, config: LogConfig): void {
    for (const partition of this.partitionsOf(topic)) partition.reconfigure(config);
  }

  /** Removes the partitions of a deleted topic. */
  drop(topic: string): void {
    const partitions = this.byTopic.get(topic);
    if (partitions === undefined) return;
    this.byTopic.delete(topic);
    this.everyPartition = null;
    for (const partition of partitions.values()) this.remove(partition, false);
  }

  /** `isElsewhere` is true if the replica was reassigned, and false if its topic was deleted. */
  private remove(partition: Partition, isElsewhere: boolean): void {
    this.replication?.fetchers.unfollow(partition);
    partition.markDeleted(isElsewhere);
    this.logs.remove(partition.log);
  }

  /** Checks for lagging replicas twice per replica.lag.time.max.ms. */
  private armLagTimer(): void {
    const { replication } = this;
    if (replication === null || this.isClosed) return;
    this.lagTimer = replication.clock.setTimer(replication.lagTimeMaxMs() / 2, () => {
      for (const partition of this.all()) partition.checkLag();
      this.armLagTimer();
    });
  }

  /** Partitions that this broker leads and whose replicas are not all in sync. */
  get underReplicatedCount(): number {
    return this.count((each) => each.isUnderReplicated);
  }

  /** Partitions that this broker leads and that have fewer in-sync replicas than min.insync.replicas. */
  get underMinInSyncCount(): number {
    return this.count((each) => each.isUnderMinInSync);
  }

  /** The number of partitions whose log directory has failed. */
  get offlineCount(): number {
    return this.count((each) => each.log.offline !== null);
  }

  get leaderCount(): number {
    return this.count((each) => each.isLeader);
  }

  private count(holds: (partition: Partition) => boolean): number {
    let count = 0;
    for (const partition of this.all()) if (holds(partition)) count++;
    return count;
  }

  /** Stops fetchers and timers. The partitions stay as they are. */
  close(): void {
    this.isClosed = true;
    this.lagTimer?.cancel();
    this.replication?.fetchers.close();
  }
}

function contextOf(nodeId: number, replication: Replication): ReplicaContext {
  const { clock, brokers, changer } = replication;
  return {
    nodeId,
    brokerEpoch: () => replication.brokerEpoch(),
    brokers,
    changer,
    lagTimeMaxMs: () => replication.lagTimeMaxMs(),
    nowMs: () => clock.monotonic(),
    after: (delayMs, action) => void clock.setTimer(delayMs, action),
    onProblem: (message) => replication.onProblem(message),
  };
}

/** The context of a standalone broker, whose ISRs never change. */
function aloneContext(nodeId: number): ReplicaContext {
  return {
    nodeId,
    brokerEpoch: () => -1,
    brokers: { liveEpochOf: () => null, isEligible: () => false },
    changer: { change: () => Promise.reject(new Error('a standalone broker cannot change an ISR')) },
    lagTimeMaxMs: () => 0,
    nowMs: () => 0,
    after: () => {},
    onProblem: () => {},
  };
}

const NO_PARTITIONS: ReadonlyMap<number, Partition> = new Map();
