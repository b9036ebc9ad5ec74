/**
 * A strategy defines how the application processes one record, its tables, and how its effects are counted.
 *
 * The handler knows nothing about faults, histories or targets. Counting uses a new connection.
 */
import type { SeenRecord } from '../../../kit/history/history.ts';
import type { DatabaseSession, KeyValueSession, SetOptions, SqlResult, SqlValue } from '../../../kit/stores/store.ts';

/** An order for a flight, such as `v0 ABQ→DAL 580 mi`. The id is globally unique. */
export interface Order {
  readonly id: string;
  /** The source's version number, which increases with every order and is unchanged by a resend. */
  readonly sequence: number;
  readonly airport: string;
  readonly miles: number;
  readonly text: string;
}

/** What a call means to its strategy. The lab records it, and the store ignores it. */
export interface Purpose {
  /** The call is the effect that must happen exactly once for the order with this id. */
  readonly effect?: string;
  /** The call marks the current order as processed, or with `lease` as being processed. */
  readonly mark?: true | 'lease';
  /** The query checks whether the current order was processed. */
  readonly check?: true;
}

export interface LabeledSql {
  query(sql: string, values?: readonly SqlValue[], purpose?: Purpose): Promise<SqlResult>;
}

/** The stores that the application can use: the kit's `Database` and `KeyValueStore`, with a purpose per call. */
export interface Stores {
  readonly database: LabeledSql & { transaction<T>(body: (transaction: LabeledSql) => Promise<T>): Promise<T> };
  readonly redis: {
    get(key: string): Promise<string | null>;
    set(key: string, value: string, options?: SetOptions & Purpose): Promise<boolean>;
    append(key: string, value: string, purpose?: Purpose): Promise<number>;
    setIfNewer(key: string, version: number, value: string, purpose?: Purpose): Promise<boolean>;
  };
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
  /** It writes Redis keys that expire. */
  readonly hasTtl?: boolean;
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
