/** What a guarantee promises breaks when its code is another's. */
import { expect, test } from 'vitest';
import { violationsIn } from '../../kit/test/simulated-plans.ts';
import {
  AT_LEAST_ONCE,
  AT_MOST_ONCE,
  OFFSET_GAPS,
  OFFSET_IN_DATABASE,
  type Parts,
  SCENARIOS,
  scenarioOf,
  TRANSACTION,
} from './scenarios.ts';
import { WAYS } from './ways.ts';

test.each<readonly [string, Parts]>([
  ['at most once with the effect first', { ...AT_MOST_ONCE, way: 'process-first' }],
  ['at least once with the commit first', { ...AT_LEAST_ONCE, way: 'commit-first' }],
  ['the transaction without the offsets', { ...TRANSACTION, way: 'transaction-apart' }],
  ['the transaction is no transaction', { ...TRANSACTION, way: 'copy' }],
  ['the offset is not compared', { ...OFFSET_IN_DATABASE, way: 'offset-overwritten' }],
  ['equal or nothing', { ...OFFSET_GAPS, way: 'offset-equal' }],
  ['two transactions for one', { ...OFFSET_IN_DATABASE, way: 'offset-apart' }],
])('taken out, and the verdict turns: %s', async (_what, parts) => {
  expect(await violationsIn(scenarioOf(parts, 'after'), 60)).not.toEqual([]);
});

test('every way has its scenario', () => {
  expect(SCENARIOS.map(({ id }) => id)).toEqual(expect.arrayContaining(Object.keys(WAYS)));
});
