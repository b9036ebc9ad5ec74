/** A log and a queue behind one interface. */
import { AmqpError, type Delivery } from '../amqp/channel.ts';
import type { ConsumerRecord } from '../kafka/consumer.ts';
import { type Order, ordersIn } from '../parts.ts';
import type { Service } from '../script.ts';
import { NAMES, type Stage } from './designs.ts';

const POLL_MS = 200;
const PREFETCH = 100;

export interface Message {
  readonly value: string | null;
  readonly key?: string | null;
}

export interface Source<M extends Message> {
  poll(): Promise<M[]>;
  /** The commit of a message also covers the earlier messages that have the same lane. */
  laneOf(message: M): number;
  commit(messages: readonly M[]): Promise<unknown>;
  redeliver(messages: readonly M[]): void;
  deadLetter(message: M): Promise<unknown>;
  publish(order: Order, key?: string | null): Promise<unknown>;
  close(): Promise<unknown>;
}

export function isBad(message: Message): boolean {
  return ordersIn(message).length === 0;
}

/** The service opens no second channel, so it exits when its channel has closed. */
export function throwIfFatal(error: unknown): void {
  if (error instanceof AmqpError && error.kind !== 'nack' && error.kind !== 'return') throw error;
}

export function logOf(service: Service, stage: Stage, onRevoked: () => unknown): Source<ConsumerRecord> {
  const { name, commit, timerMs, onError, deliveryTimeoutMs } = stage;
  const { input, output, deadLetters } = NAMES[name];
  const autoCommitMs = commit === 'auto' ? timerMs : Infinity;
  const consumer = service.consumer({ topics: [input], groupId: name, onRevoked, autoCommitMs });
  const producer = service.producer({ deliveryTimeoutMs });
  // A record that a bug has committed early must not move the offset back later.
  const committed = new WeakSet<ConsumerRecord>();
  return {
    poll: () => consumer.poll(POLL_MS),
    laneOf: ({ partition }) => partition,
    async commit(records) {
      if (commit === 'auto' || records.every((each) => committed.has(each))) return;
      for (const each of records) committed.add(each);
      // The group's next owner of the partition handles them again.
      await consumer.commit(records).catch((error) => onError !== 'exit' || Promise.reject(error));
    },
    redeliver(records) {
      for (const record of records.toReversed()) consumer.seek(record);
    },
    deadLetter: ({ key, value }) => producer.send(deadLetters, value, key),
    publish: (order, key) => producer.send(output, JSON.stringify(order), key ?? order.id),
    close: () => consumer.close(),
  };
}

export async function queueOf(service: Service, { name, commit }: Stage): Promise<Source<Delivery>> {
  const { input, output, deadLetters } = NAMES[name];
  const channel = service.channel();
  const isMultiple = commit !== 'each';
  // Settling a delivery twice would close the channel, which would add a second bug to an early acknowledgement.
  const settled = new WeakSet<Delivery>();
  let settledUpTo = 0;
  const isOpen = (delivery: Delivery): boolean => delivery.deliveryTag > settledUpTo && !settled.has(delivery);
  const reject = (deliveries: readonly Delivery[], requeue: boolean): void => {
    for (const each of deliveries.filter(isOpen)) {
      settled.add(each);
      channel.reject(each, requeue);
    }
  };
  await channel.declare(input, { deadLetterQueue: deadLetters });
  await channel.consume(input, { prefetch: PREFETCH });
  return {
    poll: () => channel.poll(POLL_MS),
    laneOf: ({ deliveryTag }) => (isMultiple ? 0 : deliveryTag),
    async commit(deliveries) {
      for (const each of deliveries.filter(isOpen).slice(isMultiple ? -1 : 0)) {
        if (isMultiple) settledUpTo = each.deliveryTag;
        else settled.add(each);
        channel.ack(each, isMultiple);
      }
    },
    redeliver: (deliveries) => reject(deliveries, true),
    deadLetter: async (delivery) => reject([delivery], false),
    publish: (order) => channel.publish(output, JSON.stringify(order)),
    close: async () => channel.close(),
  };
}
