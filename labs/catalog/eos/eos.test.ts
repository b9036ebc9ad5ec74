/** Each decision taken out of the sound application turns its verdict; several producers at once are let go on. */
import { expect, test } from 'vitest';
import { planNumber, simulate, violationsIn } from '../../kit/test/simulated-plans.ts';
import { sourceOf } from './run.ts';
import { BY_PARTITION, LATE_END_2, OPERATOR, type Parts, scenarioOf, TIMEOUT, TRANSACTION } from './scenarios.ts';
import type { EosSetup } from './setup.ts';
import { several } from './several/scenario.ts';

const changed = (parts: Parts, change: Partial<EosSetup>, setup: Partial<EosSetup['setup']> = {}): Parts => ({
  ...parts,
  setup: { ...parts.setup, ...change, setup: { ...parts.setup.setup, ...setup } },
});

test.each<readonly [string, Parts, number]>([
  ['the reader reads uncommitted', changed(TRANSACTION, { reader: 'read_uncommitted' }), 60],
  ['no seek after an abort', changed(TRANSACTION, {}, { afterAbort: 'go-on' }), 60],
  ['offsets of the group alone', changed(TRANSACTION, {}, { offsets: 'group-only' }), 60],
  ['it looks back uncommitted', changed(TRANSACTION, { lookBack: 'read_uncommitted' }), 20],
  ['a new id at each start', changed(TRANSACTION, { ids: 'random' }), 40],
  ['an id for the process, where it stood for the partition', changed(BY_PARTITION, { ids: 'by-process' }), 40],
  ['the time-out is the default', changed(TIMEOUT, { transactionTimeoutMs: 60_000 }), 20],
  ['the operator is away', changed(OPERATOR, { operator: false }), 20],
  ['the client is from before KIP-890', changed(LATE_END_2, { transactionVersionMax: 1 }), 120],
])('taken out, and the verdict turns: %s', async (_what, parts, plansMax) => {
  expect(await violationsIn(scenarioOf(parts, 'after'), plansMax)).not.toEqual([]);
});

test('several producers over three brokers: late markers and offsets are among what they meet', async () => {
  const goals = new Set<string>();
  for (let index = 0; index < 3; index++) {
    const { plan, seed } = planNumber(several, index);
    for (const goal of (await simulate(several, plan, seed)).goals) goals.add(goal);
  }
  expect([...goals]).toEqual(expect.arrayContaining([...several.exercised]));
});

test('a result says whose it is', () => {
  expect(sourceOf('notice 3 of v0 ABQ→DAL 580 mi')).toBe('v0 ABQ→DAL 580 mi');
});
