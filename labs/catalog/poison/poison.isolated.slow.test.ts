import { expect, test } from 'vitest';
import { runPlan } from '../../kit/engine/run-plan.ts';
import { SCENARIOS } from './scenarios.ts';

test('on a real broker, a retry topic reorders two records of one key even if the first fails for only 1 ms', async () => {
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
});
