/** The application's environment, and the loop that all variants share. */
import { must } from '../../../kit/application/members.ts';
import type { CommitOffset, ConsumerDriver } from '../../../kit/drivers/driver.ts';

export const TOPIC = 'departures';
export const GROUP = 'notifier';
export const POLL_MS = 50;

export interface Departure {
  readonly key: string | null;
  /** Starts with the record's id. */
  readonly value: string;
}

/** A row in the source system. Its producer stores the offset of each row. */
export interface SourceRow extends Departure {
  readonly offset: number;
  readonly sentAtMs: number;
}

/** The source system of the records. */
interface Source {
  /** The rows with offsets from `from` up to but excluding `to`. */
  between(from: number, to: number): Promise<readonly SourceRow[]>;
  since(timeMs: number): Promise<readonly SourceRow[]>;
}

export interface Bounds {
  /** The group's committed offset. */
  readonly committed: number;
  /** The log start offset. */
  readonly start: number;
  /** The log end offset. */
  readonly end: number;
}

export interface Application {
  readonly consumer: ConsumerDriver;
  /** Stores the effect of a record. */
  readonly ledger: { save(departure: Departure): Promise<void>; readonly lastSavedAtMs: number };
  readonly source: Source;
  readonly bounds: () => Promise<Bounds>;
  /** Raises an alert that the offsets from `from` up to but excluding `to` were deleted unread. */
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
