/** Each part of the fix is needed, and a run whose records cannot conflict proves nothing. */
import { expect, test } from 'vitest';
import type { Scenario } from '../../kit/lab.ts';
import { simulate, violationsIn } from '../../kit/test/simulated-plans.ts';
import { cutBackAtOnce } from './app/cut-back.ts';
import { dispatchRoundRobin } from './app/dispatcher.ts';
import { dispatchHastily } from './app/hasty-dispatcher.ts';
import { type BacklogPlan, describePlan } from './plan.ts';
import { drainScenario, FIX, FIX_CHECKS, FIX_PLANS, RETURN_PLANS, SCENARIOS } from './scenarios.ts';

const fixWith = (part: Partial<typeof FIX>, plans = FIX_PLANS): Scenario<BacklogPlan> =>
  drainScenario({
    id: 'mutant',
    title: 'the fix with one part removed',
    variant: 'after',
    strategy: { ...FIX, ...part },
    plans,
    checks: FIX_CHECKS,
    exercised: ['fault:crash-app'],
  });

test.each([
  ['dispatching by key', fixWith({ dispatch: dispatchRoundRobin }), ['KEY-ORDER', 'EFFECT-DUPLICATE']],
  ['waiting for the acknowledgement before the commit', fixWith({ dispatch: dispatchHastily }), ['EFFECT-LOSS']],
  ['dropping duplicates', fixWith({ repeats: 'applied' }), ['EFFECT-DUPLICATE']],
  [
    'draining the temporary topic before switching back',
    fixWith({ cutBack: cutBackAtOnce }, { ...RETURN_PLANS, killed: ['d1'], killsMax: 1 }),
    ['KEY-ORDER'],
  ],
] as const)(
  'draining a backlog through a temporary topic loses, duplicates or reorders records without %s',
  async (_part, mutant, names) => {
    const found = await violationsIn(mutant, 150);
    expect(names.some((name) => found.includes(name))).toBe(true);
  },
);

test('a run with a single record and no fault passes, but does not count toward any scenario’s coverage goals', async () => {
  const plan: BacklogPlan = { backlog: [{ key: 0, work: 1 }], late: [], faults: [] };
  for (const scenario of SCENARIOS) {
    const { outcome, goals } = await simulate(scenario, plan);
    expect([scenario.id, outcome.status, goals]).toEqual([scenario.id, 'valid', []]);
  }
});

test('describePlan() returns one entry for each record sent and each fault injected', () => {
  const plan: BacklogPlan = {
    backlog: [{ key: 0, work: 1 }],
    late: [{ key: 1, work: 0 }],
    faults: [{ kind: 'crash-app', at: { step: 2 }, app: 'd1' }],
  };
  expect(describePlan(plan).map(({ kind }) => kind)).toEqual(['operation', 'operation', 'fault']);
});
