/** Lists the plans of overlapping faults for a seed. */
import type { Points } from '../faults/plugin.ts';
import { plansOf } from '../faults/random/generate.ts';
import { PLAN_UNIT_MS, PLANS_PER_SEED, type StepKind } from '../faults/random/plan.ts';
import { stepKindsOf } from '../faults/random/steps.ts';
import { lastingMsOf, QUICK_FAULT_MS } from '../timing.ts';
import type { Fault } from './fault.ts';

/** Every default check of a service has the same plans. */
export const DEFAULT_SEED = 1;

/** @param stretch How many times as long as in a default check the plans and their outages are. */
export function randomFaults(points: Points, service: string, seed: number, stretch = 1): Fault[] {
  const { settings } = points.search.rig;
  const baseMs = lastingMsOf(settings).random / PLANS_PER_SEED;
  const plans = plansOf(seed, {
    kinds: stepKindsOf(points),
    instances: points.hasGroup && settings.faults.combined.includes('join') ? 2 : 1,
    planMs: stretch * baseMs,
    stepMsMax: 0.4 * baseMs,
    outageMsMax: (stretch - 0.5) * baseMs,
  });
  return plans
    .slice(0, settings.plansMax)
    .map((plan, at) => ({ kind: 'random', point: `${seed}.${at + 1}`, plan, ...(service && { service }) }));
}

/**
 * The kind, start and length of each step of the quick profile's plan, as shares of the plan's length. It has the
 * lasting faults that the profile does not try singly, and none that costs a start.
 */
const QUICK_STEPS: readonly (readonly [StepKind, number, number])[] = [
  ['backlog', 0, 0.2],
  ['server-error', 0.05, 0.1],
  ['duplicate', 0.1, 0.1],
  ['outage', 0.2, 0.4],
  ['evict', 0.35, 0.1],
  ['connection-close', 0.35, 0.1],
  ['latency', 0.55, 0.2],
  ['broker-outage', 0.7, 0.3],
];

export function quickPlanOf(points: Points, service: string): Fault[] {
  const kinds = stepKindsOf(points);
  const planMs = Math.min(QUICK_FAULT_MS, points.search.rig.settings.outageMs);
  const msOf = (share: number): number => Math.ceil((share * planMs) / PLAN_UNIT_MS) * PLAN_UNIT_MS;
  const steps = QUICK_STEPS.flatMap(([kind, start, length]) =>
    kinds.includes(kind) ? { kind, atMs: msOf(start), forMs: msOf(length), choice: 0 } : [],
  );
  const plan = { instances: 1, steps };
  return steps.length === 0 ? [] : [{ kind: 'random', point: 'quick', plan, ...(service && { service }) }];
}
