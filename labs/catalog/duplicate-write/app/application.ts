import type {
  ConsumerDriver,
  OutgoingRecord,
  ProducerDriver,
  SendAnswer,
  TransactionalDriver,
} from '../../../kit/drivers/driver.ts';

export const TOPIC = 'departures';
/** The name under which the outbox's position is stored in Kafka. */
export const POSITION = 'outbox';

/** A table in the application's database, which outlives the process. */
export interface Outbox {
  /** All records, in order. */
  readonly all: readonly OutgoingRecord[];
  /** The records that are not marked as sent, in order. */
  unmarked(): readonly OutgoingRecord[];
  mark(record: OutgoingRecord): Promise<void>;
}

export interface Application {
  readonly outbox: Outbox;
  readonly producer: ProducerDriver;
  readonly transactional: TransactionalDriver;
  /** Only provides the group under which the position is stored. It never polls. */
  readonly group: ConsumerDriver;
  /** Whether the send was acknowledged within the application's timeout. */
  inTime(answer: Promise<SendAnswer>): Promise<boolean>;
  /** The value of the partition's last record, or null. */
  lastWritten(): Promise<string | null>;
  /** How many records of the outbox the stored position covers. */
  storedPosition(): Promise<number>;
}
