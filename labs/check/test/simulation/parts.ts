/** The parts from which tests compose their scripts. Each is correct, and lets its errors end the process. */
import type { Channel, ChannelOptions, QueueOptions } from './amqp/channel.ts';
import type { ConsumerOptions } from './kafka/consumer.ts';
import type { ProducerOptions } from './kafka/producer.ts';
import type { Script, Service } from './script.ts';

export type Order = { readonly id: string; readonly amount: number };
export type Handler<Output = unknown> = (service: Service, order: Order, output: Output) => Promise<unknown>;

/** Leaves out what is not an order. */
export function ordersIn(...messages: readonly { readonly value: string | null }[]): Order[] {
  return messages.flatMap(({ value }) => (value?.startsWith('{') ? JSON.parse(value) : []));
}

/** Idempotent. The pause keeps the backlogs of a check small. */
export async function charge(service: Service, order: Order): Promise<void> {
  await service.db.claim('charges', order);
  await service.sleep(40);
}

/** Adds a row each time. */
export async function chargeAgain(service: Service, { id, amount }: Order): Promise<void> {
  await service.db.insert('charges', { order_id: id, amount });
  await service.sleep(40);
}

/** Repeats the work every 200 ms, until it succeeds or `givesUp` says so. Giving up is not an error. */
export async function retry(
  service: Service,
  work: () => Promise<unknown>,
  givesUp: (error: unknown, attempts: number) => boolean = () => false,
): Promise<void> {
  for (let attempts = 1; ; attempts++) {
    try {
      return void (await work());
    } catch (error) {
      if (givesUp(error, attempts)) return;
    }
    await service.sleep(200);
  }
}

/** Handles each order of a poll, and then commits. */
export function consuming(handle: Handler, options: ConsumerOptions = {}): Script {
  return async (service) => {
    const consumer = service.consumer(options);
    for (;;) {
      const records = await consumer.poll();
      for (const order of ordersIn(...records)) await handle(service, order, undefined);
      if (records.length > 0) await consumer.commit();
    }
  };
}

/** Sends each order on to the topic `invoices`, with its key. */
export function forwarding(
  options: ProducerOptions,
  onError = (error: unknown): unknown => Promise.reject(error),
): Script {
  return async (service) => {
    const [consumer, producer] = [service.consumer(), service.producer(options)];
    for (;;) {
      const records = await consumer.poll();
      for (const { key, value } of records) await producer.send('invoices', value, key).catch(onError);
      if (records.length > 0) await consumer.commit().then(() => service.sleep(40));
    }
  };
}

/** Handles each order of the queue, and then acknowledges it. */
export function subscribing(handle: Handler<Channel>, options: ChannelOptions & QueueOptions = {}): Script {
  return async (service) => {
    const channel = service.channel(options);
    await channel.declare('orders', options);
    await channel.consume('orders');
    for (;;) {
      for (const delivery of await channel.poll()) {
        for (const order of ordersIn(delivery)) await handle(service, order, channel);
        channel.ack(delivery);
      }
    }
  };
}

/** Publishes the order to the queue `invoices`. */
export function invoice(options?: Parameters<Channel['publish']>[2]): Handler<Channel> {
  return (service, order, channel) =>
    channel.publish('invoices', JSON.stringify(order), options).then(() => service.sleep(40));
}
