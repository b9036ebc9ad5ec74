import type { LeaderAndEpoch } from './raft-events.ts';

/** The interface of the state machine that the quorum replicates. */
export interface CommittedBatch {
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly epoch: number;
  readonly appendTimeMs: number;
  readonly values: readonly Buffer[];
}

/**
 * All methods are synchronous. An exception removes the node from the quorum, because it must not skip a committed
 * record.
 */
export interface StateMachine {
  /**
   * Receives committed batches in order. Snapshot batches all carry the offset and epoch of the snapshot's last record.
   */
  apply(batch: CommittedBatch): void;
  /** Clears the state. The batches of a snapshot follow. */
  reset(): void;
  /** The record values that rebuild the current state. They are consumed before the next batch is applied. */
  snapshot(): Iterable<Buffer>;
  /**
   * `isLeader` becomes true only after all records of earlier epochs are applied. From then on this node may make
   * decisions.
   */
  leaderChanged(leader: LeaderAndEpoch, isLeader: boolean): void;
}
