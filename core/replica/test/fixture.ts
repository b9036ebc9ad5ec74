import { Log } from '../../log/log.ts';
import { DEFAULT_LOG_CONFIG, type LogConfig } from '../../log/log-config.ts';
import { SimWorld } from '../../ports/sim/world.ts';
import { type BatchOptions, buildBatch } from '../../protocol/record-batch-builder.ts';
import type { InSyncReplicaChange, InSyncReplicaResult, Leadership, ReplicaContext } from '../leadership.ts';
import { Partition } from '../partition.ts';
import type { PartitionRead } from '../partition-read.ts';

/** Test helpers: partitions on simulated disks, with a clock, brokers and a controller that the test drives. */
export const LAG_TIME_MAX_MS = 30_000;

export function leadershipOf(changes: Partial<Leadership> = {}): Leadership {
  return {
    leader: 1,
    leaderEpoch: 1,
    partitionEpoch: 1,
    inSyncReplicas: [1, 2, 3],
    replicas: [1, 2, 3],
    addingReplicas: [],
    removingReplicas: [],
    ...changes,
  };
}

interface PendingIsrChange {
  readonly change: InSyncReplicaChange;
  respond(response: InSyncReplicaResult): void;
  lose(): void;
}

export class TestContext implements ReplicaContext {
  readonly nodeId: number;
  timeMs = 1000;
  /** Live brokers and their epochs. */
  readonly live = new Map<number, number>([
    [1, 11],
    [2, 12],
    [3, 13],
  ]);
  /** ISR changes that await a response. */
  readonly pendingIsrChanges: PendingIsrChange[] = [];
  readonly problems: string[] = [];
  /** Scheduled tasks, which the tests run. */
  readonly timers: (() => void)[] = [];

  constructor(nodeId = 1) {
    this.nodeId = nodeId;
  }

  brokerEpoch = (): number => this.live.get(this.nodeId) ?? -1;
  lagTimeMaxMs = (): number => LAG_TIME_MAX_MS;
  nowMs = (): number => this.timeMs;
  onProblem = (message: string): void => void this.problems.push(message);
  after = (_delayMs: number, action: () => void): void => void this.timers.push(action);

  readonly brokers = {
    liveEpochOf: (brokerId: number): number | null => this.live.get(brokerId) ?? null,
    isEligible: (brokerId: number, brokerEpoch: number): boolean => {
      const epoch = this.live.get(brokerId);
      return epoch !== undefined && (brokerEpoch === -1 || brokerEpoch === epoch);
    },
  };

  readonly changer = {
    change: (change: InSyncReplicaChange): Promise<InSyncReplicaResult> =>
      new Promise((resolve, reject) => {
        this.pendingIsrChanges.push({ change, respond: resolve, lose: () => reject(new Error('lost')) });
      }),
  };

  /** Removes and returns the pending change. */
  take(): PendingIsrChange {
    const pending = this.pendingIsrChanges.shift();
    if (pending === undefined) throw new Error('no ISR change is pending');
    return pending;
  }

  fireTimers(): void {
    for (const action of this.timers.splice(0)) action();
  }
}

/** Resolves after the pending promises have run. */
export async function settled(): Promise<void> {
  for (let i = 0; i < 5; i++) await Promise.resolve();
}

export function newLog(config: Partial<LogConfig> = {}, world = new SimWorld({ seed: 1 }), name = 'a'): Log {
  const { clock, random, files } = world.process(name).ports;
  return new Log({
    clock,
    random,
    files,
    directory: '/t-0',
    topic: 't',
    partition: 0,
    config: { ...DEFAULT_LOG_CONFIG, ...config },
    isClean: true,
    recoveryPoint: 0,
    logStartOffset: 0,
    highWatermark: 0,
    onProblem: () => {},
  });
}

export function newPartition(context: ReplicaContext, leadership: Leadership, log = newLog()): Partition {
  return new Partition({ topic: 't', partition: 0, topicId: 'id', log, leadership, context });
}

export function records(count: number, options: BatchOptions = {}): Buffer {
  return buildBatch({
    ...options,
    records: Array.from({ length: count }, (_, i) => ({ timestamp: 1000, key: null, value: Buffer.from(`v${i}`) })),
  });
}

export function append(partition: Partition, count: number, acks = -1) {
  return partition.append(records(count), acks, 'client');
}

interface FollowerRead {
  readonly brokerId: number;
  readonly offset: number;
  readonly brokerEpoch?: number;
  readonly leaderEpoch?: number;
  readonly lastFetchedEpoch?: number;
  readonly logStartOffset?: number;
  /** A reread of a parked fetch, which does not update the follower's state. */
  readonly isParked?: boolean;
}

/** As a follower fetches: it has everything below `offset`. */
export function fetchAs(partition: Partition, read: FollowerRead): PartitionRead {
  const { brokerId, brokerEpoch = 10 + brokerId, offset } = read;
  const position = {
    fetchOffset: offset,
    currentLeaderEpoch: read.leaderEpoch ?? partition.leaderEpoch,
    lastFetchedEpoch: read.lastFetchedEpoch ?? -1,
    logStartOffset: read.logStartOffset ?? 0,
  };
  if (read.isParked !== true) partition.followerFetched({ brokerId, brokerEpoch }, position);
  return partition.read({
    ...position,
    maxBytes: 1_000_000,
    minOneBatch: true,
    isolationLevel: 'read_uncommitted',
    follower: { brokerId, brokerEpoch },
  });
}

export function bytesOf({ slice }: PartitionRead): Buffer {
  if (slice === null) return Buffer.alloc(0);
  const bytes = Buffer.alloc(slice.length);
  slice.file.readInto(bytes, slice.position);
  return bytes;
}
