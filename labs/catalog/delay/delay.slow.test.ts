import fc from 'fast-check';
import { expect, test } from 'vitest';
import { input, SEED, simulate } from '../../kit/test/simulated-plans.ts';
import { TimingWheel } from './app/timing-wheel.ts';
import { simulateDelays } from './figures.ts';
import { SCENARIOS } from './scenarios.ts';

test('TimingWheel fires each timer once, at the first tick at or after its due time, over several revolutions', () => {
  const property = fc.property(fc.array(fc.integer({ min: 1, max: 500 })), (dueTimes) => {
    const wheel = new TimingWheel<number>(8, 10, 0);
    for (const dueMs of dueTimes) wheel.add(dueMs, dueMs);
    for (let nowMs = 10; nowMs <= 510; nowMs += 10)
      expect(wheel.advance(nowMs)).toEqual(dueTimes.filter((dueMs) => dueMs <= nowMs && dueMs > nowMs - 10));
  });
  fc.assert(property, { seed: SEED });
});

test.each([
  ['sleep', [10], ['EFFECT-DUPLICATE']],
  ['sleep', [5], []],
  ['ttl', [10, 1], ['LIVENESS']],
  ['ttl', [5, 5, 5], []],
])('delaying messages by %s with delays of %j seconds gives the violations %j', async (id, delays, violations) => {
  const { outcome } = await simulate(SCENARIOS.find((each) => each.id === id)!, { delays, faults: [] });
  expect(outcome.violations).toEqual(violations);
});

test('with mixed delays, only the two timing wheels deliver within a second, and only the in-memory one loses messages in a crash', async () => {
  const ways = Object.entries(await simulateDelays({ profile: 'quick', seed: SEED, input, options: {} }));
  expect(ways.filter(([, { healthy }]) => healthy.lateMsMax < 1_000).map(([name]) => name)).toEqual([
    'wheel',
    'durable',
  ]);
  expect(ways.filter(([, { crashed }]) => crashed.lost > 0).map(([name]) => name)).toEqual(['wheel']);
});
