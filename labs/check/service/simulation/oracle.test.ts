import { buildBatch } from '@mqlab/core/protocol/record-batch-builder.ts';
import { expect, test } from 'vitest';
import { KafkaServer } from './kafka/server.ts';
import { LogState } from './kafka/state.ts';
import { Database, type Row } from './store/database.ts';
import type { Work } from './test/generated/designs.ts';
import { damageOf } from './test/generated/oracle.ts';
import { isAcceptable, outcomeWithBug, outcomeWithoutBug } from './test/generated/outcomes.ts';
import { VirtualClock } from './virtual-clock.ts';

const ORDER = { id: 'a', amount: 5 };
const ROW = { order_id: 'a', amount: 5 };
const BOOKED = { charges: [ROW], accounts: [{ balance: 5 }] };

interface Ending {
  readonly tables?: Readonly<Record<string, readonly Row[]>>;
  readonly sentTo?: string;
  readonly offset?: 'committed' | 'uncommitted' | 'skipped';
}

/** The input is one order and one poison message. */
function damageAfter(work: Work, { tables = {}, sentTo, offset = 'committed' }: Ending): string[] {
  const [server, database] = [new KafkaServer(new VirtualClock()), new Database()];
  const broker = new LogState(server);
  for (const topic of ['orders', sentTo ?? []].flat()) {
    server.grow(topic, 1);
    server.append(topic, 0, buildBatch({ records: [{ value: JSON.stringify(ORDER) }, { value: 'poison' }] }));
  }
  if (offset === 'skipped') broker.skipTo([{ topic: 'orders', partition: 0, offset: 2 }]);
  if (offset !== 'uncommitted') server.group('billing').offsets.set('orders-0', 2);
  for (const [name, rows] of Object.entries(tables))
    for (const [at, row] of rows.entries()) database.table(name).rows.set(at, row);
  return damageOf([{ name: 'billing', work }], { broker, databases: [database], requests: [] });
}

test.for<[string, Work, Ending]>([
  ['charges: 1 of 1 lost (a)', 'row', {}],
  ['charges: 1 of 1 unexpected (b)', 'row', { tables: { charges: [ORDER, { id: 'b' }] } }],
  ['charges: 1 of 1 duplicated (a)', 'inbox', { tables: { charges: [ROW, ROW], accounts: [{ balance: 10 }] } }],
  ['accounts: the balance is 0 instead of 5', 'optimistic', { tables: { charges: [ROW] } }],
  ['charges.currency: 1 of 1 lost (a)', 'two-steps', { tables: { charges: [{ ...ORDER, currency: '' }] } }],
  ['invoices: 1 of 1 lost (a)', 'outbox', { tables: { ...BOOKED, outbox: [{ ...ROW, status: 'FAILED' }] } }],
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

test('damage fails a campaign if the check passes it without a warning, or if the service has no bug', () => {
  const passed = { verdict: 'pass', warnings: [], stalls: [], damage: ['charges: 1 of 1 lost (a)'] } as const;
  const warned = { ...passed, warnings: ['denied'] };
  expect(isAcceptable([outcomeWithBug(passed)])).toBe(false);
  expect(isAcceptable([outcomeWithBug(warned)])).toBe(true);
  expect(isAcceptable([outcomeWithoutBug(warned)])).toBe(false);
});
