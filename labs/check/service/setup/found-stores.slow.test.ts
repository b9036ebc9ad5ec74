// What discovery does with the stores and the APIs that the user has not named.
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, test } from 'vitest';
import type { ServiceCheck } from '../options.ts';
import { directoryWith } from '../test/checks.ts';
import { mockServer } from '../test/mock-server.ts';
import { discover } from './discover.ts';

test.for<[ServiceCheck, number, boolean]>([
  [{}, 1, false],
  [{ effectsStdout: 'done' }, 1, false],
  [{ isolate: false, sqlite: 'other.db' }, 1, false],
  [{}, 0, true],
  [{ sqlite: 'shop.db' }, 1, true],
  [{ env: { DATABASE_URL: 'sqlite:///shop.db' } }, 1, true],
])('with %j, a SQLite file from .env with %i rows is accepted: %s', async ([options, rows, isAccepted], context) => {
  const cwd = directoryWith(context, { '.env': 'DATABASE_URL=sqlite:///shop.db' });
  const database = new DatabaseSync(join(cwd, 'shop.db'));
  database.exec(`create table accounts (name text); insert into accounts select 'ann' limit ${rows}`);
  database.close();
  const discovery = discover({ command: 'app', cwd, topic: 'orders', ...options });
  if (isAccepted) await discovery;
  else await expect(discovery).rejects.toThrow(/it has data.* --sqlite \S+shop\.db\./);
});

test('an HTTP API from .env is replaced by the stub, and gets no connection', async (context) => {
  const { seen, address } = await mockServer(context);
  const cwd = directoryWith(context, { '.env': `PAYMENTS_URL=http://${address}/v1` });
  const { settings } = await discover({ command: 'app', cwd, topic: 'orders' });
  expect([settings.dependencies, settings.services[0]!.env, seen.connections]).toEqual([
    [],
    { PAYMENTS_URL: '{http}/v1' },
    0,
  ]);
});

test('a server from .env that mqlab cannot read is rejected', async (context) => {
  const { address } = await mockServer(context);
  const cwd = directoryWith(context, { '.env': `CACHE_URL=memcached://${address}` });
  await expect(discover({ command: 'app', cwd, topic: 'orders' })).rejects.toThrow(
    /CACHE_URL=\S+ is in \.env, and mqlab cannot .* --dependency CACHE_URL=ADDRESS/,
  );
});
