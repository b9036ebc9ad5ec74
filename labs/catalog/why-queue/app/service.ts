/** How the stock, points and mail services process an order, and how they compensate if one fails. */
import { nextOffset } from '../../../kit/application/next-offsets.ts';
import type { ConsumerDriver } from '../../../kit/drivers/driver.ts';
import { TOPIC } from './shop.ts';

export const REFUSALS = 'refusals';
const POLL_MS = 500;

export interface Service {
  readonly consumer: ConsumerDriver;
  /** Returns false on a permanent failure, such as a sold-out item. */
  work(order: string): Promise<boolean>;
  /** Undoes the work, or records that it must not be done. */
  undo(order: string): Promise<void>;
  isUndone(order: string): Promise<boolean>;
  refuse(order: string): Promise<void>;
}

// #excerpt alone
export async function alone({ consumer, work }: Service): Promise<never> {
  for (;;) {
    for (const order of await consumer.poll(POLL_MS)) {
      await work(order.value);
      await consumer.commit([nextOffset(order)]);
    }
  }
}
// #end

// #excerpt together
export async function together({ consumer, work, undo, isUndone, refuse }: Service): Promise<never> {
  for (;;) {
    for (const order of await consumer.poll(POLL_MS)) {
      const { topic, value } = order;
      if (topic !== TOPIC) await undo(value);
      else if (!(await isUndone(value)) && !(await work(value))) await refuse(value);
      await consumer.commit([nextOffset(order)]);
    }
  }
}
// #end
