import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { variablesReadBy } from '../discovery/variables.ts';
import { frameworkNamed } from '../frameworks/list.ts';
import type { ServiceCheck } from '../options.ts';
import { environmentOf } from '../rig/environment.ts';
import { isIgnored } from '../rig/expectations.ts';
import { Messages, type PlainRecord } from '../rig/messages.ts';
import type { Settings } from '../rig/setup.ts';
import { inEnvelope, rejectionIn } from '../rig/tasks.ts';
import { fieldsOf } from '../stores/amounts.ts';
import { settingsOf } from './settings.ts';

const CELERY = 'celery -A billing worker';

function settingsIn(options: ServiceCheck, files: Record<string, string> = {}): Settings {
  const cwd = mkdtempSync(join(tmpdir(), 'mqlab-framework-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  return settingsOf({ cwd, broker: 'rabbitmq', command: CELERY, ...options });
}

async function sent(options: ServiceCheck, change: Partial<PlainRecord> = {}): Promise<Record<string, string>[]> {
  const settings = settingsIn(options);
  const { id, records } = (await Messages.open(settings)).next(0);
  return [...records, ...records].map((record) => {
    const { value, headers } = inEnvelope({ ...record, ...change }, id, 'mail', settings);
    const texts = [...headers, { key: 'body', value }].map((each) => [each.key, `${each.value}`.replace(id, 'ID')]);
    return Object.fromEntries(texts);
  });
}

test.for<[string, Record<string, string>, string]>([
  ['.venv/bin/celery -A billing worker -l info', {}, 'celery'],
  ['uv run python -m dramatiq billing', { 'requirements.txt': 'celery' }, 'dramatiq'],
  ['python manage.py rundramatiq', {}, 'dramatiq'],
  ['./start.sh', { 'start.sh': '# dramatiq before\nexec celery -A billing \\\n worker' }, 'celery'],
  ['python worker.py', { 'worker.py': 'import dramatiq', 'requirements.txt': 'celery\ndramatiq' }, 'dramatiq'],
  ['npm start', { 'package.json': '{"dependencies":{"@nestjs/microservices":"12"}}' }, 'nestjs'],
])('with --task, the framework of "%s" is recognized', ([command, files, id]) => {
  expect(settingsIn({ command, task: 'charge' }, files).framework).toBe(id);
});

test("without --task, a project's dependency does not make a service a worker", () => {
  expect(settingsIn({ command: 'python consumer.py' }, { 'requirements.txt': 'celery' }).framework).toBeUndefined();
});

test.for<[ServiceCheck, string]>([
  [{}, 'A Celery worker needs --task NAME'],
  [{ task: 'a', broker: 'kafka' }, 'If the worker uses RabbitMQ, add --broker rabbitmq'],
  [{ task: 'a', command: './start' }, 'Add --framework with one of: celery, dramatiq, nestjs'],
  [{ task: 'a', framework: 'rq' }, '--framework rq: expected celery or'],
  [{ task: ' ' }, 'expected the name of a task'],
  [{ task: 'a', message: '{id}' }, 'expected a JSON array of arguments'],
  [{ task: 'a', message: "['{id}']" }, 'expected a JSON array of arguments'],
  [{ task: 'a', encode: 'cat' }, '--task sends JSON'],
  [{ task: 'a', send: 'echo {id}' }, 'without --task'],
  [{ task: 'a', command: 'faststream run billing:app' }, 'select the handler with --queue'],
  [{ task: 'a', framework: 'nestjs', broker: 'kafka', topic: 'b' }, 'Give only the topic'],
])('the options %j are rejected with what to give', ([options, text]) => {
  expect(() => settingsIn(options)).toThrow(text);
});

test.for<[ServiceCheck, string]>([
  [{}, '[["ID"],{},{'],
  [{ message: '["{id}", 9007199254740993, "{task}"]' }, '[["ID", 9007199254740993, "{task}"],{},{'],
  [{ message: '{"order":"{id}"}' }, '[[],{"order":"ID"},{'],
  [{ framework: 'dramatiq' }, '{"queue_name":"mail","actor_name":"charge","args":["ID"],"kwargs":{},'],
  [{ framework: 'nestjs', task: '{"cmd":"pay"}' }, String.raw`{"pattern":"{\"cmd\":\"pay\"}","data":{"id":"ID"}}`],
])('a task with %j is sent in its envelope', async ([options, body]) => {
  expect((await sent({ task: 'charge', ...options }))[0]!.body).toContain(body);
});

test('each step of a sequence has its own task id, which its duplicate repeats', async () => {
  const sequence = [{ message: '["{id}"]' }, { message: '["{id}"]', task: 'ship' }];
  const [first, second, duplicate] = await sent({ task: 'charge', sequence });
  expect([first!.task, second!.task]).toEqual(['charge', 'ship']);
  expect(second!.id).not.toBe(first!.id);
  expect(duplicate).toEqual(first);
});

test('a poison message keeps its body, and --header replaces a header of the envelope', async () => {
  const [poison] = await sent({ task: 'charge', headers: { id: '{id}' } }, { value: Buffer.from('{') });
  expect(poison).toMatchObject({ body: '{', task: 'charge', id: 'ID' });
});

test('a handwritten envelope is sent unchanged', async () => {
  const [message] = await sent({ message: '[["{id}"],{},{}]', headers: { task: 'pay' } });
  expect(message).toEqual({ body: '[["ID"],{},{}]', task: 'pay' });
});

test('each positional argument can be an amount', async () => {
  const message = (await Messages.open(settingsIn({ task: 'a', message: '["{id}", 5, 7]' }))).next(0);
  expect([...fieldsOf(message).numbers.values()]).toEqual(expect.arrayContaining([5, 7]));
});

test('on Kafka, a NestJS pattern is the topic', () => {
  expect(settingsIn({ broker: 'kafka', framework: 'nestjs', task: 'orders' }).topic).toBe('orders');
});

test.for<[string, ServiceCheck, number | undefined]>([
  ['import dramatiq', {}, 5672],
  ['dramatiq.set_broker(RabbitmqBroker(url=URL))', {}, undefined],
  ['import settings', { env: { URL: '{amqp}' } }, undefined],
])('for a Dramatiq module with "%s" and %j, the fixed port is %s', ([text, options, port]) => {
  expect(settingsIn({ command: 'dramatiq billing', task: 'a', ...options }, { 'billing.py': text }).port).toBe(port);
});

test('only a Celery worker gets CELERY_BROKER_URL', () => {
  const urlFor = (options: ServiceCheck): string | undefined =>
    environmentOf(settingsIn(options), { amqp: 'proxy' }, undefined, {}).CELERY_BROKER_URL;
  expect([urlFor({ task: 'a' }), urlFor({ command: 'python consumer.py' })]).toEqual(['proxy', undefined]);
});

test('the variables that a worker reads are found in the module that its command names', () => {
  const { cwd } = settingsIn({ task: 'a' }, { 'billing.py': 'RabbitBroker(os.environ["RABBIT_URL"])' });
  expect(variablesReadBy(['faststream', 'run', 'billing:app'], cwd)).toEqual(['RABBIT_URL']);
});

test.for(['queue celery-mail', 'celery-orders:{id}'])('%s is not taken for a result backend', (name) => {
  expect(isIgnored(name, settingsIn({ task: 'a' }))).toBe(false);
});

test.for(['celery_taskmeta', 'celery-*.status', 'channel celery-*'])(
  "Celery's %s is judged only if --expect names it",
  (name) => {
    expect(isIgnored(name, settingsIn({ task: 'a' }))).toBe(true);
    expect(isIgnored(name, settingsIn({ task: 'a', expect: `${name}=exactly-once` }))).toBe(false);
  },
);

test('an unregistered task is an error only if it is the one that mqlab sends', () => {
  const about = (task: string): string | undefined =>
    rejectionIn("Received unregistered task of type 'mail.send'.", frameworkNamed('celery'), settingsIn({ task }));
  expect(about('mail.send')).toContain('has no handler with that name');
  expect(about('send')).toBeUndefined();
});

test.for<[string, Record<string, string>]>([
  ['dramatiq billing', { 'billing.py': 'set_broker(RedisBroker(url=URL))' }],
  [CELERY, { 'billing.py': 'Celery(broker=os.environ["REDIS_URL"])' }],
  [CELERY, { '.env': 'CELERY_BROKER_URL=sqla+postgresql://localhost/shop' }],
])('the worker "%s" on a store is not told to add --broker', ([command, files]) => {
  expect(() => settingsIn({ command, task: 'a', broker: 'kafka' }, files)).toThrow(
    /from a store, so it was not started.$/,
  );
});
