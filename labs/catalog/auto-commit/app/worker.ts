/** The environment of this lab's applications: the work for a record, and a shutdown flag. */
import type { SeenRecord } from '../../../kit/history/history.ts';

export interface Worker {
  /** SIGTERM was received. */
  readonly isStopping: boolean;
  /** Processes the record. */
  work(record: SeenRecord): Promise<void>;
}

/** The poll timeout, which depends on the target. */
export interface Pace {
  readonly pollMs: number;
}

/** Marks this record and all earlier ones as ready to commit. */
export function noteFinished(finished: Map<string, SeenRecord>, record: SeenRecord): void {
  finished.set(`${record.topic}-${record.partition}`, record);
}
