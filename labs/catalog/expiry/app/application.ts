/** What the application has at hand, and the loop that every variant shares. */
import { must } from '../../../kit/application/members.ts';
import type { CommitOffset, ConsumerDriver } from '../../../kit/drivers/driver.ts';

export const TOPIC = 'departures';
export const GROUP = 'notifier';
export const POLL_MS = 50;

export interface Departure {
  readonly key: string | null;
  /** Begins with the departure's id. */
  readonly value: string;
}

/** A row of the system that the departures come from. Its producer notes under which offset the queue took the row. */
export interface SourceRow extends Departure {
  readonly offset: number;
  readonly sentAtMs: number;
}

/** The system that the departures come from. */
export interface Source {
  /** Rows that the queue took at offsets from `from` up to, and without, `to`. */
  between(from: number, to: number): Promise<readonly SourceRow[]>;
  since(timeMs: number): Promise<readonly SourceRow[]>;
}

export interface Bounds {
  /** What the group has committed. */
  readonly committed: number;
  /** The first offset that the log still holds. */
  readonly start: number;
  /** The next offset to be written. */
  readonly end: number;
}

export interface Application {
  readonly consumer: ConsumerDriver;
  /** Makes the departure's effect. */
  readonly ledger: { save(departure: Departure): Promise<void>; readonly lastSavedAtMs: number };
  readonly source: Source;
  readonly bounds: () => Promise<Bounds>;
  /** Somebody is told: offsets from `from` up to, and without, `to` are gone unread. */
  readonly alarm: (from: number, to: number) => void;
}

export function at(offset: number): CommitOffset {
  return { topic: TOPIC, partition: 0, offset };
}

// #excerpt consume
export async function consume({ consumer, ledger }: Application): Promise<never> {
  for (;;) {
    const records = await consumer.poll(POLL_MS);
    for (const record of records) await ledger.save(record);
    const last = records.at(-1);
    if (last !== undefined) must(await consumer.commit([at(last.offset + 1)]));
  }
}
// #end
