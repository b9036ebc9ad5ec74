import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import {
  type ClickhouseServer,
  runOverHttp,
  startClickhouse,
  whyNoClickhouse,
} from '../../../../kit/test/clickhouse-server.ts';
import { changedBetween } from '../collection.ts';
import { State } from '../state.ts';
import type { Login } from '../store.ts';
import { BLOCKED, dataAfter } from '../test/guarded.ts';
import { learnFrom, newLens, uuidOf } from '../test/lens.ts';
import { tap } from '../test/tap.ts';
import { Wire } from '../wire.ts';
import { api } from './api.ts';
import { Client } from './client.ts';

const table = (name: string, engine = 'MergeTree ORDER BY id'): string =>
  `CREATE TABLE ${name} (id String, amount Int64) ENGINE = ${engine}`;

describe.skipIf(whyNoClickhouse() !== null)('the ClickHouse reader', () => {
  let server: ClickhouseServer;
  beforeAll(async () => {
    server = await startClickhouse();
  });
  beforeEach(async () => {
    const statements = ['lab', 'other'].flatMap((name) => [
      `DROP DATABASE IF EXISTS ${name}`,
      `CREATE DATABASE ${name}`,
    ]);
    await runOverHttp(new URL(server.httpUrl).origin, ...statements);
  });
  afterAll(() => server.stop());

  /** NATIVE and HTTP stand for the two addresses. */
  async function open(address = server.url, env = {}) {
    const text = address.replace('NATIVE', new URL(server.url).host).replace('HTTP', new URL(server.httpUrl).host);
    const lens = newLens();
    const wire = new Wire(lens);
    const state = await State.open([{ name: 'DB', text, env }], '.', lens, wire);
    const proxy = await tap(server.httpUrl, wire);
    onTestFinished(() => state.close().finally(proxy[Symbol.dispose]));
    const write = (sql: string) => runOverHttp(proxy.url, sql);
    const learnInserts = (name: string, values = (id: string, _n: number) => `'${id}', 5`) =>
      learnFrom({
        snapshot: (isThorough) => state.snapshot(isThorough),
        handle: (id, n) => write(`INSERT INTO ${name} VALUES (${values(id, n)})`),
      });
    return { state, learnInserts };
  }

  test.for([
    ['TRUNCATE TABLE carts', 'deleted 1'],
    ['RENAME TABLE carts TO old', 'deleted 1'],
    ['ALTER TABLE carts DROP COLUMN amount', 'changed 1'],
    ['DROP TABLE other.carts', BLOCKED],
  ] as const)('existing data after %s', async ([sql, expected]) => {
    for (const name of ['lab.carts', 'other.carts'])
      await runOverHttp(server.httpUrl, table(name), `INSERT INTO ${name} VALUES ('ann', 1)`);
    expect(await dataAfter(server.httpUrl, (url) => runOverHttp(url, sql), api)).toMatch(expected);
  });

  test.for([
    ...[
      'clickhouse://app:s3cret-pw@NATIVE/lab',
      'tcp://NATIVE?database=lab&username=viewer&password=s3cret-pw',
      'NATIVE',
    ],
    ...[
      'http://viewer:s3cret-pw@HTTP',
      'jdbc:clickhouse://HTTP/lab',
      'jdbc:ch:http://HTTP/lab',
      'clickhouse+http://HTTP/lab',
      'HTTP',
    ],
  ])('reads %s', async (address) => {
    await server.run(table('t'), "INSERT INTO t VALUES ('order-1', 5)");
    const { collections } = await (await open(address)).state.snapshot();
    expect(collections.flatMap(({ entries }) => entries.flatMap(({ ids }) => ids))).toEqual(['order-1']);
  });

  test.for(['clickhouse://NATIVE', 'http://HTTP'])('explains a wrong login at %s', async (address) => {
    await open(address, { CLICKHOUSE_USER: 'app', CLICKHOUSE_PASSWORD: 's3cret-pw' });
    for (const user of ['app', 'nobody']) {
      await expect(open(address, { CLICKHOUSE_USER: user, CLICKHOUSE_PASSWORD: 'wrong-pw' })).rejects.toThrow(
        `access denied for the user ${user}, so authentication failed`,
      );
    }
  });

  test.for([false, true])('sends the readonly setting (HTTP: %s)', async (isHttp) => {
    const port = Number(new URL(isHttp ? server.httpUrl : server.url).port);
    const client = new Client({ host: '127.0.0.1', port, isHttp } as Login);
    onTestFinished(() => client.close());
    expect(await client.rows('value', "system.settings WHERE name = 'readonly'")).toEqual([['1']]);
  });

  test('keeps every digit and character, and finds ids in UUIDs and bytes', async () => {
    await server.run(
      `CREATE TABLE t (a UUID, b FixedString(16), c FixedString(12), n UInt64, d Decimal(18, 2), \`余 额\` Nullable(String),
        e Nullable(Int8), f Tuple(String, Int8), g Array(String), h ALIAS throwIf(n > 0)) ENGINE = MergeTree ORDER BY a`,
      `INSERT INTO t SELECT toUUID('${uuidOf('order-1')}'), UUIDStringToNum('${uuidOf('order-200')}'),
        toFixedString('order-3', 12), 18446744073709551615, toDecimal64('-1.25', 2), '元\\n\\'),\\\\', NULL, ('x', toInt8(2)), ['y']`,
    );
    const entry = (await (await open()).state.snapshot()).collections[0]!.entries[0]!;
    expect([entry.ids, entry.arrays.get('g')!.length]).toEqual([['order-1', 'order-200', 'order-3'], 1]);
    expect(Object.fromEntries([...entry.cells].map(([name, { text }]) => [name, text]))).toEqual({
      ...{ a: '{id}', b: '{id}', c: '{id}', n: '18446744073709551615', d: '-1.25' },
      ...{ '余 额': "元\n'),\\", 'f._1': 'x', 'f._2': '2' },
    });
  });

  describe.for([3, 21_000])('with %i existing rows', (size) => {
    test.for([
      ['MergeTree ORDER BY id', { t: 2 }],
      ['Log', { t: 2 }],
      ['ReplacingMergeTree ORDER BY (length(id), id)', {}],
      ['SummingMergeTree ORDER BY id', { 't.amount': 2 }],
    ] as const)('a second INSERT into a %s has the effect %j, and a merge has none', async ([engine, expected]) => {
      await server.run(table('t', engine), `INSERT INTO t SELECT toString(number), 1 FROM numbers(${size})`);
      const { state, learnInserts } = await open();
      const { deviations, twice, irregular } = await learnInserts('t');
      expect([await deviations(twice), await deviations(), irregular]).toEqual([expected, {}, []]);
      expect(await deviations(() => {})).toMatchObject({ t: 0 });
      const before = await state.snapshot();
      if (engine !== 'Log') await server.run('OPTIMIZE TABLE t FINAL');
      expect(changedBetween(before, await state.snapshot(true))).toEqual([]);
    });

    test('an amount that is added to an existing row counts once', async () => {
      await server.run(
        table('t', 'SummingMergeTree ORDER BY id'),
        `INSERT INTO t SELECT toString(number), 1 FROM numbers(${size})`,
      );
      const { deviations, twice, irregular } = await (await open()).learnInserts('t', (_, n) => `'${n % size}', 5`);
      expect([await deviations(twice), irregular]).toEqual([{ 't.amount': 2 }, []]);
    });

    test('a row that is cancelled or deleted is gone', async () => {
      await server.run(
        'CREATE TABLE t (id UUID, sign Int8) ENGINE = CollapsingMergeTree(sign) ORDER BY id',
        `INSERT INTO t SELECT generateUUIDv4(), 1 FROM numbers(${size})`,
      );
      const { deviations } = await (await open()).learnInserts('t', (id) => `'${uuidOf(id)}', 1`);
      for (const undo of ["INSERT INTO t VALUES ('@', -1)", "ALTER TABLE t DELETE WHERE id = toUUID('@')"]) {
        const handle = (id: string) =>
          server.run(`INSERT INTO t VALUES ('${uuidOf(id)}', 1)`, undo.replace('@', uuidOf(id)));
        expect(await deviations(handle)).toMatchObject({ t: 0 });
      }
    });
  });

  test('a merge in a large table that the service does not write is not a change', async () => {
    const insert = 'INSERT INTO t SELECT toString(number), 1 FROM numbers(11000)';
    await server.run(table('t'), insert, insert);
    const { state } = await open();
    const before = await state.snapshot(true);
    await server.run('OPTIMIZE TABLE t FINAL');
    expect(changedBetween(before, await state.snapshot(true))).toEqual([]);
  });

  test('a summed column that follows no field is unaccounted for', async () => {
    await server.run(table('t', 'SummingMergeTree(amount) ORDER BY id'));
    const { irregular } = await (await open()).learnInserts('t', (id, n) => `'${id}', ${1 + ((n * n) % 13)}`);
    expect(irregular).toEqual(['t.amount']);
  });

  test('follows rows through a Distributed table, a Null table and materialized views', async () => {
    await server.run(
      table('feed', 'Null'),
      table('entry', 'Distributed(alone, lab, feed)'),
      table('other.copy'),
      'CREATE MATERIALIZED VIEW copier TO other.copy AS SELECT id, amount FROM lab.feed',
      `CREATE MATERIALIZED VIEW revenue ENGINE = AggregatingMergeTree ORDER BY shop
        AS SELECT substring(id, 1, 1) AS shop, sumState(amount) AS total FROM lab.feed GROUP BY shop`,
    );
    const { deviations, twice, irregular } = await (await open()).learnInserts('entry');
    expect([await deviations(twice), irregular]).toEqual([{ 'other.copy': 2, 'revenue.total': 2 }, []]);
  });

  test.for([
    ['Null', /discards/],
    ['Buffer(lab, t, 1, 100, 100, 4, 4, 1000000, 1000000)', /keeps rows in memory/],
    ['Distributed(sharded, lab, t, cityHash64(id))', /other servers/],
  ] as const)('a write to a %s table is unaccounted for', async ([engine, reason]) => {
    await server.run(table('t'), table('entry', engine));
    const { effects, masked } = await (await open()).learnInserts('entry');
    expect(effects).toEqual([]);
    expect(masked).toContainEqual({ name: 'entry', isUnaccounted: true, reason: expect.stringMatching(reason) });
  });

  test('never selects from an external engine, also not through another table', async () => {
    const methods = new Set<string | undefined>();
    const outside = createServer((request, response) => {
      methods.add(request.method);
      request.resume().on('end', () => response.end());
    });
    await once(outside.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void outside.close());
    await server.run(
      table('t'),
      table('hook', `URL('http://127.0.0.1:${(outside.address() as AddressInfo).port}/', CSV)`),
      table('merged', "Merge(lab, '^hook')"),
      table('spread', 'Distributed(alone, lab, hook)'),
      'CREATE VIEW plain AS SELECT * FROM lab.hook',
      'CREATE MATERIALIZED VIEW sender TO lab.hook AS SELECT id, amount FROM lab.t',
    );
    const { irregular, perMessage } = await (await open()).learnInserts('t');
    expect([irregular, Object.keys(perMessage), [...methods]]).toEqual([['hook'], ['t'], ['POST']]);
  });
});
