/** Ways to store an order in the database and to publish its event. */
import { nextOffset } from '../../../kit/application/next-offsets.ts';
import type { ConsumerDriver, TransactionalDriver } from '../../../kit/drivers/driver.ts';

export const ORDERS = 'orders';
/** Half messages wait here, where no subscriber reads them. */
export const HALF = 'orders-half';
const POLL_MS = 100;

interface Database {
  /** Inserts the order, and with `outbox` its event too, in one transaction. */
  commit(order: string, also?: { readonly outbox: true }): Promise<void>;
  /** The state of the order's transaction. That of a crashed process has been rolled back. */
  stateOf(order: string): Promise<'open' | 'committed' | 'rolled back'>;
  /** Waits for the oldest row of the outbox. */
  oldestInOutbox(): Promise<string>;
  deleteFromOutbox(order: string): Promise<void>;
  /** Waits for the entry of the write-ahead log at a position. The log lists the orders in commit order. */
  readLog(position: number): Promise<string>;
}

export interface Publisher {
  readonly database: Database;
  /** Resolves when the broker has acknowledged the event. */
  readonly publish: (order: string, topic?: string) => Promise<void>;
}

// #excerpt dual-write
export async function commitThenSend({ database, publish }: Publisher, order: string): Promise<void> {
  await database.commit(order);
  await publish(order);
}
// #end

export async function sendThenCommit({ database, publish }: Publisher, order: string): Promise<void> {
  await publish(order);
  await database.commit(order);
}

/** The database commits inside a Kafka transaction. These are still two commits. */
export async function inKafkaTransaction(
  { database, publish }: Publisher,
  order: string,
  kafka: Pick<TransactionalDriver, 'begin' | 'commit'>,
): Promise<void> {
  await kafka.begin();
  await publish(order);
  await database.commit(order);
  await kafka.commit();
}

// #excerpt with-outbox
export async function withOutbox({ database }: Publisher, order: string): Promise<void> {
  await database.commit(order, { outbox: true }); // one transaction
}

export async function relay({ database, publish }: Publisher): Promise<never> {
  for (;;) {
    const order = await database.oldestInOutbox();
    await publish(order);
    await database.deleteFromOutbox(order);
  }
}
// #end

export async function commitOnly({ database }: Publisher, order: string): Promise<void> {
  await database.commit(order);
}

/** The position in the database's log that a connector has stored. */
interface SourceOffset {
  load(): number;
  save(position: number): Promise<void>;
}

// #excerpt cdc
export async function captureChanges({ database, publish }: Publisher, offset: SourceOffset): Promise<never> {
  for (let position = offset.load(); ; position++) {
    await publish(await database.readLog(position));
    await offset.save(position + 1);
  }
}
// #end

// #excerpt half
export async function withHalfMessage({ database, publish }: Publisher, order: string, confirm: Confirm) {
  await publish(order, HALF);
  await database.commit(order);
  await confirm(order);
}
// #end

/** Tells the broker that the local transaction has committed. */
export type Confirm = (order: string) => Promise<void>;

interface HalfMessages extends Publisher {
  readonly consumer: ConsumerDriver;
  /** Waits a short time for the producer's confirmation. */
  readonly isConfirmed: (order: string) => Promise<boolean>;
}

/**
 * The broker's part of RocketMQ's protocol. It delivers a half message when the producer confirms it. Without a
 * confirmation it checks back, and the producer responds with the state of the transaction.
 */
export async function resolveHalfMessages({ consumer, database, publish, isConfirmed }: HalfMessages): Promise<never> {
  for (;;) {
    for (const half of await consumer.poll(POLL_MS)) {
      let state = 'open';
      while (state === 'open')
        state = (await isConfirmed(half.value)) ? 'committed' : await database.stateOf(half.value);
      if (state === 'committed') await publish(half.value);
      await consumer.commit([nextOffset(half)]);
    }
  }
}
