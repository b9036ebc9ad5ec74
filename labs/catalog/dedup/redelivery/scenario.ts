/** The redelivery as a scenario. The model says what it expects, and the kit's checkers say what happened. */
import fc from 'fast-check';
import { describeFlights } from '../../../kit/application/flights.ts';
import { QUICK_GROUPS } from '../../../kit/application/group-settings.ts';
import { effectCount } from '../../../kit/checkers/effect-count.ts';
import { type RunSettings, runPlan } from '../../../kit/engine/run-plan.ts';
import type { Scenario } from '../../../kit/lab.ts';
import { scenario } from '../../../kit/scenario.ts';
import { lastWriter } from '../checks.ts';
import { type Outcome, predict, type Result } from '../model.ts';
import type { Values } from '../parameters.ts';
import { SCENARIOS, WAYS } from '../scenarios.ts';
import { checkProcessSetFor, leaseFor } from '../strategies/global-id.ts';
import type { Strategy } from '../strategies/strategy.ts';
import { RECORDS, runRedelivery } from './run.ts';

/** The order of events is fixed, so more runs would show nothing new. */
const ONE_RUN = { sim: 1, local: 1, external: 1 } as const;
/** The worst comes first. */
const VIOLATIONS = [
  ['EFFECT-LOSS', 'lost'],
  ['EFFECT-DUPLICATE', 'duplicate'],
  ['KEY-ORDER', 'stale'],
] as const;

export function strategyOf({ strategy, ttl }: Values): Strategy {
  if (strategy === 'expiring-mark') return checkProcessSetFor(ttl);
  return strategy === 'set-nx-lease' ? leaseFor(ttl) : WAYS[strategy]!.strategy;
}

/** The plan is empty, because the parameters determine the run. */
export function redeliveryScenario(values: Values): Scenario<object> {
  const strategy = strategyOf(values);
  const searched = values.strategy === 'expiring-mark' ? 'check-process-set' : values.strategy;
  const { claims, checks } = SCENARIOS.find(({ id }) => id === searched)!;
  return scenario<object>(predict(values).outcome === 'once' ? 'after' : 'before', {
    id: `redelivery-${values.strategy}`,
    title: strategy.title,
    claims,
    targets: ['sim', 'local', 'external'],
    needs: ['crash-app', 'cut-link'],
    broker: QUICK_GROUPS,
    runs: { quick: ONE_RUN, full: ONE_RUN },
    plan: fc.constant({}),
    describe: () => [
      ...describeFlights(RECORDS),
      { kind: 'fault', text: `fault=${values.fault} crash-at=${values['crash-at']} consumers=${values.consumers}` },
    ],
    checks: [checks.includes(lastWriter) ? lastWriter : effectCount()],
    exercised: [`fault:${values.fault}-app`],
    run: (_, context) => runRedelivery(values, strategy, context),
  });
}

export async function measureRedelivery(values: Values, settings: Omit<RunSettings, 'client'>): Promise<Result> {
  const run = await runPlan(redeliveryScenario(values), {}, { ...settings, client: 'mqlab' });
  if (run.outcome.status === 'unknown') throw new Error('The checkers could not judge the redelivery');
  const events = run.history.operations.map(({ data }) => data);
  const faults = events.filter(({ type }) => type === 'fault').length;
  const { counts } = events.find((event) => event.type === 'effects-read')!;
  const violation = VIOLATIONS.find(([name]) => run.outcome.violations.includes(name))?.[1];
  const outcome: Outcome = violation ?? (faults === 0 ? 'not-reached' : 'once');
  return { outcome, duplicates: counts.reduce((sum, [, count]) => sum + Math.max(0, count - 1), 0), faults };
}
