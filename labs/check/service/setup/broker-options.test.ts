import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { kafka } from '../brokers/kafka/definition.ts';
import { refusalOf, serverOf } from '../brokers/rabbitmq/address.ts';
import { ON_QUEUES } from '../brokers/rabbitmq/cause.ts';
import { FAULTS, kindsOn } from '../faults/list.ts';
import type { Cause } from '../judge/causes.ts';
import { RULES, ruleOf } from '../report/advice.ts';
import { extractSecrets } from '../secrets/extract.ts';
import { directoryFor } from '../test/checks.ts';
import { fromCompose } from './compose.ts';
import { discover } from './discover.ts';
import { settingsOf } from './settings.ts';

const valid = { command: ['python', 'billing.py'], broker: 'rabbitmq' };

test.for([
  [{ broker: 'amqps://app:hunter2@localhost' }, /amqps:\/\/ needs TLS.*usually 5672/],
  [{ broker: 'amqp://app:hun/ter2@localhost' }, /Percent-encode/],
  [{ broker: 'amqp://app:1#ter2@localhost' }, /Percent-encode/],
  [{ broker: 'rocketmq://app:hunter2@localhost' }, /RocketMQ is not supported/],
  [{ broker: 'rabbitmq-stream://app:hunter2@localhost:5552' }, /streams are not supported/],
  [{ broker: 'amqp10://localhost' }, /AMQP 1\.0 is not supported/],
  [{ broker: 'app:hunter2@localhost:9092' }, /Expected kafka, rabbitmq or amqp:.*--bootstrap-server/],
  [{ topic: 'orders' }, /--topic applies only to Kafka. For RabbitMQ, use --queue/],
  [{ partitions: 2 }, /--partitions applies only to Kafka/],
  [{ sequence: [{ message: '{id}', topic: 'a' }] }, /only to Kafka/],
  [{ queue: '' }, /--queue: expected a name of up to 255 bytes/],
  [{ faults: 'leader-change' }, /--faults leader-change: it does not apply to RabbitMQ. Expected some of .*nack/],
  [{ broker: 'kafka', topic: 'a', faults: 'nack' }, /--faults nack: it does not apply to Kafka/],
  [{ broker: undefined, queue: 'orders' }, /--queue needs --broker rabbitmq/],
] as const)('the options %j are rejected with the cause, and without the password', ([change, message]) => {
  const run = () => settingsOf({ ...valid, ...change } as never);
  expect(run).toThrow(message);
  expect(run).not.toThrow(/ter2/);
});

test('every fault kind of Kafka can be selected, and a kind of the other broker can be left out', () => {
  const kinds = kindsOn(kafka);
  expect(settingsOf({ command: 'app', topic: 'a', faults: kinds }).faults.selected).toEqual(kinds);
  expect(settingsOf({ ...valid, faults: '-leader-change' }).faults).toEqual(settingsOf(valid).faults);
});

test.for([
  ['amqp://localhost', { host: 'localhost', port: 5672, username: 'guest', password: 'guest', vhost: '/' }],
  ['amqp://app:p%2Fw@[::1]:5673/%2F', { host: '::1', port: 5673, username: 'app', password: 'p/w', vhost: '/' }],
  ['amqp://app:p@w@mq/test?heartbeat=5', { host: 'mq', port: 5672, username: 'app', password: 'p@w', vhost: 'test' }],
] as const)('%s is parsed as RabbitMQ clients parse it', ([broker, address]) => {
  expect(serverOf(settingsOf({ ...valid, broker }).broker)).toEqual(address);
});

test('a word in --faults selects only the kinds of the broker in use', () => {
  expect(settingsOf({ command: 'a', topic: 'a', faults: 'broker,lost' }).faults.selected).toEqual([
    'broker-outage',
    'lost-response',
  ]);
  expect(settingsOf({ ...valid, faults: 'broker' }).faults.selected).toEqual(['broker-outage', 'broker-restart']);
});

test('the password of --broker is written to a config file as a reference', () => {
  const { options, variables } = extractSecrets({ ...valid, broker: 'amqp://app:hunter2@mq/test' }, {});
  expect(options.broker).toBe(`amqp://app:\${BROKER_PASSWORD}@mq/test`);
  expect(variables).toMatchObject([{ name: 'BROKER_PASSWORD', value: 'hunter2' }]);
});

test.for([
  ['414d515000000901', undefined],
  ['414d515000010000', /AMQP 1\.0/],
  ['414d515003010000', /AMQP 1\.0/],
  ['1603010200010001', /TLS/],
  ['000000f500110001', /stream protocol/],
  ['474554202f204854', /something else than AMQP/],
] as const)('a connection that begins with %s is refused with %s', ([hex, message]) => {
  expect(refusalOf(Buffer.from(hex, 'hex'))).toEqual(message && expect.stringMatching(message));
});

test('every address of RabbitMQ in .env leads to the proxy, also that of a remote server', async (context) => {
  const cwd = directoryFor(context);
  const lines = [
    'CLOUDAMQP_URL=amqps://app:hunter2@mq.invalid/app',
    'QUEUE=amqp://localhost',
    'RABBITMQ_HOST=mq.invalid',
    'RABBITMQ_PORT=30000',
  ];
  writeFileSync(join(cwd, '.env'), lines.join('\n'));
  const { added, found } = await discover({ ...valid, cwd });
  expect(added).toEqual({
    env: { CLOUDAMQP_URL: '{amqp}', QUEUE: '{amqp}', RABBITMQ_HOST: '{amqp.host}', RABBITMQ_PORT: '{amqp.port}' },
  });
  expect(found.join()).not.toContain('hunter2');
});

test("--init replaces the Compose project's RabbitMQ by the proxy", async (context) => {
  const cwd = directoryFor(context);
  const environment =
    '{ AMQP_URL: "amqp://mq", BROKER_URL: "amqp://app:pw@mq:5672", RABBIT_HOST: mq, RABBIT_PORT: 5672 }';
  const mq = "{ image: 'rabbitmq:4-management', ports: ['5672:5672'], environment: { RABBITMQ_DEFAULT_USER: app } }";
  writeFileSync(
    join(cwd, 'compose.yaml'),
    `services:\n  mq: ${mq}\n  billing: { build: ., environment: ${environment} }\n`,
  );
  const { options } = (await fromCompose({ ...valid, cwd }, { files: ['compose.yaml'] }, {}))!;
  expect(options.env).toEqual({ BROKER_URL: '{amqp}', RABBIT_HOST: '{amqp.host}', RABBIT_PORT: '{amqp.port}' });
  expect(options.dependencies).toBeUndefined();
});

const KAFKA_WORDS =
  /offset|partition|topic|kafka|rebalanc|\bgroup|\bfetch|\bpoll\b|\brecords\b|\bproducer|uncommitted|\bseek/i;
/** Each needs a fault or an event that only Kafka has. */
const OF_KAFKA: readonly Cause[] = [
  ...([
    'weak-acks',
    'resumed-late',
    'offset-reset',
    'new-partition',
    'no-offset',
    'failed-produce',
    'own-retry',
    'below-commit',
    'never-commits',
    'stray-commits',
  ] as const),
  ...(['transaction-offsets', 'off-by-one', 'split-key', 'tombstone', 'mishandled-abort', 'read-uncommitted'] as const),
];

test("no cause, fix or description of a fault has Kafka's words on RabbitMQ", () => {
  const causes = (Object.keys(RULES) as Cause[]).filter((each) => !OF_KAFKA.includes(each));
  const rules = causes.flatMap((each) => ruleOf(ON_QUEUES[each] ?? each, 'RabbitMQ').slice(1));
  const faults = kindsOn(settingsOf(valid).brokerDefinition).map(
    (kind) => FAULTS[kind].queueDescription ?? FAULTS[kind].description,
  );
  expect([...rules, ...faults].filter((text) => KAFKA_WORDS.test(text))).toEqual([]);
});
