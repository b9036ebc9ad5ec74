import { execFile } from 'node:child_process';
import { ClickHouseLogLevel, createClient } from '@clickhouse/client';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { type ClickhouseServer, startClickhouse, whyNoClickhouse } from '../../../../kit/test/clickhouse-server.ts';
import { isOnPath } from '../../../../kit/test/server-process.ts';
import { proxied } from '../../rig/test/proxied.ts';
import { api } from './api.ts';

/** Resolves with the error's code and the first two words of its message, if there is one. */
type Insert = (url: string, rows: string, settings?: Record<string, number>) => Promise<string | undefined>;

const summaryOf = (text: string): string | undefined =>
  /Code: (\d+).*DB::Exception: (\w+ \w+)/.exec(text)?.slice(1).join(' ');

const overHttp: Insert = async (url, rows, settings = {}) => {
  const query = Object.entries(settings).map(([name, value]) => `&${name}=${value}`);
  const response = await fetch(url + query.join(''), { method: 'POST', body: `INSERT INTO t ${rows}` });
  return summaryOf((await response.text()).split('e.what()')[0]!);
};

function runClient(url: string, ...args: string[]): Promise<string> {
  const address = ['--host=127.0.0.1', `--port=${new URL(url).port}`, '--database=lab', '--compression=1'];
  return new Promise((resolve) => {
    execFile('clickhouse-client', [...address, ...args], { timeout: 60_000 }, (_, stdout, stderr) =>
      resolve(stderr + stdout),
    ).stdin!.end();
  });
}

const overNative: Insert = async (url, rows, settings = {}) => {
  const flags = Object.entries(settings).map(([name, value]) => `--${name}=${value}`);
  return summaryOf(await runClient(url, ...flags, `--query=INSERT INTO t ${rows}`));
};

describe.skipIf(whyNoClickhouse() !== null || !isOnPath('clickhouse-client'))('ClickHouse', () => {
  let server: ClickhouseServer;
  beforeAll(async () => {
    server = await startClickhouse();
  });
  const create = (rest = ''): Promise<string> =>
    server.run('DROP TABLE IF EXISTS t', `CREATE TABLE t (id String) ENGINE = MergeTree ORDER BY id ${rest}`);
  beforeEach(async () => void (await create()));
  afterAll(() => server.stop());

  const conditions: [string, Record<string, number>, () => Promise<unknown>, rows?: string][] = [
    [
      'oom',
      { max_memory_usage: 1 },
      () => server.run('ALTER TABLE t ADD COLUMN wide MATERIALIZED range(1000000 + length(id))'),
    ],
    [
      'too-many-parts',
      {},
      () =>
        create('SETTINGS parts_to_delay_insert = 1, parts_to_throw_insert = 1').then(() =>
          server.run("INSERT INTO t VALUES ('')"),
        ),
    ],
    [
      'insert-timeout',
      { max_execution_time: 2, max_block_size: 1, min_insert_block_size_rows: 1 },
      async () => {},
      "SELECT if(number = 0, 'real', '') FROM numbers(100) WHERE NOT sleep(0.1)",
    ],
  ];

  describe.for([
    ['HTTP', 'httpUrl', overHttp],
    ['the native protocol', 'url', overNative],
  ] as const)('over %s', ([, address, insert]) => {
    test('an injected missing table has the code of the real one, and stores nothing', async () => {
      const { url, id, failNext } = await proxied(server[address], api);
      failNext('no-table');
      const injected = await insert(url, `VALUES ('${id}')`);
      expect(Number(await server.run('SELECT count() FROM t'))).toBe(0);
      await server.run('DROP TABLE t');
      expect([injected, await insert(url, "VALUES ('real')")]).toEqual(['60 Table lab', '60 Table lab']);
    });

    test.for(conditions)(
      'an injected %s has the code and the effect of the real one',
      async ([name, settings, cause, rows = "VALUES ('real')"]) => {
        const { url, id, failNext } = await proxied(server[address], api);
        const stored = (each: string) => server.run(`SELECT count() FROM t WHERE id = '${each}'`);
        failNext(name);
        const injected = [await insert(url, `VALUES ('${id}')`), await stored(id)];
        await cause();
        expect([await insert(url, rows, settings), await stored('real')]).toEqual(injected);
        expect(injected[0]).toBeDefined();
      },
    );
  });

  test.for(['lz4', 'zstd'])('a native connection with %s works after each injected error', async (method) => {
    const { url, id, failNext, requests } = await proxied(server.url);
    const [select, insert] = [`SELECT count() FROM t WHERE id = '${id}';`, `INSERT INTO t VALUES ('${id}');`];
    for (const name of ['oom', 'too-many-parts', 'insert-timeout']) failNext(name);
    const queries = [select, insert, insert, insert, select].join('\n');
    const flags = [`--network_compression_method=${method}`, '--multiquery', '--ignore-error'];
    expect(await runClient(url, ...flags, `--query=${queries}`)).toMatch(/\n2\n$/);
    expect([...new Set(requests().map(({ ids, outcome }) => `${ids} ${outcome}`))]).toEqual(
      ['error 241', 'error 252', 'error 159', 'OK', '1 row'].map((outcome) => `${id} ${outcome}`),
    );
  });

  test('the Node.js client parses an injected error', async () => {
    const { url, id, failNext } = await proxied(server.httpUrl, api);
    const client = createClient({ url: new URL('lab', url), log: { level: ClickHouseLogLevel.OFF } });
    onTestFinished(() => client.close());
    failNext('too-many-parts');
    await expect(client.insert({ table: 't', values: [[id]] })).rejects.toMatchObject({
      code: '252',
      type: 'TOO_MANY_PARTS',
    });
  });
});
