import { CoordinatorShards } from '../groups/coordinator-shards.ts';
import { groupPartition } from '../groups/group-coordinator.ts';
import type { Clock, Timer } from '../ports/clock.ts';
import type {
  PersisterResult,
  SharePartitionName,
  SharePersister,
  StateRead,
  StateSummary,
  StateToInitialize,
  StateToRead,
  StateToWrite,
} from './persister.ts';
import { ShareShard, type ShareStateLog, textOf } from './share-shard.ts';
import {
  answered,
  failedStateRead,
  failedSummary,
  initialize,
  read,
  remove,
  type StateRequest,
  summarize,
  write,
} from './share-state.ts';

/**
 * A broker's share coordinator (KIP-932). It stores share partition state in `__share_group_state`.
 *
 * As in Kafka, the state is in partition `hash("group:topicId:partition") mod partitions`, using Java's string hash.
 * Partitions that this broker does not lead return NOT_COORDINATOR.
 */
export interface ShareCoordinatorConfig {
  /** The actual partition count of `__share_group_state`, or the configured one before it exists. */
  readonly statePartitions: () => number;
  /** share.coordinator.snapshot.update.records.per.snapshot */
  readonly updatesPerSnapshot: number;
  /** share.coordinator.state.topic.prune.interval.ms */
  readonly pruneIntervalMs: number;
  /** share.coordinator.cold.partition.snapshot.interval.ms */
  readonly coldSnapshotIntervalMs: number;
}

interface ShareCoordinatorParts {
  readonly clock: Clock;
  readonly config: ShareCoordinatorConfig;
  readonly partitionExists: (topicId: string, partition: number) => boolean;
  readonly onProblem?: (message: string) => void;
}

export class ShareCoordinator implements SharePersister {
  private readonly parts: ShareCoordinatorParts;
  private readonly shards: CoordinatorShards<ShareShard>;
  private readonly timers = new Set<Timer>();
  private closed = false;

  constructor(parts: ShareCoordinatorParts) {
    this.parts = parts;
    this.shards = new CoordinatorShards(parts.onProblem ?? failLoudly);
    const { pruneIntervalMs, coldSnapshotIntervalMs } = parts.config;
    this.repeat(pruneIntervalMs, async () => this.prune());
    this.repeat(coldSnapshotIntervalMs, () => this.snapshotCold());
  }

  private repeat(intervalMs: number, act: () => Promise<void>): void {
    const timer = this.parts.clock.setTimer(intervalMs, () => {
      this.timers.delete(timer);
      void act().then(() => {
        if (!this.closed) this.repeat(intervalMs, act);
      });
    });
    this.timers.add(timer);
  }

  /**
   * Called when this broker becomes leader of a state partition. Loads its share partitions. Ignored for the same
   * epoch.
   */
  elected(partition: number, leaderEpoch: number, openLog: () => ShareStateLog): void {
    const { clock, config, partitionExists } = this.parts;
    const { updatesPerSnapshot } = config;
    this.shards.elected(
      partition,
      leaderEpoch,
      openLog,
      (log) => new ShareShard({ log, clock, updatesPerSnapshot, partitionExists }),
    );
  }

  /** Called when this broker loses leadership. */
  resigned(partition: number): void {
    this.shards.resigned(partition);
  }

  close(): void {
    this.closed = true;
    for (const timer of this.timers) timer.cancel();
    this.shards.close();
  }

  /** The state partition for a FindCoordinator key, "group:topicId:partition". */
  partitionOf(key: string): number {
    return groupPartition(key, this.parts.config.statePartitions());
  }

  async topicDeleted(topicId: string): Promise<void> {
    for (const shard of this.shards.loaded()) await shard.topicDeleted(topicId);
  }

  prune(): void {
    for (const shard of this.shards.loaded()) shard.prune();
  }

  async snapshotCold(): Promise<void> {
    for (const shard of this.shards.loaded()) await shard.snapshotCold(this.parts.config.coldSnapshotIntervalMs);
  }

  initializeState(groupId: string, partitions: readonly StateToInitialize[]): Promise<readonly PersisterResult[]> {
    return this.each(groupId, partitions, initialize, (answer) => answer);
  }

  readState(groupId: string, partitions: readonly StateToRead[]): Promise<readonly StateRead[]> {
    return this.each(groupId, partitions, read, failedStateRead);
  }

  writeState(groupId: string, partitions: readonly StateToWrite[]): Promise<readonly PersisterResult[]> {
    return this.each(groupId, partitions, write, (answer) => answer);
  }

  readStateSummary(groupId: string, partitions: readonly StateToRead[]): Promise<readonly StateSummary[]> {
    return this.each(groupId, partitions, summarize, failedSummary);
  }

  deleteState(groupId: string, partitions: readonly SharePartitionName[]): Promise<readonly PersisterResult[]> {
    return this.each(groupId, partitions, remove, (answer) => answer);
  }

  private each<P extends SharePartitionName, A>(
    groupId: string,
    partitions: readonly P[],
    requestOf: (asked: P) => StateRequest<A>,
    failed: (answer: PersisterResult) => A,
  ): Promise<readonly A[]> {
    return Promise.all(
      partitions.map((asked) => {
        const key = { groupId, topicId: asked.topicId, partition: asked.partition };
        const shard = this.shards.find(this.partitionOf(textOf(key)));
        const fail = (errorCode: number): A => failed(answered(asked, errorCode));
        if (typeof shard === 'number') return Promise.resolve(fail(shard));
        return shard.submit(key, requestOf(asked), fail);
      }),
    );
  }
}

function failLoudly(message: string): never {
  throw new Error(message);
}
