/**
 * Four ways in which draining through a temporary topic fails, and the fix.
 *
 * Each `before` scenario differs from the fix in one part.
 */
import { QUICK_GROUPS } from '../../kit/application/group-settings.ts';
import type { Check } from '../../kit/checkers/check.ts';
import { conservation } from '../../kit/checkers/conservation.ts';
import { effectCount } from '../../kit/checkers/effect-count.ts';
import { keyOrder } from '../../kit/checkers/key-order.ts';
import { liveness } from '../../kit/checkers/liveness.ts';
import { lostWrite } from '../../kit/checkers/lost-write.ts';
import type { Scenario, Variant } from '../../kit/lab.ts';
import { type ParameterValues, withDefaults } from '../../kit/parameters/parameter.ts';
import { type OwnParts, scenario } from '../../kit/scenario.ts';
import { withoutLast } from '../../kit/story/condition.ts';
import { cutBackAtOnce, cutBackWhenDrained } from './app/cut-back.ts';
import { dispatchByKey, dispatchRoundRobin } from './app/dispatcher.ts';
import { dispatchHastily } from './app/hasty-dispatcher.ts';
import { PARAMETERS } from './parameters.ts';
import { type BacklogPlan, backlogPlan, describePlan, type PlanLimits } from './plan.ts';
import { DISPATCHER, runDrain, type Strategy, TEMPORARY_PARTITIONS, WORKERS } from './run-drain.ts';

export const FIX: Strategy = { dispatch: dispatchByKey, repeats: 'dropped', cutBack: cutBackWhenDrained };

/** The time limit for draining after the last fault. */
const DRAIN_MS_MAX = 20_000;
/** In order of importance, because shrinking keeps the first violation. */
export const FIX_CHECKS: readonly Check[] = [
  keyOrder,
  effectCount(),
  conservation(),
  lostWrite,
  liveness({ drainMsMax: DRAIN_MS_MAX }),
];

const STILL: PlanLimits = {
  backlogMin: 1,
  backlogMax: 4,
  lateMin: 0,
  lateMax: 0,
  keysMax: 2,
  workMax: 2,
  killed: [],
  killsMin: 0,
  killsMax: 0,
};
const ORDER_PLANS: PlanLimits = STILL;
const KILL_PLANS: PlanLimits = { ...STILL, killed: [DISPATCHER], killsMin: 1, killsMax: 2 };
/** More records than keys, so that a key repeats. */
export const FIX_PLANS: PlanLimits = {
  ...STILL,
  backlogMin: 3,
  lateMax: 2,
  killed: [DISPATCHER, ...WORKERS],
  killsMin: 1,
  killsMax: 3,
};
export const RETURN_PLANS: PlanLimits = {
  ...STILL,
  backlogMin: 2,
  backlogMax: 3,
  lateMin: 1,
  lateMax: 2,
  workMax: 8,
};

type Parts = Omit<OwnParts<BacklogPlan>, 'claims'> & {
  readonly variant: Variant;
  readonly strategy: Strategy;
  readonly plans: PlanLimits;
  /** Of the temporary topic. */
  readonly partitions?: number;
  readonly claims?: readonly string[];
};

/** On real processes the smallest plan may race the other way, so a few more plans are tried. */
const BEFORE_RUNS: Scenario['runs'] = { quick: { local: 8 }, full: { local: 20 } };
/** On real processes, reruns the counterexamples for duplicates and for the early switch back. */
const AFTER_RUNS: Scenario['runs'] = { quick: { local: 2 }, full: { local: 10 } };

/** Creates a scenario of this lab. Tests also use it to build broken variants. */
export function drainScenario({ variant, strategy, plans, partitions, ...parts }: Parts): Scenario<BacklogPlan> {
  return scenario(variant, {
    claims: ['C76'],
    runs: variant === 'before' ? BEFORE_RUNS : AFTER_RUNS,
    targets: ['sim', 'local'],
    ...parts,
    plan: backlogPlan(plans),
    describe: describePlan,
    broker: QUICK_GROUPS,
    run: (plan, context) => runDrain(plan, context, strategy, partitions),
  });
}

const PARTS: readonly Parts[] = [
  {
    id: 'round-robin',
    title: 'ten times the partitions, with round-robin dispatch',
    variant: 'before',
    strategy: { ...FIX, dispatch: dispatchRoundRobin, repeats: 'applied' },
    plans: ORDER_PLANS,
    checks: [keyOrder],
    exercised: ['one key in two partitions'],
    witnessTitle: 'Two records with one key went to different partitions and raced',
    condition: { events: ['d1 send $2 *'], without: withoutLast('backlog') },
  },
  {
    id: 'killed-dispatcher',
    title: 'the dispatcher is killed between forwarding and committing',
    variant: 'before',
    strategy: { ...FIX, repeats: 'applied' },
    plans: KILL_PLANS,
    checks: [effectCount()],
    exercised: ['fault:crash-app'],
    witnessTitle: 'Records that were forwarded but not committed were forwarded again',
  },
  {
    id: 'commit-first',
    title: 'the dispatcher commits before its records are acknowledged',
    variant: 'before',
    strategy: { ...FIX, dispatch: dispatchHastily },
    plans: KILL_PLANS,
    checks: [effectCount(), conservation()],
    exercised: ['fault:crash-app'],
    witnessTitle: 'Records that were committed but not yet forwarded were lost',
  },
  {
    id: 'early-return',
    title: 'the original consumers resume before the temporary topic is drained',
    variant: 'before',
    strategy: { ...FIX, cutBack: cutBackAtOnce },
    plans: RETURN_PLANS,
    checks: [keyOrder],
    exercised: ['late record of a key of the backlog'],
    witnessTitle: 'A new record overtook an older one with the same key that was still in the temporary topic',
    condition: { events: ['c1 poll $2@*'], without: withoutLast('late') },
  },
  {
    id: 'by-key',
    title: 'dispatch by key, commit after the acknowledgement, deduplicate by source offset, switch back when drained',
    variant: 'after',
    strategy: FIX,
    plans: FIX_PLANS,
    checks: FIX_CHECKS,
    exercised: ['fault:crash-app', 'repeat dropped', 'late record of a key of the backlog'],
    fixes: 'killed-dispatcher',
    fixesAlso: ['early-return', 'round-robin', 'commit-first'],
  },
];

export const SCENARIOS: readonly Scenario<BacklogPlan>[] = PARTS.map((parts) => drainScenario(parts));

/** The partitions of the temporary topic in a plan. */
export function planPartitions(given?: ParameterValues): number {
  const { factor, partitions } = withDefaults(PARAMETERS, given);
  return Math.min(TEMPORARY_PARTITIONS, factor * partitions);
}

/** The scenarios for the user's fan-out. Round-robin is the first, and the fix is the last. */
export function scenariosFor(given?: ParameterValues): readonly Scenario<BacklogPlan>[] {
  if (given?.factor === undefined) return SCENARIOS;
  const partitions = planPartitions(given);
  const roundRobin: Partial<Scenario<BacklogPlan>> =
    partitions > 1
      ? { title: `round-robin dispatch to ${partitions} partitions` }
      : {
          title: 'round-robin dispatch to a single partition, which cannot reorder records',
          expected: 'holds',
          exercised: ['one key twice in the backlog'],
        };
  const unused = WORKERS.slice(partitions);
  return PARTS.map(({ plans, ...parts }) => {
    const killed = plans.killed.filter((name) => !unused.includes(name));
    const scaled = drainScenario({ ...parts, plans: { ...plans, killed }, partitions });
    return parts.id === 'round-robin' ? { ...scaled, ...roundRobin } : scaled;
  });
}
