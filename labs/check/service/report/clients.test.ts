import { expect, test } from 'vitest';
import { RABBITMQ } from '../broker-terms.ts';
import { frameworkWith } from '../frameworks/list.ts';
import { ADVICE, fixOf } from './advice.ts';
import { clientOf } from './clients.ts';

const PIKA = 'amqp\tPika Python Client Library\t1.5.2\tPython\t';

test.for<[string, string | undefined, string]>([
  [PIKA, 'dramatiq', 'Dramatiq'],
  [PIKA, 'celery', 'pika'],
  ['amqp\tRabbitMQ\t5.0\tJava\trabbitConnectionFactory#1', undefined, 'Spring AMQP'],
  ['faststream-0.7.8', undefined, 'FastStream KafkaBroker'],
  ['nestjs-consumer-client', undefined, 'NestJS'],
])('the client %j in the framework %s gets the advice for %s', ([sign, framework, name]) => {
  expect(clientOf(new Set([sign]), framework)?.name).toBe(name);
});

test('a client has one piece of advice for a cause', () => {
  const keys = ADVICE.flatMap(({ client, causes }) => causes.map((cause) => `${client} ${cause}`));
  expect(keys).toEqual([...new Set(keys)]);
});

test.for(['Celery', 'Dramatiq', 'FastStream RabbitBroker', 'NestJS RabbitMQ transport'])(
  'a user of %s is not told to send basic.ack or basic.nack',
  (client) => {
    for (const cause of ['early-ack', 'unawaited-failure', 'gave-up'] as const)
      expect(fixOf(cause, client, undefined, RABBITMQ)).not.toContain('basic.');
  },
);

test("Celery's events and remote control are control traffic, and its task queues are not", () => {
  const control = ['celeryev', 'celeryev.1f0c', 'reply.celery.pidbox', 'celery@host.celery.pidbox'];
  const names = [...control, 'celery', 'celeryevents', 'default.DQ'];
  expect(names.filter((name) => frameworkWith('control', RABBITMQ, name))).toEqual(control);
});
