/** Recognizes a RabbitMQ client from what the service sent. */
import type { ListedBroker } from '../listed.ts';

/** The pattern is matched against the product, version, platform and name of an AMQP connection. */
const AMQP_CLIENTS: readonly (readonly [pattern: RegExp, name: string])[] = [
  [/^amqp\tPika/i, 'pika'],
  [/^amqp\tamqplib\t/, 'amqplib'],
  [/^amqp\t(aiormq|aio-pika)/, 'aio-pika'],
  [/^amqp\tpy-amqp/, 'py-amqp'],
  [/streadway\/amqp/, 'streadway/amqp'],
  [/^amqp\t(AMQP 0.9.1 Client|\S*amqp091-go)/, 'amqp091-go'],
  [/^amqp\tRabbitMQ\t.*\tJava\t/, 'the RabbitMQ Java client'],
  [/^amqp\tRabbitMQ\t.*\t\.NET/, 'the RabbitMQ .NET client'],
];

export const clientOf: ListedBroker['clientOf'] = (signs) => {
  const sign = signs.find((each) => each.startsWith('amqp\t')) ?? '';
  const [, product, version = ''] = sign.split('\t');
  const library = AMQP_CLIENTS.find(([pattern]) => pattern.test(sign))?.[1] ?? product;
  if (!library) return undefined;
  return { library, version: /^\d/.test(version) ? version : undefined };
};
