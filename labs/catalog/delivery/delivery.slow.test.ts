/** Each delivery guarantee is violated when it runs the code of another. */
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
  ['an at-most-once consumer processes before it commits', { ...AT_MOST_ONCE, way: 'process-first' }],
  ['an at-least-once consumer commits before it processes', { ...AT_LEAST_ONCE, way: 'commit-first' }],
  ['offsets are committed outside the Kafka transaction', { ...TRANSACTION, way: 'transaction-apart' }],
  ['records are copied without a transaction', { ...TRANSACTION, way: 'copy' }],
  [
    'the offset in the database is overwritten without a comparison',
    { ...OFFSET_IN_DATABASE, way: 'offset-overwritten' },
  ],
  ['the stored offset must match exactly although the log has gaps', { ...OFFSET_GAPS, way: 'offset-equal' }],
  [
    'the offset and the result are stored in separate database transactions',
    { ...OFFSET_IN_DATABASE, way: 'offset-apart' },
  ],
])('the delivery guarantee is violated if %s', async (_what, parts) => {
  expect(await violationsIn(scenarioOf(parts, 'after'), 60)).not.toEqual([]);
});

test('the lab has a scenario for every way of committing offsets that it implements', () => {
  expect(SCENARIOS.map(({ id }) => id)).toEqual(expect.arrayContaining(Object.keys(WAYS)));
});
