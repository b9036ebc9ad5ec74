// The amqplib setup that the RabbitMQ services share.
import amqp from 'amqplib';
import { exit } from './common.mjs';

export { charge, exit, safe } from './common.mjs';

export const orderOf = (message) => JSON.parse(message.content);
export const bytesOf = (value) => Buffer.from(JSON.stringify(value));

/** Returns a connection or a channel whose end exits the process. */
export const vital = (emitter) => emitter.on('error', exit).on('close', () => exit('closed by RabbitMQ'));

export async function connect() {
  return vital(await amqp.connect(process.env.AMQP_URL));
}

/** Opens a channel with publisher confirms on a new connection. */
export async function open(prefetch = 10) {
  const channel = vital(await (await connect()).createConfirmChannel());
  await channel.prefetch(prefetch);
  return channel;
}

/** Declares the queue `orders.dead`, and returns the options of a queue that dead-letters to it. */
export async function deadLetters(channel) {
  await channel.assertExchange('dlx', 'fanout');
  await channel.assertQueue('orders.dead');
  await channel.bindQueue('orders.dead', 'dlx', '');
  return { deadLetterExchange: 'dlx' };
}

/** Consumes the queue `orders`. The process exits if `handle` throws, or if RabbitMQ cancels the consumer. */
export function consume(channel, handle, options) {
  return channel.consume(
    'orders',
    (message) => (message === null ? exit('cancelled') : handle(message).catch(exit)),
    options,
  );
}

/** Returns a handler that acknowledges an order after `work`. If that fails, it calls `onFailure` with the message. */
export function acknowledging(channel, work, onFailure = (_message, error) => exit(error)) {
  return async (message) => {
    try {
      await work(orderOf(message));
    } catch (error) {
      return onFailure(message, error);
    }
    channel.ack(message);
  };
}

/** Resolves when RabbitMQ confirms the message, and rejects after a basic.nack. */
export function confirmed(channel, exchange, key, content, options) {
  return new Promise((resolve, reject) => {
    channel.publish(exchange, key, content, options, (error) => (error ? reject(error) : resolve()));
  });
}

/** Returns a function that resolves when a queue has stored its message, and rejects otherwise. */
export function publisher(channel, defaults = {}) {
  const pending = new Map();
  channel.on('return', ({ properties }) => pending.get(properties.correlationId)?.(new Error('unroutable')));
  return (exchange, key, content, options) => {
    const correlationId = crypto.randomUUID();
    const all = { persistent: true, mandatory: true, correlationId, ...defaults, ...options };
    return new Promise((resolve, reject) => {
      pending.set(correlationId, reject);
      confirmed(channel, exchange, key, content, all).then(resolve, reject);
    }).finally(() => pending.delete(correlationId));
  };
}
