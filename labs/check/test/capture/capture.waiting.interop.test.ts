// `--init --capture` with the producers of real clients. It ends with a run without faults, which proves the message.
import { execFile } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { shellWord } from '@mqlab/core/support/shell-word.ts';
import { afterAll, describe, expect, type TestContext, test, vi } from 'vitest';
import { parse } from 'yaml';
import { skipped } from '../../../../core/test/foreign/harness.ts';
import { BARE_ENV, directoryFor, directoryWith, SERVICE } from '../../service/test/checks.ts';
import { buildPrograms, type Language } from '../harness/programs.ts';
import { startSharedRabbitmq, TEST_USER, whyNoRabbitmq } from '../harness/rabbitmq.ts';

vi.setConfig({ maxConcurrency: 3, testTimeout: 600_000 });

const HERE = import.meta.dirname;
const builds = new Map<Language, ReturnType<typeof buildPrograms>>();
let rabbitmq: ReturnType<typeof startSharedRabbitmq> | undefined;
afterAll(async () => (await rabbitmq)?.stop());

async function launcherOf({ skip }: TestContext, language: Language) {
  if (!builds.has(language))
    builds.set(language, buildPrograms(language === 'workers' ? join(HERE, '../defaults') : HERE, language));
  const built = await builds.get(language)!;
  return 'missing' in built ? skip(skipped(`--capture with ${language}`, built.missing) && built.missing) : built;
}

async function onRabbitmq({ skip }: TestContext) {
  const why = whyNoRabbitmq();
  if (why !== null) skip(skipped('--capture on RabbitMQ', why) && why);
  return ['--broker', (await (rabbitmq ??= startSharedRabbitmq(8))).nextUrl()];
}

function check(cwd: string, words: string[]) {
  const env = {
    ...BARE_ENV,
    PATH: process.env.PATH,
    HOME: cwd,
    BROKER_PASSWORD: encodeURIComponent(TEST_USER.password),
  };
  return promisify(execFile)(
    process.execPath,
    [join(HERE, '../../../cli/main.ts'), 'check', '--isolate', 'false', ...words],
    { cwd, env },
  )
    .catch((error) => error)
    .then(({ code = 0, stdout, stderr }) => ({ code, output: stdout + stderr }));
}

async function capture(cwd: string, producer: string | string[], service: string[], flags: string[] = []) {
  const command = typeof producer === 'string' ? producer : producer.map(shellWord).join(' ');
  const result = await check(cwd, [
    '--init',
    '--capture',
    command,
    '--env',
    'API_URL={http}',
    ...flags,
    '--',
    ...service,
  ]);
  const file = join(cwd, 'mqlab.yaml');
  return { ...result, saved: existsSync(file) ? parse(readFileSync(file, 'utf8')) : undefined };
}

function expectSaved({ output, ...result }: Awaited<ReturnType<typeof capture>>, saved: object) {
  expect(output).toMatch(/A copy of the message works.*POST \/charges/);
  expect(output).not.toMatch(/^Set +(?!BROKER_PASSWORD)\w/m);
  expect(result).toMatchObject({ code: 0, saved });
}

describe.concurrent('--capture saves a working message', () => {
  const CALL = `${shellWord(process.execPath)} -e 'fetch(process.argv[1])' http://127.0.0.1:{port}/orders`;
  const typed = {
    message: expect.stringMatching(/^\{"eventId":"\{uuid\}","number":"\{id\}","total":10\.0,"at":"2/),
    headers: { __TypeId__: 'shop.ShopApplication$OrderPlaced' },
  };

  test('for Spring Kafka with a type header', async (context) => {
    const shop = (await launcherOf(context, 'spring'))('shop.ShopApplication');
    expectSaved(await capture(directoryFor(context), CALL, [...shop, 'kafka'], ['--env', 'PORT={port}']), {
      ...typed,
      topic: 'orders',
      key: '{id}',
    });
  });

  test('for Spring AMQP with a type header and an integer header', async (context) => {
    const shop = (await launcherOf(context, 'spring'))('shop.ShopApplication');
    const flags = ['--env', 'PORT={port}', ...(await onRabbitmq(context))];
    expectSaved(await capture(directoryFor(context), CALL, [...shop, 'rabbitmq'], flags), {
      ...typed,
      exchange: 'shop',
      routingKey: 'order.placed',
    });
  });

  test('for a Go client that reads two topics, and the check accepts the file', async (context) => {
    const [cwd, shop] = [directoryFor(context), (await launcherOf(context, 'go'))('shop')];
    expectSaved(await capture(cwd, [...shop, 'send'], shop), {
      topic: 'invoices',
      idFormat: 'INV-{n}',
      headers: { type: 'issued' },
    });
    expect(await check(cwd, ['--faults', 'kill-before'])).toMatchObject({ code: 0 });
  });

  test('for NestJS', async (context) => {
    const nest = (await launcherOf(context, 'node'))('nest.mjs');
    expectSaved(await capture(directoryFor(context), [...nest, 'send'], nest, await onRabbitmq(context)), {
      task: 'order.paid',
      message: '{"order":{"id":"{id}"}}',
    });
  });

  test.for([
    ['positional', { task: 'charge', message: '["{id}",500]' }],
    ['mixed', { headers: { task: 'charge', id: expect.stringMatching(/^\{uuid/) } }],
  ] as const)('for a Celery task with %s arguments', async ([call, saved], context) => {
    expectSaved(await captureTask(context, call), saved);
  });
});

async function captureTask(context: TestContext, call: string, flags: string[] = []) {
  const python = await launcherOf(context, 'workers');
  const run = (module: string) => python(module).with(1, `PYTHONPATH=${join(HERE, 'workers')}`);
  const worker = [...run('celery'), '-A', 'shop', 'worker', '-P', 'solo', '--without-mingle'];
  return capture(directoryFor(context), [...run('shop'), call], worker, [...flags, ...(await onRabbitmq(context))]);
}

describe.concurrent('--capture exits with 2', () => {
  const service = [process.execPath, SERVICE, 'http'];

  test('if the message needs a row that its producer writes', async (context) => {
    expect(await captureTask(context, 'stored', ['--sqlite', 'shop.db'])).toMatchObject({
      code: 2,
      saved: { message: '[{id}]', idFormat: 'number' },
      output: expect.stringMatching(
        /row that the producer wrote for it in orders.*"setup".*select '\{id\}', cents from orders where id = '1'.*--send/s,
      ),
    });
  });

  test('with the masked output of a command that fails, which got no real broker', async (context) => {
    const cwd = directoryFor(context);
    writeFileSync(join(cwd, '.env'), 'EVENT_BROKERS=kafka.invalid:9092\nAPI_TOKEN=zQ8xK2mW9pL4vB7nR3tY\n');
    const { output, ...result } = await capture(
      cwd,
      'echo "to $EVENT_BROKERS"; tail -1 .env | cut -d= -f2 >&2; exit 7',
      service,
    );
    expect(result).toEqual({ code: 2, saved: undefined });
    expect(output).toMatch(/exited with code 7.*\| to (127\.0\.0\.1|localhost):\d+\n {2}\| \*\*\*/s);
  });

  test('with the output of a command that publishes nothing', async (context) => {
    expect(await capture(directoryFor(context), 'echo dry run', service, ['--stuck-timeout', '1s'])).toMatchObject({
      code: 2,
      output: expect.stringMatching(/sent no message to mqlab's broker. It was not isolated.*\| dry run/s),
    });
  });

  test.for([
    'touch ran; true --bootstrap-server kafka.invalid:9092',
    'touch ran; true --config real.yaml',
    'touch ran; cd sub && true --config own.yaml',
  ])('without running "%s", which could reach a real broker', async (command, context) => {
    const real = 'bootstrap.servers: kafka.invalid:9092';
    const cwd = directoryWith(context, { 'real.yaml': real, 'sub/own.yaml': real });
    expect(await capture(cwd, command, service)).toMatchObject({
      code: 2,
      output: expect.stringContaining('a real broker'),
    });
    expect(existsSync(join(cwd, 'ran'))).toBe(false);
  });
});
