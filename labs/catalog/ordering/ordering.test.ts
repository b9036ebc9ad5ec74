/** Each part of the cure is needed, records that take as long as each other prove nothing, and plans name real records. */
import { expect, test } from 'vitest';
import { planOf } from '../../kit/engine/search.ts';
import { input, simulate, violationsIn } from '../../kit/test/simulated-plans.ts';
import type { Setup } from './app/setup.ts';
import { commitWatermark, fencedEffects, keyedQueues, scenarioFrom, threadPool } from './lab.ts';
import { outgoingOf, planArbitrary } from './plan.ts';

type Parts = Parameters<typeof scenarioFrom>[0];

function without(parts: Parts, setup: Partial<Setup>): Promise<readonly string[]> {
  return violationsIn(scenarioFrom({ ...parts, setup: { ...parts.setup, ...setup } }), 40);
}

test('each cure taken out of the code turns its verdict', async () => {
  expect(await without(keyedQueues, { dispatcher: 'round-robin-queues' })).toContain('KEY-ORDER');
  expect(await without(keyedQueues, { dispatcher: 'thread-pool' })).toContain('KEY-ORDER');
  expect(await without(commitWatermark, { policy: 'highest-finished' })).toContain('COMMIT-SAFE');
  expect(await without(commitWatermark, { policy: 'highest-polled' })).toContain('COMMIT-SAFE');
  expect(await without(fencedEffects, { store: 'plain' })).not.toEqual([]);
});

test('where all work takes as long nobody is overtaken, and the verdict is open', async () => {
  const plan = planOf(planArbitrary({ faultKinds: [] }), 4);
  const even = { ...plan, records: plan.records.map((record) => ({ ...record, units: 1 })) };
  for (const parts of [threadPool, keyedQueues]) {
    const { outcome, goals } = await simulate(scenarioFrom(parts), even);
    expect(outcome.violations).toEqual([]);
    expect(goals).not.toEqual(expect.arrayContaining([...(parts.exercised ?? [])]));
  }
});

test('plans name real records, each value once', () => {
  const plan = planOf(planArbitrary({ faultKinds: [] }), 4);
  const values = outgoingOf(plan, input).map(({ value }) => value);
  expect(new Set(values).size).toBe(plan.records.length);
  expect(values[0]).toMatch(/^v0 \w+→\w+ -?\d+ min late$/);
});
