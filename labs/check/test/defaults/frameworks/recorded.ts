// The format of `recorded.json`.
import { existsSync, readFileSync } from 'node:fs';
import type { RabbitmqCheck } from '../rabbitmq/recorded.ts';
import type { Worker } from './workers.ts';

/** One default check. */
export type WorkerCheck = Pick<RabbitmqCheck, 'verdict' | 'violations' | 'faults'>;

export interface WorkerRow extends Pick<Worker, 'name' | 'broker' | 'version'> {
  /** The day of the run, as YYYY-MM-DD. */
  readonly date: string;
  readonly defaults: WorkerCheck;
  /** Null if the defaults passed. */
  readonly withChange: WorkerCheck | null;
}

export const RECORDED_WORKERS = new URL('recorded.json', import.meta.url);

export function readWorkerRows(): WorkerRow[] {
  return existsSync(RECORDED_WORKERS) ? JSON.parse(readFileSync(RECORDED_WORKERS, 'utf8')).rows : [];
}

export function rowOf({ name, broker }: Worker, rows: readonly WorkerRow[]): WorkerRow | undefined {
  return rows.find((each) => each.name === name && each.broker === broker);
}
