/**
 * Generates plans with fast-check. One fault can heal the damage of another, as a crash does that of a stall. Each
 * plan therefore has only some of the kinds (Groce et al., "Swarm Testing", ISSTA 2012).
 */
import fc from 'fast-check';
import { definitionOf, STEPS } from '../list.ts';
import { FAMILIES } from '../plugin.ts';
import { CHOICES, PLAN_UNIT_MS, PLANS_PER_SEED, type Plan, type Step } from './plan.ts';

const STEPS_PER_KIND = 2;

interface Bounds {
  readonly kinds: readonly string[];
  readonly instances: number;
  readonly planMs: number;
  /** How long a step lasts at most, and an outage. */
  readonly stepMsMax: number;
  readonly outageMsMax: number;
}

/** The plans of a seed together have every kind. */
export function plansOf(seed: number, bounds: Bounds): Plan[] {
  const allowed = STEPS.filter(({ kind }) => bounds.kinds.includes(kind));
  allowed.sort((a, b) => (a.rank ?? a.code) - (b.rank ?? b.code));
  const families = FAMILIES.map((name) => allowed.flatMap(({ kind, family }) => (family === name ? kind : [])));
  const shuffled = families.map((family) => fc.shuffledSubarray(family, { minLength: family.length }));
  const plans = fc.tuple(...shuffled).chain((orders) => {
    const kindsOf = (plan: number): string[] =>
      orders.flatMap((order) => order.filter((_, at) => at % PLANS_PER_SEED === plan % order.length));
    return fc.tuple(...Array.from({ length: PLANS_PER_SEED }, (_, plan) => planOf(kindsOf(plan), bounds)));
  });
  return fc.sample(plans, { seed, numRuns: 1, unbiased: true })[0]!.filter(({ steps }) => steps.length > 0);
}

function planOf(kinds: readonly string[], bounds: Bounds): fc.Arbitrary<Plan> {
  const { instances, planMs, stepMsMax, outageMsMax } = bounds;
  const steps = kinds.flatMap((kind) => {
    const { step, outlasts } = definitionOf(kind)!;
    const msMax = step!.isLong ? outageMsMax : stepMsMax;
    // Each kind recurs throughout the plan, but an outage leaves time for the others.
    const length = outlasts === '--outage' ? 1 : Math.max(STEPS_PER_KIND, Math.round(planMs / msMax / 2));
    return Array.from({ length }, (_, at) => stepOf(kind, (at * planMs) / length, ((at + 1) * planMs) / length, msMax));
  });
  const loads = STEPS.flatMap(({ kind, isLoad }) => (isLoad && bounds.kinds.includes(kind) ? kind : []));
  const leadMs = Math.ceil(stepMsMax / 8 / PLAN_UNIT_MS) * PLAN_UNIT_MS;
  const withLoad = (step: Step, at: number): Step[] => {
    const kind = loads[at % loads.length];
    if (kind === undefined || definitionOf(step.kind)!.step!.family !== 'instance') return [step];
    return [
      { ...step, kind, forMs: 8 * leadMs },
      { ...step, atMs: step.atMs + leadMs },
    ];
  };
  return fc.tuple(...steps).map((all) => ({ instances, steps: all.flatMap(withLoad).sort((a, b) => a.atMs - b.atMs) }));
}

function stepOf(kind: string, startMs: number, endMs: number, msMax: number): fc.Arbitrary<Step> {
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
