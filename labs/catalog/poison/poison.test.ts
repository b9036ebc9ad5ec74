import { expect, test } from 'vitest';
import { runPlan } from '../../kit/engine/run-plan.ts';
import { SCENARIOS } from './scenarios.ts';

test('retry topics reorder a key on real processes, even if the failure is shorter than the first send', async () => {
  const scenario = SCENARIOS.find(({ id }) => id === 'retry-order')!;
  const plan = { messages: [{ key: 0 }, { key: 0 }], failing: 0, failsMs: 1, faults: [] };
  const { outcome } = await runPlan(scenario, plan, {
    target: 'local',
    client: 'mqlab',
    seed: 1,
    input: [],
    options: {},
  });
  expect(outcome.violations).toEqual(['KEY-ORDER']);
}, 60_000);
