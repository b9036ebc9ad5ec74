import { buildBatch } from '@mqlab/core/protocol/record-batch-builder.ts';
import { expect, test } from 'vitest';
import type { Rule, Work } from './generated/designs.ts';
import { needlessRejections } from './generated/needless.ts';
import { damageOf } from './generated/oracle.ts';
import { isAcceptable, outcomeWithBug, outcomeWithoutBug } from './generated/outcomes.ts';
import { KafkaServer } from './kafka/server.ts';
import { LogState } from './kafka/state.ts';
import { Database, type Row, Transaction } from './store/database.ts';
import { VirtualClock } from './virtual-clock.ts';

const ORDER = { id: 'a', amount: 5 };
const ROW = { order_id: 'a', amount: 5 };
const BOOKED = { charges: [ROW], accounts: [{ balance: 5 }] };

interface Ending {
  readonly tables?: Readonly<Record<string, readonly Row[]>>;
  /** Rows that were deleted from `charges`. */
  readonly deleted?: readonly Row[];
  readonly orders?: readonly Row[];
  readonly sentTo?: string;
  readonly offset?: 'committed' | 'uncommitted' | 'skipped';
}

/** By default, the input is one order and one poison message. */
function damageAfter(work: Work, ending: Ending, rule?: Rule): string[] {
  const { tables = {}, deleted = [], orders = [ORDER], sentTo, offset = 'committed' } = ending;
  const records = [...orders.map((order) => ({ value: JSON.stringify(order) })), { value: 'poison' }];
  const [server, database] = [new KafkaServer(new VirtualClock()), new Database()];
  const broker = new LogState(server);
  for (const topic of ['orders', sentTo ?? []].flat()) {
    server.grow(topic, 1);
    server.append(topic, 0, buildBatch({ records }));
  }
  if (offset === 'skipped') broker.skipTo([{ topic: 'orders', partition: 0, offset: records.length }]);
  if (offset !== 'uncommitted') server.group('billing').offsets.set('orders-0', records.length);
  for (const [name, rows] of Object.entries(tables))
    for (const [at, row] of rows.entries()) database.table(name).rows.set(at, row);
  for (const row of deleted.flatMap((each) => [each, null])) {
    const transaction = new Transaction();
    transaction.write(database.table('charges'), 'old', row);
    transaction.commit();
  }
  return damageOf([{ name: 'billing', work, rule }], { broker, databases: [database], requests: [] });
}

test.for<[string, Work, Ending]>([
  ['charges: 1 of 1 lost (a)', 'row', {}],
  ['charges: 1 of 1 unexpected (b)', 'row', { tables: { charges: [ORDER, { id: 'b' }] } }],
  ['charges: 1 of 1 duplicated (a)', 'inbox', { tables: { charges: [ROW, ROW], accounts: [{ balance: 10 }] } }],
  ['accounts: the balance is 0 instead of 5', 'optimistic', { tables: { charges: [ROW] } }],
  ['charges.currency: 1 of 1 lost (a)', 'two-steps', { tables: { charges: [{ ...ORDER, currency: '' }] } }],
  ['invoices: 1 of 1 lost (a)', 'outbox', { tables: { ...BOOKED, outbox: [{ ...ROW, status: 'FAILED' }] } }],
  ['refunds: the total is 5 instead of 0', 'inbox', { tables: { ...BOOKED, refunds: [ROW] } }],
  ['wallets: the total is 5 instead of 0', 'inbox', { tables: { ...BOOKED, wallets: [{ amount: 5 }] } }],
])('the oracle reports "%s"', ([line, work, ending]) => {
  expect(damageAfter(work, ending)).toEqual([line]);
});

test.for<[string, Ending]>([
  ['is published', { tables: BOOKED, sentTo: 'invoices' }],
  ['is not committed', { offset: 'uncommitted' }],
  ['mqlab has skipped', { offset: 'skipped' }],
  ['is dead-lettered', { sentTo: 'orders-dlq' }],
  ['waits in a retry table', { tables: { retries: [ORDER] } }],
  ['waits in an outbox', { tables: { ...BOOKED, outbox: [{ ...ROW, status: 'NEW' }] } }],
])('a message that %s is not lost', ([, ending]) => {
  expect(damageAfter('outbox', ending)).toEqual([]);
});

type Tables = NonNullable<Ending['tables']>;

/** Two orders in two periods, under a limit of one. */
const RULE: Rule = { name: 'stock', limit: 1, periodMs: 1000, epochMs: 0, jobMs: 1000, onRejected: 'status' };
const A = { ...ORDER, created_at: new Date(999).toISOString() };
const B = { ...ORDER, id: 'b', created_at: new Date(1000).toISOString() };
const both = (column: string, a: Row[string], b: Row[string]): Row[] => [
  { ...A, [column]: a },
  { ...B, [column]: b },
];
const SOLD_OUT = { charges: both('status', 'CONFIRMED', 'REJECTED'), stock: [{ units: 0 }] };
const SPENT = { customers: [{ spent: 10, orders: 2 }] };
const INTACT: Record<Exclude<Rule['name'], 'purge' | 'rate-limit' | 'screening'>, Tables> = {
  stock: SOLD_OUT,
  restock: { charges: [A, B], deliveries: [{ units: 3 }], stock: [{ units: 2 }] },
  expiry: { ...SOLD_OUT, charges: both('status', 'EXPIRED', 'CONFIRMED') },
  quota: { charges: SOLD_OUT.charges, quotas: [{ used: 1 }] },
  'window-quota': { charges: [A, B], quotas: [{ used: 1 }, { used: 1 }] },
  archive: { charges: [B], archive: [A] },
  tier: { ...SPENT, charges: both('discount', 0, 10) },
  bonus: { ...SPENT, charges: [A, B], bonuses: [A, B] },
  balance: { ...SPENT, charges: both('balance_after', 5, 10) },
  price: { charges: both('total', 500, 400) },
  day: { charges: both('day', 'Monday', 'Monday'), daily_sales: [{ id: 'Monday', revenue: 10 }] },
};

function damageUnder(rule: Partial<Rule>, ending: Ending, work: Work = 'row'): string[] {
  return damageAfter(work, { orders: [A, B], ...ending }, { ...RULE, ...rule });
}

test.for<[keyof typeof INTACT, string, Tables]>([
  ['stock', 'units is 1 instead of 0', { stock: [{ units: 1 }] }],
  ['stock', '1 of 2 lost (b)', { charges: [A] }],
  ['stock', 'oversold units is 1', { charges: [A, B], stock: [{ units: -1 }] }],
  ['stock', 'below the limit is 2', { charges: both('status', 'REJECTED', 'REJECTED'), stock: [{ units: 1 }] }],
  ['restock', 'units is 2 instead of 3', { deliveries: [{ units: 4 }] }],
  ['expiry', 'units is 0 instead of 1', { charges: both('status', 'EXPIRED', 'EXPIRED') }],
  ['quota', 'used is 2 instead of 1', { quotas: [{ used: 2 }] }],
  ['quota', 'above the quota is 1', INTACT['window-quota']],
  ['window-quota', 'above the quota is 1', { charges: [A, { ...A, id: 'b' }] }],
  ['archive', '1 of 2 lost (a)', { archive: [] }],
  ['archive', '1 of 2 duplicated (a)', { charges: [A, B] }],
  ['tier', 'wrong values of discount is 1', { charges: both('discount', 10, 10) }],
  ['bonus', 'rows is 1 instead of 2', { bonuses: [A] }],
  ['balance', 'wrong values of balance_after is 1', { charges: both('balance_after', 5, 5) }],
  ['price', 'wrong values of total is 1', { charges: both('total', 500, 500) }],
  ['day', 'Monday is 0 instead of 10', { daily_sales: [] }],
])('under the rule %s, the oracle accepts a correct result and reports "%s"', ([name, text, changes]) => {
  expect(damageUnder({ name }, { tables: INTACT[name] })).toEqual([]);
  expect(damageUnder({ name }, { tables: { ...INTACT[name], ...changes } })).toEqual([expect.stringContaining(text)]);
});

test('a deleted row is lost unless the service purges old rows', () => {
  const ending = { tables: { charges: [B] }, deleted: [A] };
  expect(damageUnder({ name: 'purge' }, ending)).toEqual([]);
  expect(damageUnder({ name: 'purge' }, { ...ending, deleted: [] })).toEqual(['charges: 1 of 2 lost (a)']);
  expect(damageUnder({ name: 'archive' }, ending)).toEqual(['charges: 1 of 2 lost (a)']);
});

test.for<[Rule['onRejected'], Tables]>([
  ['table', { rejections: [B] }],
  ['count', { sales: [{ rejected: 1 }] }],
])('an order without a row is damage unless a %s records its rejection', ([onRejected, record]) => {
  const tables = { ...SOLD_OUT, charges: [A], inbox: [A, B] };
  expect(damageUnder({ onRejected }, { tables: { ...tables, ...record } })).toEqual([]);
  expect(damageUnder({ onRejected }, { tables })).toHaveLength(1);
});

test.for<[Rule['name'], number, number]>([
  ['rate-limit', 9999, 0],
  ['rate-limit', 10_000, 1],
  ['window-quota', 4999, 0],
  ['window-quota', 5000, 1],
  ['quota', 60_000, 0],
])('under a full %s, a rejection %i ms later counts as %i needless ones', ([name, afterMs, count]) => {
  const rule: Rule = { name, limit: 1, periodMs: 10_000, epochMs: 0, jobMs: 0, onRejected: 'status' };
  const database = new Database();
  for (const [status, ms] of Object.entries({ CONFIRMED: 5000, REJECTED: 5000 + afterMs }))
    database.commits.push([{ table: 'charges', row: { id: status, status, created_at: new Date(ms).toISOString() } }]);
  expect(needlessRejections({ name: 'billing', work: 'row' }, rule, database)).toHaveLength(count);
});

test('exactly the accepted orders must be published', () => {
  expect(damageUnder({}, { tables: SOLD_OUT }, 'forward')).toEqual(['invoices: 1 of 2 lost (a)']);
  expect(damageUnder({}, { tables: SOLD_OUT, sentTo: 'invoices' }, 'forward')).toEqual([
    'invoices: 1 of 2 duplicated (b)',
  ]);
});

test.for(['pass', 'inconclusive', 'setup-error', 'fail'] as const)(
  'only a FAIL is right for a stuck service: %s',
  (verdict) => {
    const outcome = outcomeWithBug({ verdict, warnings: ['denied'], damage: [], stalls: ['a leaked mutex'] });
    expect(isAcceptable([], [outcome])).toBe(verdict === 'fail');
  },
);

test('the bound on inconclusive checks applies only to services without a business rule', () => {
  expect(isAcceptable(['pass'], ['inconclusive'])).toBe(true);
  expect(isAcceptable(['inconclusive'], Array(100).fill('pass'))).toBe(false);
});

test('damage fails a campaign if the check passes it without a warning, or if the service has no bug', () => {
  const passed = { verdict: 'pass', warnings: [], stalls: [], damage: ['charges: 1 of 1 lost (a)'] } as const;
  const warned = { ...passed, warnings: ['denied'] };
  expect(isAcceptable([outcomeWithBug(passed)])).toBe(false);
  expect(isAcceptable([outcomeWithBug(warned)])).toBe(true);
  expect(isAcceptable([outcomeWithoutBug(warned)])).toBe(false);
});
