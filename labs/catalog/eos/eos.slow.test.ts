/** Removing any safeguard from the correct application changes its verdict. Also tests concurrent producers. */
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
  ['the downstream consumer uses read_uncommitted', changed(TRANSACTION, { reader: 'read_uncommitted' }), 60],
  ['it does not seek back after an abort', changed(TRANSACTION, {}, { afterAbort: 'go-on' }), 60],
  ['it sends offsets with only the group id', changed(TRANSACTION, {}, { offsets: 'group-only' }), 60],
  ['it reads its own output topic with read_uncommitted', changed(TRANSACTION, { lookBack: 'read_uncommitted' }), 20],
  ['it uses a new transactional.id at each start', changed(TRANSACTION, { ids: 'random' }), 40],
  ['the transactional.id is per process instead of per partition', changed(BY_PARTITION, { ids: 'by-process' }), 40],
  ['transaction.timeout.ms has its default value', changed(TIMEOUT, { transactionTimeoutMs: 60_000 }), 20],
  ['no operator aborts a hanging transaction', changed(OPERATOR, { operator: false }), 20],
  ['the client predates KIP-890', changed(LATE_END_2, { transactionVersionMax: 1 }), 120],
])('the checkers find a violation in an exactly-once application if %s', async (_what, parts, plansMax) => {
  expect(await violationsIn(scenarioOf(parts, 'after'), plansMax)).not.toEqual([]);
});

test('three random runs with several transactional producers reach every coverage goal, such as a delayed transaction marker', async () => {
  const goals = new Set<string>();
  for (let index = 0; index < 3; index++) {
    const { plan, seed } = planNumber(several, index);
    for (const goal of (await simulate(several, plan, seed)).goals) goals.add(goal);
  }
  expect([...goals]).toEqual(expect.arrayContaining([...several.exercised]));
});

test('sourceOf() extracts the input record’s value from an output record', () => {
  expect(sourceOf('notice 3 of v0 ABQ→DAL 580 mi')).toBe('v0 ABQ→DAL 580 mi');
});
