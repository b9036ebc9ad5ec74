import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import { expect, test } from 'vitest';
import { checkService } from '../check/service/check-service.ts';
import { BARE_ENV, directoryFor, SERVICE } from '../check/service/test/checks.ts';
import { optionsOf } from './check-options.ts';
import { schemaText } from './check-schema.ts';

const init = (cwd: string, ...words: string[]) =>
  promisify(execFile)(
    process.execPath,
    [join(import.meta.dirname, 'main.ts'), 'check', '--init', '--topic', 'orders', ...words],
    { cwd, env: BARE_ENV },
  );
const composeText = (url: string, ports: string) => `services:
  api: { image: api, ports: [${ports}] }
  kafka: { image: apache/kafka }
  app: { build: ., environment: { API: '${url}', KAFKA_HOST: kafka, KAFKA_PORT: 9092 } }`;

test('after --init from Compose, faults reach a dependency at a hard-coded port across restarts', async (context) => {
  const cwd = directoryFor(context);
  const api = createServer((request, response) => request.resume().on('end', () => response.end())).listen(
    0,
    '127.0.0.1',
  );
  context.onTestFinished(() => void api.close());
  await once(api, 'listening');
  const [fixed] = await freePorts(1);
  writeFileSync(join(cwd, 'compose.yaml'), composeText('http://api', `'${(api.address() as AddressInfo).port}:80'`));
  await init(
    cwd,
    '--dependency-port',
    `API=${fixed}`,
    '--env',
    `URL=http://localhost:${fixed}`,
    '--',
    process.execPath,
    SERVICE,
    'http',
    'hard-coded',
  );
  const options = optionsOf([], { config: join(cwd, 'mqlab.yaml') });
  const { verdict, warnings, effects } = await checkService({ ...options, faults: 'dependency-error,join' });
  expect({ verdict, warnings, effects }).toMatchObject({
    verdict: 'pass',
    warnings: [],
    effects: [{ name: 'API POST /charges' }],
  });
});

test('--init keeps the passwords of Compose out of the file, and provides the JSON Schema', async (context) => {
  const cwd = directoryFor(context);
  writeFileSync(join(cwd, 'compose.yaml'), composeText('redis://:$CACHE_PASSWORD@api', "'1:6379'"));
  writeFileSync(join(cwd, '.env'), 'CACHE_PASSWORD=Hunter77x');
  const { stdout } = await init(cwd, '--', 'app');
  const written = readFileSync(join(cwd, 'mqlab.yaml'), 'utf8');
  expect(stdout + written).not.toContain('Hunter');
  expect(written).toContain(`API: redis://:\${CACHE_PASSWORD}@127.0.0.1:1\n`);
  expect(written).toMatch(/^# yaml-language-server: \$schema=\.\/mqlab\.schema\.json\n/);
  expect(readFileSync(join(cwd, 'mqlab.schema.json'), 'utf8')).toBe(schemaText());
});

test('an unpublished port stops --init only if a flag selects the Compose file', async (context) => {
  const cwd = directoryFor(context);
  writeFileSync(join(cwd, 'compose.yaml'), composeText('redis://api', ''));
  const stderr = expect.stringContaining('api does not publish port 6379');
  await expect(init(cwd, '--compose', 'compose.yaml', '--', 'app')).rejects.toMatchObject({ code: 2, stderr });
  expect(readdirSync(cwd)).toEqual(['compose.yaml']);
  writeFileSync(join(cwd, 'mqlab.schema.json'), 'mine');
  expect(await init(cwd, '--', 'app')).toEqual({
    stderr,
    stdout: expect.stringMatching(/found no database.*Wrote mqlab.yaml/s),
  });
  expect(readFileSync(join(cwd, 'mqlab.schema.json'), 'utf8')).toBe('mine');
});

test('--init writes no file that lacks a database of the Compose file', async (context) => {
  const cwd = directoryFor(context);
  const [stopped] = await freePorts(1);
  writeFileSync(join(cwd, 'compose.yaml'), composeText('redis://api', `'${stopped}:6379'`));
  const words = [join(import.meta.dirname, 'main.ts'), 'check', '--init', '--', process.execPath, SERVICE, 'http'];
  await expect(promisify(execFile)(process.execPath, words, { cwd, env: BARE_ENV })).rejects.toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/docker compose up -d api.*--ignore-compose/s),
  });
  expect(readdirSync(cwd)).toEqual(['compose.yaml']);
});
