/** An answer that never comes is no success: without a vote for machines that are set up nobody leads. */
import { expect, test } from 'vitest';
import type { Scenario } from '../../kit/lab.ts';
import { violationsIn } from '../../kit/test/simulated-plans.ts';
import type { DesignPlan } from './plan.ts';
import { runDesign } from './run.ts';
import { DESIGNS, SCENARIOS } from './scenarios.ts';

test('an answer that never comes is no success: without a vote for machines that are set up nobody leads', async () => {
  const cure = SCENARIOS.find(({ id }) => id === 'two-leaders-cured')!;
  const noVotes: Scenario<DesignPlan> = {
    ...cure,
    run: (plan, context) =>
      runDesign(plan, context, { ...DESIGNS.epochs, elect: () => Promise.reject(new Error('no majority')) }),
  };
  expect(await violationsIn(noVotes, 1)).toContain('LIVENESS');
});
