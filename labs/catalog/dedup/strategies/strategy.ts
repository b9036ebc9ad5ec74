/**
 * A strategy defines how the application processes one record, its tables, and how its effects are counted.
 *
 * The handler knows nothing about faults, histories or targets. Counting uses a new connection.
 */
import type { SeenRecord } from '../../../kit/history/history.ts';
import type { Database, DatabaseSession, KeyValueSession, KeyValueStore } from '../../../kit/stores/store.ts';

/** A departure, such as `v0 ABQ→DAL 580 mi`. The id is globally unique. */
export interface Flight {
  readonly id: string;
  /** The source's version number, which increases with every flight and is unchanged by a resend. */
  readonly sequence: number;
  readonly airport: string;
  readonly miles: number;
  readonly text: string;
}

/** The stores that the application can use. */
export interface Stores {
  readonly database: Database;
  readonly redis: KeyValueStore;
  sleep(ms: number): Promise<void>;
}

export type Handler = (flight: Flight, stores: Stores) => Promise<void>;

/** Connections for the final read, which no fault affects. */
export interface Readers {
  readonly database: DatabaseSession;
  readonly redis: KeyValueSession;
}

export interface Strategy {
  readonly id: string;
  /** The row heading in the state table. */
  readonly title: string;
  readonly tables: readonly string[];
  readonly handle: Handler;
  /** Runs after each poll has been processed and committed, including empty polls. */
  readonly afterPoll?: (stores: Stores) => Promise<void>;
  /** Counts the effects of each flight in the store. */
  readonly effects: (
    readers: Readers,
    flights: readonly Flight[],
  ) => Promise<readonly (readonly [id: string, count: number])[]>;
}

export function readFlight({ key, value }: Pick<SeenRecord, 'key' | 'value'>): Flight {
  const [id = ''] = value.split(' ', 1);
  const miles = Number(/ (\d+) mi$/.exec(value)?.[1] ?? 0);
  return { id, sequence: Number(id.slice(1)), airport: key ?? '', miles, text: value };
}

/** Rows by flight. */
export async function countDepartures({ database }: Readers): Promise<readonly (readonly [string, number])[]> {
  const { rows } = await database.query(
    'SELECT flight, CAST(count(*) AS INTEGER) AS times FROM departures GROUP BY flight ORDER BY flight',
  );
  return rows.map((row) => [String(row.flight), Number(row.times)]);
}

/** Occurrences in a list of ids. */
export function countIds(ids: readonly string[]): readonly (readonly [string, number])[] {
  const counts = new Map<string, number>();
  for (const id of ids) counts.set(id, (counts.get(id) ?? 0) + 1);
  return [...counts].sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
}
