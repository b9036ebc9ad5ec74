/** Lists the plans of overlapping faults for a seed. */
import type { Points } from '../faults/plugin.ts';
import { PLANS_PER_SEED, plansOf } from '../faults/random/generate.ts';
import { stepKindsOf } from '../faults/random/steps.ts';
import { lastingMsOf } from '../timing.ts';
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
  return plans.map((plan, at) => ({ kind: 'random', point: `${seed}.${at + 1}`, plan, ...(service && { service }) }));
}
