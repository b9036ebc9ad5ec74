/** Tells a delay from a backlog. The consumers of a delay topic process each record when it reaches a certain age. */

import { largest } from '@mqlab/core/support/lists.ts';
import { median } from '@mqlab/core/support/statistics.ts';
import type { Point } from '../model/backlog.ts';
import { type Curve, fitOf } from './curve.ts';

/** Commits that are five seconds apart make any record appear this old. */
const DELAY_SECONDS_MIN = 8;
const TIMES_MIN = 3;
/** The age of a real backlog is also level for a moment, when it peaks. */
const AGE_PER_OBSERVED_MAX = 200;
/** The allowed change in seconds of age per second, which depends on the noise. */
const DRIFT = { min: 0.005, max: 0.03 } as const;
const JITTER_SECONDS = 2.5;
const RISE_MIN = 1.005;
/** An age that rose and then fell also fits a level line, but it scatters more. */
const SCATTER_MAX = { ofAge: 0.15, ofSpan: 0.01 } as const;

/**
 * The age of a topic's lag, if it is the same at all times and in all partitions. Otherwise null.
 *
 * @param curves For each partition, the times of some readings, and the age that the record at the committed offset had then.
 */
export function delayOf(curves: readonly Curve[]): number | null {
  const partitions = curves.filter(({ length }) => length > 0);
  const all = partitions.flat();
  if (new Set(all.map(([time]) => time)).size < TIMES_MIN) return null;
  const start = all[0]![0];
  const span = largest(all, ([time]) => time - start) + largest(all, ([time]) => start - time);
  const ageOf = (own: Curve): number => median(own.map(([, each]) => each));
  const [age, ages] = [ageOf(all), partitions.map(ageOf)];
  if (ages.some((each) => Math.abs(each - age) > Math.max(2 * JITTER_SECONDS, SCATTER_MAX.ofAge * age))) return null;
  const { slope, slopeError, residual } = fitOf(
    partitions.flatMap((own, at) => own.map(([time, each]): Point => [time, each - ages[at]!])),
  );
  const isLevel = Math.abs(slope) <= Math.min(DRIFT.max, Math.max(DRIFT.min, JITTER_SECONDS / span, 3 * slopeError));
  const scatter = Math.min(SCATTER_MAX.ofAge * age, SCATTER_MAX.ofSpan * span);
  const isCertain = slopeError <= DRIFT.max && residual <= Math.max(JITTER_SECONDS, scatter);
  // Over days, even a tiny slope adds up.
  const isRising = slope > Math.max((2 * JITTER_SECONDS) / span, 3 * slopeError);
  return isLevel && !isRising && isCertain && age >= DELAY_SECONDS_MIN && age <= AGE_PER_OBSERVED_MAX * span
    ? age
    : null;
}

/** Whether each quarter of these ages or lags, which span the whole history, is clearly above the one before it. */
export function keepsRising(ages: readonly number[]): boolean {
  if (ages.length < 4) return false;
  const quarters = [0, 1, 2, 3].map((at) => median(ages.slice((at * ages.length) >> 2, ((at + 1) * ages.length) >> 2)));
  return quarters.slice(1).every((age, before) => age > RISE_MIN * quarters[before]! + JITTER_SECONDS);
}
