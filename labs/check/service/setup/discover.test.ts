import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { addressesOf, environmentOf } from '../rig/environment.ts';
import { directoryFor } from '../test/checks.ts';
import { discover } from './discover.ts';

test.for(['one service', 'several services'])(
  'a host and a port in "env" lead to the proxy, with %s',
  async (form, context) => {
    const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
    context.onTestFinished(() => void server.close());
    await once(server, 'listening');
    const env = {
      POSTGRES_HOST: '127.0.0.1',
      POSTGRES_PORT: String((server.address() as AddressInfo).port),
      MODE: 'test',
    };
    const programs =
      form === 'one service'
        ? { command: 'app', env }
        : { services: { a: { command: 'a', env }, b: { command: 'b', env } } };
    const { settings } = await discover({ ...programs, cwd: directoryFor(context), topic: 'orders' });
    for (const service of settings.services) {
      expect(service.env).toEqual({ POSTGRES_HOST: '{POSTGRES.host}', POSTGRES_PORT: '{POSTGRES.port}', MODE: 'test' });
    }
  },
);

test('the values of every configuration file are read, also with listed effects', async (context) => {
  const cwd = directoryFor(context);
  const files = {
    '.env': 'A=overridden',
    'application-prod.properties': 'shop.key=inactive',
    'compose.yaml': 'services: { app: { build: ., env_file: app.env }, broken: { env_file: missing.env } }',
    'app.env': 'B=composed',
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  const { settings } = await discover({ command: 'app', cwd, topic: 'orders', effects: 'true', env: { A: 'given' } });
  expect(settings.configured!.map(({ value }) => value)).toEqual(
    expect.arrayContaining(['given', 'overridden', 'inactive', 'composed']),
  );
});

test.for([
  ['DB', 'DB_HOST', '', false],
  ['PG', 'PGHOST', '', false],
  ['REDIS', 'SPRING_DATA_REDIS_HOST', '', false],
  ['Db__DEPENDENCY', 'Db__Host', '', false],
  ['DB', 'DB_HOST', 'DB=localhost:1', true],
  ['DATABASE_URL', 'PGHOST', '', true],
] as const)(
  'the service gets a variable %s, besides its host in %s and with the .env %j: %s',
  async ([name, variable, dotenv, isExported], context) => {
    const cwd = directoryFor(context);
    writeFileSync(join(cwd, '.env'), dotenv);
    const wiring = { dependencies: { [name]: '127.0.0.1:1' }, env: { [variable]: `{${name}.host}` } };
    const { settings } = await discover({ command: 'app', cwd, topic: 'orders', ...wiring });
    const addresses = addressesOf(settings.dependencies[0]!, [2]);
    expect(name in environmentOf(settings, addresses, settings.services[0], {})).toBe(isExported);
    // A command such as --seed always gets it.
    expect(environmentOf(settings, addresses, undefined, {})[name]).toBe('127.0.0.1:2');
  },
);
