/** Lists the plans of overlapping faults for a seed. */

import { pluginOf, STEPS } from '../faults/list.ts';
import type { Points } from '../faults/plugin.ts';
import { plansOf } from '../faults/random/generate.ts';
import { PLAN_UNIT_MS, PLANS_PER_SEED, RANDOM } from '../faults/random/plan.ts';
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
    instances: points.hasGroup && settings.faults.concerns.includes('second instance') ? 2 : 1,
    planMs: stretch * baseMs,
    stepMsMax: 0.4 * baseMs,
    outageMsMax: (stretch - 0.5) * baseMs,
  });
  return plans
    .slice(0, settings.plansMax)
    .map((plan, at) => ({ kind: RANDOM, point: `${seed}.${at + 1}`, plan, ...(service && { service }) }));
}

export function quickPlanOf(points: Points, service: string): Fault[] {
  const kinds = stepKindsOf(points);
  const planMs = Math.min(QUICK_FAULT_MS, points.search.rig.settings.outageMs);
  const msOf = (share: number): number => Math.ceil((share * planMs) / PLAN_UNIT_MS) * PLAN_UNIT_MS;
  const steps = STEPS.filter(({ kind, quick }) => quick !== undefined && kinds.includes(kind))
    .sort((a, b) => a.quick![0] - b.quick![0])
    .map(({ kind, quick }) => ({ kind, atMs: msOf(quick![0]), forMs: msOf(quick![1]), choice: 0 }));
  const plan = { instances: 1, steps };
  return steps.length === 0 ? [] : [{ kind: RANDOM, point: 'quick', plan, ...(service && { service }) }];
}

function stepKindsOf(points: Points): string[] {
  const { search } = points;
  return STEPS.flatMap(({ kind, applies }) => {
    const { whyLeftOut, whyImpossible } = pluginOf(kind);
    const isSelected = search.rig.settings.faults.combined.includes(kind);
    return isSelected && applies?.(points) !== false && !whyLeftOut?.(search) && !whyImpossible?.() ? kind : [];
  });
}
