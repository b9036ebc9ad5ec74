/**
 * A `Worker` processes one record, and a `Dispatcher` chooses the worker. The same dispatchers drive simulated workers
 * and real threads.
 *
 * Invariant: `work` resolves only after the store has applied or rejected the effect. A worker gets one record at a
 * time.
 */
export interface Job {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly key: string | null;
  readonly value: string;
  /** The group generation in which the record was polled. */
  readonly generation: number;
}

/** `not-owner`: the store rejected the write because the partition has a new owner. The record's state is unknown. */
export type WorkResult = 'done' | 'not-owner';

export interface Worker {
  work(job: Job): Promise<WorkResult>;
}

export interface Dispatcher {
  /** Whether a record with this key can be dispatched now. */
  hasRoom(key: string | null): boolean;
  /** Requires `hasRoom`. */
  dispatch(job: Job): void;
  /** Drops the queued records, and resolves when none are in progress. */
  drop(): Promise<void>;
  /** Called after each record, once its slot is free. */
  onFinished: (job: Job, result: WorkResult) => void;
}
