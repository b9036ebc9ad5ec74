/** Three send modes: fire-and-forget, callback and synchronous. */
import type { Producer } from '@mqlab/core/client/producer/producer.ts';
import type { DeliveryCallback } from '@mqlab/core/client/producer/record.ts';

export type Way = (
  producer: Producer<string, string>,
  orders: readonly string[],
  onSettled: DeliveryCallback,
) => Promise<void>;

export const TOPIC = 'parcels';

// #excerpt one-by-one
export const oneByOne: Way = async (producer, orders, onSettled) => {
  for (const value of orders) onSettled(null, await producer.send({ topic: TOPIC, value }));
};
// #end

// #excerpt callback
export const withCallback: Way = async (producer, orders, onSettled) => {
  for (const value of orders) producer.send({ topic: TOPIC, value }, onSettled);
  await producer.flush();
};
// #end
