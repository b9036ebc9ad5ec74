/** The environment of the process that cancels unpaid orders when their time is up. */
import type { ConsumerDriver, PolledRecord } from '../../../kit/drivers/driver.ts';

export const POLL_MS = 100;
/** The header with the time at which a timeout is due, in milliseconds since the epoch. */
export const DUE_AT = 'due-at';

export interface Scheduler {
  readonly consumer: ConsumerDriver;
  readonly cancelIfUnpaid: (timeout: PolledRecord) => Promise<void>;
  readonly now: () => number;
  readonly sleep: (ms: number) => Promise<void>;
}

export function dueAt({ headers }: PolledRecord): number {
  return Number(headers?.[DUE_AT] ?? 0);
}
