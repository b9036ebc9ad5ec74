import { expect, test } from 'vitest';
import type { Schema } from './collection.ts';
import { changedBetween, collectionOf } from './collection.ts';
import { measure } from './learn.ts';
import { learnFrom, newLens, type Service, uuidOf } from './test/lens.ts';

const lens = newLens();
// biome-ignore lint/suspicious/noExplicitAny: the rows of a test have any columns.
type Tables = Record<string, Record<string, any>[]>;

function learnOn(
  tables: Tables,
  handle: Service['handle'],
  schemas: Record<string, Schema> = {},
  more: Partial<Service> = {},
) {
  const snapshot = () => ({
    collections: Object.entries(tables).map(([name, rows]) => collectionOf(name, rows, lens, schemas[name])),
  });
  return learnFrom({ snapshot, handle, ...more }).then((learned) => ({ ...learned, snapshot }));
}

test('a duplicate is detected when a shared balance is credited twice, even though the inbox table has the id only once', async () => {
  const db: Tables = { inbox: [], accounts: [{ id: 1, balance: 2_000_000_000, version: 0, last_order: null }] };
  const account = db.accounts![0]!;
  const handle = (id: string): void => {
    Object.assign(account, { balance: account.balance + 5, version: account.version + 1, last_order: id });
    if (!db.inbox!.some((row) => row.id === id)) db.inbox!.push({ id });
  };
  const learned = await learnOn(db, handle, { accounts: { primaryKey: ['id'] } });
  expect([learned.perMessage, learned.irregular]).toEqual([{ inbox: '+1 row', 'accounts.balance': '+5' }, []]);
  expect(await learned.deviations()).toEqual({});
  expect(await learned.deviations(learned.twice)).toEqual({ 'accounts.balance': 2 });
  expect(await learned.deviations(() => {})).toEqual({ inbox: 0, 'accounts.balance': 0 });
});

test.for([
  ['', { shipments: '= DELIVERED' }],
  ['milestone', { shipments: '+1 row', 'shipments.milestone': '= DELIVERED' }],
] as const)(
  'in a sequence, the final value of the column "%s" is a side effect of its own',
  async ([column, expected]) => {
    const db: Tables = { shipments: [] };
    const more = { isSequence: true, message: () => ({ status: 'DELIVERED' }) };
    const learned = await learnOn(db, (id) => db.shipments!.push({ id, [column]: 'DELIVERED' }), {}, more);
    expect(learned.perMessage).toEqual(expected);
    expect(learned.effects.at(-1)!.kind).toBe('value');
  },
);

test('a duplicate is detected by row count when a message inserts child rows that do not contain its id', async () => {
  const db: Tables = { items: [] };
  const learned = await learnOn(db, (_, n) => db.items!.push({ order_id: n, qty: 2 }, { order_id: n, qty: 1 }));
  expect(learned.perMessage).toEqual({ items: '+2 rows' });
  expect(await learned.deviations(learned.twice)).toEqual({ items: 2 });
});

test('a duplicate is detected when an upsert increments a total twice in a row keyed by a binary UUID', async () => {
  const db: Tables = { totals: [] };
  const learned = await learnOn(db, (id) => {
    const key = Buffer.from(uuidOf(id).replaceAll('-', ''), 'hex');
    const row = db.totals!.find((each) => each.key.equals(key));
    if (row) row.total += 5;
    else db.totals!.push({ key, total: 5 });
  });
  expect(learned.perMessage).toEqual({ totals: '+1 row', 'totals.total': '+5' });
  expect(await learned.deviations(learned.twice)).toEqual({ 'totals.total': 2 });
});

test('an insert-only table is learned as one row per message, with the serial key as processing order, and a second row is a duplicate', async () => {
  const db: Tables = { payments: [] };
  const schema = { primaryKey: ['id'], unique: ['id'], types: { id: 'serial' } } as const;
  const insert = (id: string) =>
    db.payments!.push({ id: db.payments!.length + 1, order_id: id, amount: 5, at: new Date() });
  const learned = await learnOn(db, insert, { payments: schema });
  expect(learned.perMessage).toEqual({ payments: '+1 row' });
  expect(measure(learned.effects[0]!, learned.snapshot(), [{ id: 'order-3', value: '{"amount":5}' }]).byId).toEqual(
    new Map([['order-3', { times: 1, actual: '1 row', position: 3 }]]),
  );
  expect(await learned.deviations(learned.twice)).toEqual({ payments: 2 });
});

test('a status left at "pending" or an unset column is detected, but a different worker, partition or last error is not', async () => {
  const db: Tables = { orders: [] };
  const row = (id: string, n: number) => ({
    id,
    status: 'shipped',
    charge: `ch_${n}`,
    worker: 'a',
    last_error: null,
    partition: 1,
  });
  const learned = await learnOn(db, (id, n) => db.orders!.push(row(id, n)));
  const withChange = (change: object) => learned.deviations((id, n) => db.orders!.push({ ...row(id, n), ...change }));
  expect(learned.perMessage).toEqual({ orders: '+1 row', 'orders.status': '= shipped' });
  expect(await withChange({ status: 'pending' })).toEqual({ 'orders.status': 0 });
  expect(await withChange({ charge: null })).toEqual({ orders: 0.5 });
  expect(await withChange({ worker: 'b', last_error: 'timeout', partition: 2 })).toEqual({});
});

test('changes to timestamps, sequences, versions, offsets, batch logs, migrations and a drained outbox are not counted as side effects', async () => {
  const db: Tables = { paid: [], outbox: [], batches: [], flyway_schema_history: [] };
  Object.assign(db, {
    consumer_state: [{ partition: 0, position: 0 }],
    kafka_offsets: [{ value: 0 }],
    hibernate_sequence: [{ next_val: 1 }],
  });
  const second = Math.floor(Date.now() / 1000);
  const handle = (id: string): void => {
    db.paid!.push({ id, created: second, lock_version: 1, customer_id: 7, seen: new Date().toISOString() });
    db.outbox!.splice(0, 1, { payload: JSON.stringify({ id }) });
    for (const [table, column] of [
      ['consumer_state', 'position'],
      ['kafka_offsets', 'value'],
      ['hibernate_sequence', 'next_val'],
    ])
      db[table!]![0]![column!]++;
  };
  const afterBatch = (): void => {
    db.batches!.push({ size: db.paid!.length - db.batches!.reduce((sum, { size }) => sum + size, 0) });
    db.flyway_schema_history!.push({ version: db.paid!.length });
  };
  const learned = await learnOn(db, handle, {}, { afterBatch });
  expect([learned.perMessage, learned.irregular]).toEqual([{ paid: '+1 row' }, []]);
});

test('counters such as watch_time and locked_amount count as side effects, although their names resemble ignored bookkeeping columns', async () => {
  const row = { id: 1, votes: 0, watch_time: 0, locked_amount: 0, token_count: 0, batch_count: 0 };
  const db: Tables = { polls: [row], poll_votes: [] };
  const learned = await learnOn(
    db,
    () => {
      for (const column of ['votes', 'watch_time', 'locked_amount', 'token_count', 'batch_count'] as const)
        row[column] += 5;
      db.poll_votes!.push({ choice: 'a' });
    },
    { polls: { primaryKey: ['id'] } },
  );
  expect(Object.keys(learned.perMessage)).toEqual([
    'polls.votes',
    'polls.watch_time',
    'polls.locked_amount',
    'polls.token_count',
    'polls.batch_count',
    'poll_votes',
  ]);
});

test('a missing outbox row counts as a loss, unless the service is seen to delete outbox rows', async () => {
  const db: Tables = { outbox: [] };
  const learned = await learnOn(db, (id) => db.outbox!.push({ payload: `{"order":{"id":"${id}"}}` }));
  expect(await learned.deviations(() => {})).toEqual({ outbox: 0 });
  expect(await learned.deviations(() => db.outbox!.splice(0))).toEqual({});
});

test('increments are learned as a multiple of a message field, a product of fields or an array length, and doubling them is detected', async () => {
  const db: Tables = { stats: [{ cents: 0, revenue: 0 }], lines: [] };
  const message = (n: number) => ({ price: n * n + 0.25, qty: (n % 3) + 1, items: Array(1 + (n % 4)).fill('x') });
  const handle = (_: string, n: number): void => {
    const { price, qty, items } = message(n);
    db.stats![0]!.cents += price * 100;
    db.stats![0]!.revenue += price * qty;
    db.lines!.push(...items.map(() => ({ sku: 'x' })));
  };
  const learned = await learnOn(db, handle, {}, { message });
  expect(learned.perMessage).toEqual({
    'stats.cents': '+100 × price',
    'stats.revenue': '+price × qty',
    lines: '+items.length rows',
  });
  expect(await learned.deviations()).toEqual({});
  expect(await learned.deviations(learned.twice)).toEqual({ 'stats.cents': 2, 'stats.revenue': 2, lines: 2 });
});

test('incrementing 64-bit integer, double and float columns causes no false violation from rounding, and a duplicate is still detected', async () => {
  const row = { big: 2n ** 62n, double: 1000.1, float: 1000.1 };
  const handle = (): void => {
    Object.assign(row, { big: row.big + 1n, double: row.double + 0.1, float: Math.fround(row.float + 0.1) });
  };
  const learned = await learnOn({ t: [row] }, handle, { t: { types: { float: 'float' } } });
  expect(learned.perMessage).toEqual({ 't.big': '+1', 't.double': '+0.1', 't.float': '+0.1' });
  for (let round = 0; round < 50; round++) expect(await learned.deviations()).toEqual({});
  expect(await learned.deviations(learned.twice)).toEqual({ 't.big': 2, 't.double': 2, 't.float': 2 });
});

test('a transfer is learned per account although the sum is constant, so a debit without its credit is detected', async () => {
  const db: Tables = { accounts: [1, 2].map((id) => ({ id, balance: 1000 })) };
  const move = (index: number, amount: number) => (db.accounts![index]!.balance += amount);
  const learned = await learnOn(db, () => [move(0, -5), move(1, 5)], { accounts: { primaryKey: ['id'] } });
  expect(learned.perMessage).toEqual({ 'accounts.balance[1]': '-5', 'accounts.balance[2]': '+5' });
  expect(await learned.deviations(() => move(0, -5))).toEqual({ 'accounts.balance[2]': 0 });
});

test('a duplicate is detected when the message id is appended twice to an array or text column of a shared row', async () => {
  const row = { balance: 0, applied: [] as string[], notes: '' };
  const learned = await learnOn({ wallet: [row] }, (id) => {
    Object.assign(row, { balance: row.balance + 5, applied: [...row.applied, id], notes: `${row.notes}${id},` });
  });
  expect(await learned.deviations()).toEqual({});
  expect(await learned.deviations(learned.twice)).toEqual({
    'wallet.balance': 2,
    'wallet.applied': 2,
    'wallet.notes': 2,
  });
});

test('a duplicate is detected when two rows without the message id change to the status "sold"', async () => {
  const db: Tables = { seats: Array.from({ length: 30 }, (_, id) => ({ id, state: 'free' })) };
  const sell = () => (db.seats!.find(({ state }) => state === 'free')!.state = 'sold');
  const learned = await learnOn(db, sell, { seats: { primaryKey: ['id'] } });
  expect(await learned.deviations(learned.twice)).toEqual({ 'seats.state[sold]': 2 });
});

test('for a row that existed before its message, the update is the side effect, and applying it twice or never is detected', async () => {
  const db: Tables = {
    orders: Array.from({ length: 30 }, (_, n) => ({ id: `order-${n + 1}`, stock: 10, region: 'eu' })),
  };
  const learned = await learnOn(db, (_, n) => db.orders![n - 1]!.stock--);
  expect(learned.perMessage).toEqual({ 'orders.stock': '-1' });
  expect(await learned.deviations(learned.twice)).toEqual({ 'orders.stock': 2 });
  expect(await learned.deviations(() => {})).toEqual({ 'orders.stock': 0 });
});

test('a duplicate is detected when one message writes its id into two existing rows', async () => {
  const db: Tables = { vouchers: Array.from({ length: 30 }, (_, id) => ({ id, order: null })) };
  const claim = (id: string) => (db.vouchers!.find(({ order }) => order === null)!.order = id);
  const learned = await learnOn(db, claim, { vouchers: { primaryKey: ['id'] } });
  expect(await learned.deviations(learned.twice)).toEqual({ vouchers: 2 });
});

test('an audit table and an attempt counter are classified as bookkeeping rather than business side effects', async () => {
  const db: Tables = { inbox: [], audit_log: [] };
  const { effects } = await learnOn(db, (id) => [
    db.inbox!.push({ id, attempts: 1 }),
    db.audit_log!.push({ line: `got ${id}` }),
  ]);
  expect(effects.filter((each) => each.isBookkeeping).map(({ name }) => name)).toEqual(['inbox.attempts', 'audit_log']);
});

test('keys with a short TTL count as side effects only if the service writes nothing else', async () => {
  const schemas = { seen: { isShortLived: true } };
  const db: Tables = { seen: [], paid: [] };
  expect((await learnOn(db, (id) => [db.seen!.push({ id }), db.paid!.push({ id })], schemas)).perMessage).toEqual({
    paid: '+1 row',
  });
  const alone: Tables = { seen: [] };
  expect((await learnOn(alone, (id) => alone.seen!.push({ id }), schemas)).perMessage).toEqual({ seen: '+1 row' });
});

test('tables and columns whose changes follow no per-message rule are listed as irregular, not as side effects', async () => {
  const db: Tables = { accounts: [{ balance: 0 }], events: [], some: [] };
  const learned = await learnOn(db, (id, n) => {
    db.accounts![0]!.balance += n * n;
    db.events!.push(...Array(n).fill({ kind: 'x' }));
    if (n % 3 === 0) db.some!.push({ id });
  });
  expect([learned.perMessage, learned.irregular]).toEqual([{}, ['accounts.balance', 'events', 'some']]);
});

test('changedBetween() names the tables whose contents differ between two snapshots, ignoring row order', () => {
  const of = (...rows: object[]) => ({ collections: [collectionOf('t', rows as never, lens)] });
  expect(changedBetween(of({ a: 1 }, { a: 2 }), of({ a: 2 }, { a: 1 }))).toEqual([]);
  expect(changedBetween(of({ a: 1 }), of({ a: null }))).toEqual(['t']);
  expect(changedBetween(of(), { collections: [] })).toEqual([]);
});

test.for(['', '   ', '\0\0'])('a status column that is inserted as %j is not an effect', async (status_msg) => {
  const db: Tables = { spans: [], traces: [] };
  const learned = await learnOn(db, (id) => {
    db.spans!.push({ status_msg });
    db.traces!.push({ id, status_msg });
  });
  expect([learned.perMessage, learned.irregular]).toEqual([{ spans: '+1 row', traces: '+1 row' }, []]);
});

test('clearing a status is an effect, whose name shows the empty text', async () => {
  const seats = Array.from({ length: 30 }, (_, id) => ({ id, status: 'held' }));
  const learned = await learnOn({ seats }, (_, n) => (seats[n]!.status = ''), { seats: { primaryKey: ['id'] } });
  expect(await learned.deviations(() => {})).toEqual({ "seats.status['']": 0 });
});
