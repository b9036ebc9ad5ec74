import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadQuestions } from '@mqlab/reports/study/load-questions.ts';
import { describe, expect, test } from 'vitest';
import { freePorts } from '../../../core/local-cluster/free-ports.ts';
import { checkService } from './check-service.ts';
import { fixOf, QUESTIONS } from './report/advice.ts';
import { clientOf } from './report/clients.ts';
import { requestLabel } from './rig/request-label.ts';
import { settingsOf } from './setup/settings.ts';
import { parseToken, tokenOf } from './setup/token.ts';
import { parseDependency } from './stores/address.ts';
import { optionsFor, SERVICE } from './test/checks.ts';

const valid = { command: ['python', 'app/billing.py'], topic: 'orders', effectsHttp: true };

test.for([
  [{ command: [] }, /command of the service is missing/],
  [{ topic: undefined }, /--topic is required/],
  [{ topic: 'a b' }, /--topic a b: expected/],
  [{ command: ['docker', 'run', '--rm', 'billing'] }, /cannot check a container/],
  [{ expect: ['payments=twice'] }, /--expect payments=twice: expected/],
  [{ idFormat: 'serial' }, /--id-format serial: expected uuid, number/],
  [{ sequence: [{ message: '{id}', topics: 'a' }] }, /Unknown option "sequence.1.topics"/],
  [{ services: { api: { command: 'a' } } }, /either a command or "services"/],
  [{ stubs: { 'POST /pay': { status: 99 } } }, /status 99: expected/],
  [{ stubs: { 'POST /pay': {} } }, /--env NAME=\{http\}/],
  [{ expect: 'once' }, /exactly-once, at-least-once, at-most-once/],
  [{ faults: 'meteor' }, /--faults meteor: expected some of .*hold-then-kill/],
  [{ faults: 'zombie,-zombie' }, /excludes every kind/],
  [{ message: '{}' }, /must contain \{id\}/],
  [{ input: 'a.csv' }, /--input and --id/],
  [{ timeLimit: 0 }, /--time-limit 0: expected a positive duration/],
  [{ effectsStdout: '(' }, /--effects-stdout: Invalid/],
  [{ dependencies: { DB: 'shop.db' } }, /--dependency DB: expected HOST:PORT/],
  [{ template: 'sink.properties' }, /--template sink\.properties: no such file/],
  [{ template: SERVICE }, /Pass \{dir\}\/service\.ts to it/],
  [{ template: [SERVICE, SERVICE] }, /another template has the name service\.ts/],
  [{ ordered: 'yes' }, /"ordered": expected boolean/],
  [{ topics: 'orders' }, /"topics": expected list/],
] as const)('settingsOf() rejects the options %j with an error that names the problem', ([change, message]) => {
  expect(() => settingsOf({ ...valid, ...change } as never)).toThrow(message);
});

test.for([
  ['localhost:6379', 'localhost:6379', '127.0.0.1:1'],
  ['redis://cache/2', 'cache:6379', 'redis://127.0.0.1:1/2'],
  ['postgresql+psycopg://a:p@ss@[::1]:5433/shop?x=1', '::1:5433', 'postgresql+psycopg://a:p@ss@127.0.0.1:1/shop?x=1'],
  ['jdbc:postgresql://db/shop?user=a@b', 'db:5432', 'jdbc:postgresql://127.0.0.1:1/shop?user=a@b'],
  ['app:pw@tcp(db:3306)/shop', 'db:3306', 'app:pw@tcp(127.0.0.1:1)/shop'],
  ['host=db port=5432 dbname=shop', 'db:5432', 'host=127.0.0.1 port=1 dbname=shop'],
])('parseDependency() replaces only the host and port of %s with those of the proxy', ([text, address, proxied]) => {
  const dependency = parseDependency('DB', text!);
  expect([`${dependency.address.host}:${dependency.address.port}`, dependency.withPort(1)]).toEqual([address, proxied]);
});

test('the service’s display name is taken from its script, main class, npm task or executable', () => {
  const commands = [
    valid.command,
    ['java', '-cp', 'a.jar', '-Xmx1g', 'shop.Main'],
    'npm start',
    ['./bin/billing', '-v'],
  ];
  const names = commands.map((command) => settingsOf({ ...valid, command }).service);
  expect(names).toEqual(['billing.py', 'shop.Main', 'npm start', 'billing']);
});

test('requestLabel() summarizes HTTP, Redis and PostgreSQL requests, without HTTP headers or query strings', () => {
  expect(requestLabel('POST /pay?key=secret HTTP/1.1\r\nAuthorization: secret\r\n\r\n{}')).toBe('POST /pay');
  expect(requestLabel('*3\r\n$4\r\nSADD\r\n$4\r\npaid\r\n$7\r\norder-2\r\n')).toBe('SADD paid order-2');
  expect(requestLabel('Q\0\0\0\vCOMMIT\0')).toBe('COMMIT');
  expect(requestLabel('B\0\0\0\x1fs1\0order-2')).toBe('');
});

test('clientOf() identifies the Kafka client by its software name rather than its client id, or returns null', () => {
  expect(clientOf(new Set(['kafkajs', 'software kgo v1.2.0']))?.title).toBe('franz-go v1.2.0');
  expect(fixOf('auto-commit', clientOf(new Set(['software apache-kafka-java 4.3.1']), 'spring')?.name)).toContain(
    '@KafkaListener',
  );
  expect(clientOf(new Set(['billing']))).toBeNull();
});

test('every diagnosis links to a question of the study guide', () => {
  expect(loadQuestions().written.map(({ id }) => id)).toEqual(expect.arrayContaining([...QUESTIONS]));
});

test('a replay token round-trips its fault, contains no command or environment values, and is rejected if truncated', () => {
  const fault = {
    kind: 'dependency-error',
    point: 'DB#2+1',
    isAtEnd: true,
    variant: 'http-503',
    isGraceful: true,
  } as const;
  const token = tokenOf({ ...valid, env: { PASSWORD: 'secret' } }, fault);
  expect(parseToken(token).fault).toEqual(fault);
  expect(Buffer.from(token.split('.')[2]!, 'base64url').toString()).not.toMatch(/secret|python/);
  expect(() => parseToken(token.slice(0, 20))).toThrow(/complete token/);
});

describe.concurrent('a service that does not work without faults', () => {
  test.for([
    ['', { command: ['no-such-program'], isolate: false }, /did not start: it could not be started/],
    ['', { command: ['no-such-program'] }, /did not start: it could not be started|Check the command after --/],
    ['', { command: 'echo no config >&2; exit 3' }, /exited with code 3 before it connected[\s\S]*\| no config/],
    ['', { expect: 'payments=at-least-once' }, /no such effect\. The effects are effects/],
    ['no-id', { effects: undefined }, /found no effect in a database, a topic or an HTTP call[\s\S]*--dependency/],
    ['other-topic', {}, /never subscribed to orders\. It asked for payments/],
    [
      'all-dead-letters',
      { stuckTimeout: 15 },
      /no message had an effect, and all went to the dead-letter topic orders\.DLT/,
    ],
    ['missing-topic', {}, /logs an error for every message[\s\S]*Unknown Topic/],
    ['', { topic: undefined, send: 'echo {id} >> effects', lateTimeout: 1 }, /none of them reached Kafka within 1 s/],
    ['no-id', {}, /no effect contains an id: --effects shows lines such as "paid"/],
    ['', { effects: 'echo no table >&2; exit 1' }, /--effects exited with code 1: no table/],
    ['', { effects: 'cat effects effects' }, /shows order-\d+ 2 times/],
    ['', { reset: 'exit 4' }, /--reset command exited with code 4/],
    ['', { message: 'not JSON {id}' }, /exited \d+ times while it handled messages[\s\S]*--message/],
  ] as const)(
    'with the behavior "%s" and the options %j, checkService() throws a CheckSetupError that explains the problem',
    async ([behaviors, more, message], context) => {
      const check = checkService(optionsFor(context, behaviors, { stuckTimeout: 4, ...more }));
      await context
        .expect(check)
        .rejects.toMatchObject({ name: 'CheckSetupError', message: context.expect.stringMatching(message) });
    },
  );

  test('its output is shown without color codes', async (context) => {
    const command = String.raw`printf '\033[31mERROR\033[0m no config\n'; exit 3`;
    await context.expect(checkService(optionsFor(context, '', { command }))).rejects.toThrow(/\| ERROR no config/);
  });

  test('it gets a copy of each template, with the placeholders filled in', async (context) => {
    const options = optionsFor(context, '', { command: 'cat {dir}/sink.conf; exit 3', template: 'sink.conf' });
    writeFileSync(join(options.cwd!, 'sink.conf'), 'brokers={bootstrap} api={http} format={message}');
    await context
      .expect(checkService(options))
      .rejects.toThrow(/brokers=127\.0\.0\.1:\d+ api=http:\/\/127\.0\.0\.1:\d+ format=\{message\}/);
  });

  test('checkService() throws "cannot connect" for a dependency that is not running', async (context) => {
    const dependencies = { REDIS: `127.0.0.1:${(await freePorts(1))[0]}` };
    await context
      .expect(checkService(optionsFor(context, '', { dependencies })))
      .rejects.toThrow(/REDIS: cannot connect/);
  });
});
