/** Each part of the cure is needed, and records that never meet prove nothing. */
import { expect, test } from 'vitest';
import type { Scenario } from '../../kit/lab.ts';
import { simulate, violationsIn } from '../../kit/test/simulated-plans.ts';
import { cutBackAtOnce } from './app/cut-back.ts';
import { dispatchHastily } from './app/hasty-dispatcher.ts';
import { dispatchRoundRobin } from './app/round-robin-dispatcher.ts';
import { type BacklogPlan, describePlan } from './plan.ts';
import { drainScenario, FIX, FIX_CHECKS, FIX_PLANS, RETURN_PLANS, SCENARIOS } from './scenarios.ts';

const cureWith = (part: Partial<typeof FIX>, plans = FIX_PLANS): Scenario<BacklogPlan> =>
  drainScenario({
    id: 'mutant',
    title: 'the cure with one part taken out',
    variant: 'after',
    strategy: { ...FIX, ...part },
    plans,
    checks: FIX_CHECKS,
    exercised: ['fault:crash-app'],
  });

test.each([
  [
    'the key, dispatched in turn instead',
    cureWith({ dispatch: dispatchRoundRobin }),
    ['KEY-ORDER', 'EFFECT-DUPLICATE'],
  ],
  ['the acknowledgement, committed first instead', cureWith({ dispatch: dispatchHastily }), ['EFFECT-LOSS']],
  ['the dropping of repeats', cureWith({ repeats: 'applied' }), ['EFFECT-DUPLICATE']],
  [
    'the empty temporary topic, returned at once instead',
    cureWith({ cutBack: cutBackAtOnce }, { ...RETURN_PLANS, killed: ['d1'], killsMax: 1 }),
    ['KEY-ORDER'],
  ],
] as const)('without %s the verdict turns', async (_part, mutant, names) => {
  const found = await violationsIn(mutant, 150);
  expect(names.some((name) => found.includes(name))).toBe(true);
});

test('one record, and none after the return: nothing is exercised', async () => {
  const plan: BacklogPlan = { backlog: [{ key: 0, work: 1 }], late: [], faults: [] };
  for (const scenario of SCENARIOS) {
    const { outcome, goals } = await simulate(scenario, plan);
    expect([scenario.id, outcome.status, goals]).toEqual([scenario.id, 'valid', []]);
  }
});

test('a plan is told in a line for each operation and fault', () => {
  const plan: BacklogPlan = {
    backlog: [{ key: 0, work: 1 }],
    late: [{ key: 1, work: 0 }],
    faults: [{ kind: 'crash-app', at: { step: 2 }, app: 'd1' }],
  };
  expect(describePlan(plan).map(({ kind }) => kind)).toEqual(['operation', 'operation', 'fault']);
});
