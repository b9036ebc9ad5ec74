import { expect, type TestContext, test } from 'vitest';
import { discoverDependencies } from '../../discovery/discover.ts';
import { fromCompose } from '../../setup/compose.ts';
import { directoryWith } from '../../test/checks.ts';
import { parseDependency } from '../address.ts';
import { ttlsIn } from './catalog.ts';

async function composed(env: unknown, context: TestContext): Promise<string[]> {
  const file = `services:
  olap: { image: 'clickhouse/clickhouse-server:25.3', ports: ['18123:8123', '19000:9000'] }
  app: { build: ., environment: ${JSON.stringify(env)} }`;
  const found = await fromCompose({ command: 'run', cwd: directoryWith(context, { 'compose.yaml': file }) }, {}, {});
  return Object.values(found!.options.dependencies ?? {});
}

test.for([
  ['SINK=jdbc:ch://localhost:8123/shop', 'jdbc:ch://localhost:8123/shop'],
  ['SINK=clickhouse+native://localhost:9000', 'clickhouse+native://localhost:9000'],
  ['CLICKHOUSE_URL=http://localhost:8123', 'http://localhost:8123'],
  ['CH_DSN=tcp://localhost:9000', 'tcp://localhost:9000'],
  ['CLICKHOUSE_HOST=localhost\nCLICKHOUSE_PORT=8123\nCLICKHOUSE_DB=shop', 'clickhouse://localhost:8123/shop'],
  ['CLICKHOUSE_HOST=localhost', undefined],
  ['SINK=clickhouse://localhost/shop', undefined],
])('the .env file %j has the dependency %s', async ([dotenv, expected], context) => {
  const cwd = directoryWith(context, { '.env': dotenv! });
  const { dependencies, notes } = await discoverDependencies({ command: 'app', cwd, env: {} });
  expect([dependencies[0]?.text, /has no port/.test(String(notes))]).toEqual([expected, expected === undefined]);
});

test.for([
  [{ SINK: 'http://olap:8123' }, ['http://127.0.0.1:18123']],
  [{ SINK: 'clickhouse://olap:9000/shop' }, ['clickhouse://127.0.0.1:19000/shop']],
  [{ SINK_HOST: 'olap', SINK_PORT: '8123' }, ['clickhouse://127.0.0.1:18123']],
  [{ CLICKHOUSE_HOST: 'olap', CLICKHOUSE_PORT: '9000' }, ['clickhouse://127.0.0.1:19000']],
  [{ SINK_HOST: 'olap' }, []],
])('the Compose environment %j has the dependencies %j', async ([env, expected], context) => {
  expect(await composed(env, context)).toEqual(expected);
});

test('Compose does not choose between the two ports', async (context) => {
  await expect(composed({ CLICKHOUSE_HOST: 'olap' }, context)).rejects.toThrow('names olap without a port');
});

test.for([
  'clickhouse://app:pw@db/shop',
  'jdbc:clickhouse://db',
  'jdbc:ch:http://db?user=a',
  'clickhouse+http://[::1]',
])('%s is rejected, because it has no port', (text) =>
  expect(() => parseDependency('DB', text)).toThrow('add the port'),
);

test.for(['clickhouse://db:9440?secure=true', 'clickhouses://db:9440', 'jdbc:ch:https://db:8443'])(
  '%s requires TLS',
  (text) => expect(parseDependency('DB', text)).toMatchObject({ product: 'clickhouse', requiresTls: true }),
);

test('the expiry rule of a table has the TTL of the table and of each column, and nothing else', () => {
  const create = (column: string, table: string): string =>
    `CREATE TABLE a (\`ttl\` Date COMMENT 'no TTL', \`v\` String${column}) ENGINE = MergeTree ORDER BY v${table} SETTINGS x = 1`;
  expect(ttlsIn(create('', ''))).toBe('');
  expect(ttlsIn(create(' TTL addDays(ttl, 1)', " TTL ttl WHERE v = 'a', ttl + 2"))).toBe(
    "`v` TTL addDays(ttl, 1); TTL ttl WHERE v = 'a', ttl + 2",
  );
});
