// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are the shell's.
/** The gate only reads files. No address here is connected to. */
import { join } from 'node:path';
import { expect, type TestContext, test } from 'vitest';
import type { ServiceCheck } from '../../options.ts';
import { settingsOf } from '../../setup/settings.ts';
import { directoryWith } from '../../test/checks.ts';
import { addressIn } from '../off-limits.ts';
import { passGate } from './gate.ts';

type Texts = Record<string, string>;

const [ORIGINAL, COPY] = ['postgres://app:hunter2@localhost:31005/shop', 'postgres://app@127.0.0.1:31005/copy'];
const OVERRIDING = { 'app.py': 'load_dotenv(override=True)' };
const PARTS = { DB_HOST: '{DATABASE_URL.host}', DB_PORT: '{DATABASE_URL.port}' };

function pass(context: TestContext, files: Texts, { cwd = '.', ...options }: ServiceCheck = {}) {
  const given = { command: 'python app.py', topic: 'orders', dependencies: { DATABASE_URL: COPY }, ...options };
  return passGate(
    settingsOf({ isolate: false, ...given, cwd: join(directoryWith(context, files), cwd) }),
    {},
    async () => false,
  );
}

test.for<[Texts, ServiceCheck?]>([
  [{ ...OVERRIDING, '.env': `DATABASE_URL=${ORIGINAL}` }],
  [{ ...OVERRIDING, '.env': `DATABASE_URL=${ORIGINAL}` }, { faults: '-dependency-error' }],
  [{ ...OVERRIDING, '.env': `WRITER=${ORIGINAL}` }, { faults: '-dependency-error' }],
  [{ ...OVERRIDING, '.env': 'DATABASE_URL=postgres://db.invalid/shop' }, { effects: 'true' }],
  [{ ...OVERRIDING, '.env': 'DATABASE_URL=postgresql:///shop' }],
  [{ ...OVERRIDING, '.env': 'DB_HOST=localhost\nDB_PORT=31006' }, { env: PARTS }],
  [{ ...OVERRIDING, '.env': 'DB_NAME=shop' }, { env: { ...PARTS, DB_NAME: 'copy' } }],
  [
    { ...OVERRIDING, '.env': 'DB_PATH=shop.db' },
    { env: { DB_PATH: 'copy.db' }, sqlite: 'copy.db' },
  ],
  [{ ...OVERRIDING, '.env': 'PAY=https://pay.invalid' }, { env: { PAY: '{http}' } }],
  [
    { ...OVERRIDING, '.env': `DATABASE_URL=${ORIGINAL}`, start: '#!/bin/sh\nexec python app.py' },
    { command: './start' },
  ],
  [{ 'flush.py': OVERRIDING['app.py'], '.env': `DATABASE_URL=${ORIGINAL}` }, { reset: 'python flush.py' }],
  [{}, { command: `app --db ${ORIGINAL}` }],
  [{}, { command: `DATABASE_URL=${ORIGINAL} app` }],
  [{ 'app.toml': `[db]\nurl = "${ORIGINAL}"` }, { command: 'app --config app.toml' }],
  [{ 'app.yaml': 'postgres: { host: localhost, port: 31005, dbname: shop }' }, { command: 'app --config app.yaml' }],
])('the gate refuses %j with %j', async ([files, options], context) => {
  await expect(pass(context, files, options)).rejects.toThrow(/^(?!.*hunter2).*could change data/s);
});

test.for<[Texts, ServiceCheck?]>([
  [{ '.env': `DATABASE_URL=${ORIGINAL}\nCACHE=redis://localhost:31006` }],
  [{ ...OVERRIDING, '.env': 'LOG_LEVEL=debug\nDB_NAME=copy' }, { env: { DB_NAME: 'copy' } }],
  [{ ...OVERRIDING, '.env': `DATABASE_URL=${COPY}` }, { ignore: '127.0.0.1:31005' }],
  [{ ...OVERRIDING, '.env': `DATABASE_URL=${COPY}` }, { faults: '-dependency-error' }],
  [{ ...OVERRIDING, '.env': 'DATABASE_URL=postgres://localhost/copy' }, { dependencyPorts: { DATABASE_URL: 5432 } }],
  [{ 'flush.py': OVERRIDING['app.py'], '.env': `DATABASE_URL=${COPY}` }, { reset: 'python flush.py' }],
  [{}, { reset: `psql ${ORIGINAL} -c 'create database copy'` }],
  [{ 'app.toml': `[db]\nurl = "${COPY}"` }, { command: 'app --config app.toml' }],
])('the gate changes nothing for %j with %j', async ([files, options], context) => {
  expect((await pass(context, files, options)).services[0]!.env).toEqual(options?.env ?? {});
});

test.for<[string, Texts]>([
  [`WRITER=${ORIGINAL}`, { WRITER: 'postgres://app:hunter2@127.0.0.1:{closed.port}/shop' }],
  [
    'ASYNC=postgresql+asyncpg://localhost:31005/copy',
    { ASYNC: 'postgresql+asyncpg://127.0.0.1:{DATABASE_URL.port}/copy' },
  ],
  ['PGHOST=localhost\nPGPORT=31005\nPGDATABASE=shop', { PGHOST: '{closed.host}', PGPORT: '{closed.port}' }],
])("another variable on a dependency's server, %j, becomes %j", async ([dotenv, env], context) => {
  expect((await pass(context, { '.env': dotenv })).services[0]!.env).toEqual(env);
});

test.for<[string, Texts]>([
  ['./produce.sh', { 'produce.sh': 'cd ../api && python send.py' }],
  ['bin/produce', { 'bin/produce': '#!/usr/bin/env bash\ncd "$(dirname "$0")/../../api"\n./send' }],
  ['sh a.sh', { 'a.sh': './b.sh', 'b.sh': 'ROOT=..\npushd "${ROOT}/api"\n./a.sh' }],
  ['produce.cmd', { 'produce.cmd': '@echo off\r\ncd /d %~dp0../api\r\npy send.py' }],
  ['make order', { Makefile: 'order:\n\t$(MAKE) -C ../api send' }],
  ['npm --prefix ../api run send', { 'package.json': '{}' }],
])('the gate reads the env file of the directory to which %s leads', async ([command, scripts], context) => {
  const files = Object.fromEntries(Object.entries(scripts).map(([name, text]) => [`billing/${name}`, text]));
  const { services } = await pass(
    context,
    { ...files, 'api/.env': 'KAFKA_BROKERS=localhost:31007' },
    { command, cwd: 'billing' },
  );
  expect(services[0]!.env).toEqual({ KAFKA_BROKERS: '{bootstrap}' });
});

test.for([
  ['203.0.113.7:587', 'a mail server'],
  ['[::1]:25', 'a mail server'],
  ['127.0.0.1:9092', 'a port of Kafka'],
  ['[::1]:31005', 'the server of DATABASE_URL'],
  ['203.0.113.7:5432', 'the address of DATABASE_URL in .env'],
  ['127.0.0.1:5432', undefined],
  ['127.0.0.1:1025', undefined],
  ['203.0.113.7:443', undefined],
] as const)('a connection to %s is off limits as: %s', async ([address, title], context) => {
  const files = { '.env': 'DATABASE_URL=postgres://db.invalid/shop\nPAY=https://pay.invalid' };
  const { offLimits } = await pass(context, files, { env: { PAY: '{http}' } });
  expect(offLimits!(addressIn(address))?.title).toBe(title);
});
