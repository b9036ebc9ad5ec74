/** The drain model's arithmetic for traffic that repeats. */

import { largest, sum } from '@mqlab/core/support/lists.ts';
import type { Cycle } from './backlog.ts';

/** A share of a consumer's time that new records take on average. */
interface Demand {
  readonly utilization: number;
  readonly cycle: Cycle | undefined;
}

const STEPS_MAX = 5000;
const PRECISION = 1e-4;

/** @param records The cumulative arrivals of the next period, from zero, at evenly spaced times. */
export function cycleOf(seconds: number, records: readonly number[]): Cycle {
  const traffic = records.map((each) => (seconds * each) / records.at(-1)!);
  const leads = traffic.map((each, at) => each - (seconds * at) / (traffic.length - 1));
  return { seconds, traffic, behind: largest(leads, (lead) => -lead), ahead: largest(leads, (lead) => lead) };
}

/** The traffic from now until this time. Without a cycle, it is constant. */
export function trafficUntil(cycle: Cycle | undefined, seconds: number): number {
  if (cycle === undefined || !Number.isFinite(seconds)) return seconds;
  const { traffic } = cycle;
  const periods = Math.floor(seconds / cycle.seconds);
  const position = (seconds / cycle.seconds - periods) * (traffic.length - 1);
  const at = Math.min(Math.floor(position), traffic.length - 2);
  return periods * cycle.seconds + traffic[at]! + (traffic[at + 1]! - traffic[at]!) * (position - at);
}

/** The times of the first period at which the rate can change. */
export function bendsOf(cycle: Cycle | undefined): number[] {
  return cycle?.traffic.map((_, at, { length }) => (cycle.seconds * at) / (length - 1)) ?? [];
}

/**
 * The first time at which a consumer has done this work, and all that arrived meanwhile. Each step finishes what has
 * arrived so far. The utilizations must add up to less than 1.
 */
export function firstIdleSeconds(work: number, demands: readonly Demand[]): number {
  const relief = sum(demands, ({ utilization, cycle }) => utilization * (cycle?.behind ?? 0));
  let seconds = Math.max(work, (work - relief) / (1 - sum(demands, ({ utilization }) => utilization)));
  const stepMin = PRECISION * demands.reduce((least, { cycle }) => Math.min(least, cycle?.seconds ?? least), seconds);
  for (let step = 0; step < STEPS_MAX; step++) {
    const needed = work + sum(demands, ({ utilization, cycle }) => utilization * trafficUntil(cycle, seconds));
    if (needed <= seconds) break;
    seconds = Math.max(needed, seconds + stepMin);
  }
  return seconds;
}
