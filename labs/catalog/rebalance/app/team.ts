/** The environment of this lab's consumer applications. */
import type { SeenRecord, TopicPartition } from '../../../kit/history/history.ts';

export interface Worker {
  /** Set on SIGTERM. */
  readonly isStopping: boolean;
  /** Resolves when the record's effect is applied. */
  work(record: SeenRecord): Promise<void>;
}

/** A consumer application: its loop and its revocation handler. */
export interface Application {
  /** The rebalance waits for it if the client supports that. */
  revoked(partitions: readonly TopicPartition[]): Promise<void>;
  run(): Promise<void>;
  /** Whether background records are queued, in progress or uncommitted. */
  readonly isBusy: boolean;
}

export const POLL_MS = 50;
