import type { ConsumerDriver, ProducerDriver, TransactionalDriver } from '../../../kit/drivers/driver.ts';
import type { SeenRecord } from '../../../kit/history/history.ts';

export const SOURCE = 'departures';
export const RESULTS = 'notices';
export const GROUP = 'notifier';
export const POLL_MS = 50;

/** A side effect outside Kafka that cannot be undone. */
interface Mailbox {
  send(record: SeenRecord): Promise<void>;
}

export interface Sql {
  /** The rows that a query found, or how many a statement changed. */
  query(sql: string, ...values: readonly (string | number)[]): Promise<SqlAnswer>;
}

export interface SqlAnswer {
  readonly rows: readonly Readonly<Record<string, unknown>>[];
  readonly changes: number;
}

export interface Database extends Sql {
  /** BEGIN, the body, COMMIT; ROLLBACK when the body throws. */
  transaction<T>(body: (transaction: Sql) => Promise<T>): Promise<T>;
}

export interface Application {
  readonly consumer: ConsumerDriver;
  readonly mailbox: Mailbox;
  readonly producer: ProducerDriver;
  readonly transactional: TransactionalDriver;
  readonly database: Database;
}
