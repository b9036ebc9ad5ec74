/** Three ways to accept an order: direct calls, a queue, and an outbox. */
import type { SendAnswer } from '../../../kit/drivers/driver.ts';

export const TOPIC = 'orders';

export interface Order {
  readonly id: string;
  readonly customer: string;
}

export interface Tables {
  readonly orders: Map<string, Order>;
  /** Orders that are not yet published. */
  readonly outbox: Order[];
}

export interface Shop {
  readonly database: {
    /** Runs in one transaction. */
    write(change: (tables: Tables) => void): Promise<void>;
    /** The oldest entry of the outbox. */
    oldest(): Promise<Order | undefined>;
  };
  readonly services: readonly { handle(order: Order): Promise<void> }[];
  readonly queue: { send(record: { topic: string; key: string; value: string }): Promise<SendAnswer> };
  /** Resolves when the outbox may have a new entry. */
  wait(): Promise<void>;
}

export type TakeOrder = (shop: Shop, order: Order) => Promise<void>;

// #excerpt calls
export async function calls({ database, services }: Shop, order: Order): Promise<void> {
  await database.write(({ orders }) => orders.set(order.id, order));
  for (const service of services) await service.handle(order);
}
// #end

// #excerpt queue
export async function queue({ database, queue }: Shop, order: Order): Promise<void> {
  await database.write(({ orders }) => orders.set(order.id, order));
  const { outcome } = await queue.send({ topic: TOPIC, key: order.customer, value: order.id });
  if (outcome !== 'ok') throw new Error('the send failed');
}
// #end

// #excerpt outbox
export async function outbox({ database }: Shop, order: Order): Promise<void> {
  await database.write(({ orders, outbox }) => {
    orders.set(order.id, order);
    outbox.push(order);
  });
}

export async function relay({ database, queue, wait }: Shop): Promise<never> {
  for (;;) {
    const order = await database.oldest();
    if (order === undefined) {
      await wait();
      continue;
    }
    const answer = await queue.send({ topic: TOPIC, key: order.customer, value: order.id });
    if (answer.outcome === 'ok') await database.write(({ outbox }) => outbox.shift());
  }
}
// #end
