/**
 * A strategy defines how the application processes one record, its tables, and how its effects are counted.
 *
 * The handler knows nothing about faults, histories or targets. Counting uses a new connection.
 */
import type { SeenRecord } from '../../../kit/history/history.ts';
import type { Database, DatabaseSession, KeyValueSession, KeyValueStore } from '../../../kit/stores/store.ts';

/** An order for a flight, such as `v0 ABQ→DAL 580 mi`. The id is globally unique. */
export interface Order {
  readonly id: string;
  /** The source's version number, which increases with every order and is unchanged by a resend. */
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

export type Handler = (order: Order, stores: Stores) => Promise<void>;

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
  /** Counts the effects of each order in the store. */
  readonly effects: (
    readers: Readers,
    orders: readonly Order[],
  ) => Promise<readonly (readonly [id: string, count: number])[]>;
}

export function readOrder({ key, value }: Pick<SeenRecord, 'key' | 'value'>): Order {
  const [id = ''] = value.split(' ', 1);
  const miles = Number(/ (\d+) mi$/.exec(value)?.[1] ?? 0);
  return { id, sequence: Number(id.slice(1)), airport: key ?? '', miles, text: value };
}

/** Rows by order. */
export async function countPayments({ database }: Readers): Promise<readonly (readonly [string, number])[]> {
  const { rows } = await database.query(
    'SELECT order_id, CAST(count(*) AS INTEGER) AS times FROM payments GROUP BY order_id ORDER BY order_id',
  );
  return rows.map((row) => [String(row.order_id), Number(row.times)]);
}

/** Occurrences in a list of ids. */
export function countIds(ids: readonly string[]): readonly (readonly [string, number])[] {
  const counts = new Map<string, number>();
  for (const id of ids) counts.set(id, (counts.get(id) ?? 0) + 1);
  return [...counts].sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
}

/** @deprecated Use `Order`. */
export type Flight = Order;
/** @deprecated Use `readOrder`. */
export const readFlight = readOrder;
/** @deprecated Use `countPayments`. */
export const countDepartures = countPayments;
