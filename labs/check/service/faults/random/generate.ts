/**
 * Generates plans with fast-check. One fault can heal the damage of another, as a crash does that of a stall. Each
 * plan therefore has only some of the kinds (Groce et al., "Swarm Testing", ISSTA 2012).
 */
import fc from 'fast-check';
import { CHOICES, PLAN_UNIT_MS, PLANS_PER_SEED, type Plan, type Step, type StepKind } from './plan.ts';

const ON_INSTANCES: readonly StepKind[] = ['kill-after', 'sigterm', 'zombie', 'evict', 'connection-close', 'cancel'];
/** An idle service on a fast network has nothing to get wrong, so one of these surrounds each fault on an instance. */
const LOADS: readonly StepKind[] = ['backlog', 'latency'];
/** Bugs need a fault of each family more often than two of one, so a plan has some of each. */
const FAMILIES: readonly (readonly StepKind[])[] = [
  ['server-error', 'lasting-error', 'dependency-error', 'lost-response'],
  ['slow-call', 'latency', 'outage'],
  ['retriable-error', 'nack', 'broker-outage', 'duplicate', 'backlog'],
  ON_INSTANCES,
];
const STEPS_PER_KIND = 2;
/** In a soak, these last for most of their plan. */
const OUTAGES: readonly StepKind[] = ['outage', 'broker-outage', 'lasting-error', 'slow-call'];

export interface Bounds {
  readonly kinds: readonly StepKind[];
  readonly instances: number;
  readonly planMs: number;
  /** How long a step lasts at most, and an outage. */
  readonly stepMsMax: number;
  readonly outageMsMax: number;
}

/** The plans of a seed together have every kind. */
export function plansOf(seed: number, bounds: Bounds): Plan[] {
  const families = FAMILIES.map((family) => family.filter((kind) => bounds.kinds.includes(kind)));
  const shuffled = families.map((family) => fc.shuffledSubarray(family, { minLength: family.length }));
  const plans = fc.tuple(...shuffled).chain((orders) => {
    const kindsOf = (plan: number): StepKind[] =>
      orders.flatMap((order) => order.filter((_, at) => at % PLANS_PER_SEED === plan % order.length));
    return fc.tuple(...Array.from({ length: PLANS_PER_SEED }, (_, plan) => planOf(kindsOf(plan), bounds)));
  });
  return fc.sample(plans, { seed, numRuns: 1, unbiased: true })[0]!.filter(({ steps }) => steps.length > 0);
}

function planOf(kinds: readonly StepKind[], bounds: Bounds): fc.Arbitrary<Plan> {
  const { instances, planMs, stepMsMax, outageMsMax } = bounds;
  const steps = kinds.flatMap((kind) => {
    const msMax = OUTAGES.includes(kind) ? outageMsMax : stepMsMax;
    // Each kind recurs throughout the plan, but an outage leaves time for the others.
    const length = kind.endsWith('outage') ? 1 : Math.max(STEPS_PER_KIND, Math.round(planMs / msMax / 2));
    return Array.from({ length }, (_, at) => stepOf(kind, (at * planMs) / length, ((at + 1) * planMs) / length, msMax));
  });
  const loads = LOADS.filter((kind) => bounds.kinds.includes(kind));
  const leadMs = Math.ceil(stepMsMax / 8 / PLAN_UNIT_MS) * PLAN_UNIT_MS;
  const withLoad = (step: Step, at: number): Step[] => {
    const kind = loads[at % loads.length];
    if (kind === undefined || !ON_INSTANCES.includes(step.kind)) return [step];
    return [
      { ...step, kind, forMs: 8 * leadMs },
      { ...step, atMs: step.atMs + leadMs },
    ];
  };
  return fc.tuple(...steps).map((all) => ({ instances, steps: all.flatMap(withLoad).sort((a, b) => a.atMs - b.atMs) }));
}

function stepOf(kind: StepKind, startMs: number, endMs: number, msMax: number): fc.Arbitrary<Step> {
  const time = (fromMs: number, toMs: number): fc.Arbitrary<number> =>
    fc
      .integer({ min: Math.ceil(fromMs / PLAN_UNIT_MS), max: Math.ceil(Math.max(fromMs, toMs) / PLAN_UNIT_MS) })
      .map((units) => units * PLAN_UNIT_MS);
  return time(msMax / 4, msMax).chain((forMs) =>
    fc
      .tuple(time(startMs, endMs - forMs), fc.nat(CHOICES - 1))
      .map(([atMs, choice]): Step => ({ kind, atMs, forMs, choice })),
  );
}
