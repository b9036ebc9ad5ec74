/** Tells a delay from a backlog. The consumers of a delay topic process each record when it reaches a certain age. */
import type { Point } from '@mqlab/bench/capacity/drain/backlog.ts';
import { largest } from '@mqlab/bench/capacity/drain/lists.ts';
import { fitOf, medianOf } from './curve.ts';

/** Commits that are five seconds apart make any record appear this old. */
const DELAY_SECONDS_MIN = 8;
const TIMES_MIN = 3;
/** The age of a real backlog is also level for a moment, when it peaks. */
const AGE_PER_OBSERVED_MAX = 200;
/** In seconds of age per second. */
const DRIFT_MAX = 0.03;
const JITTER_SECONDS = 2.5;
/** An age that rose and then fell also fits a level line, but it scatters more. */
const SCATTER_MAX = { ofAge: 0.15, ofSpan: 0.01 } as const;

/**
 * The age of a topic's lag, if it is the same at all times and in all partitions. Otherwise null.
 *
 * @param ages The time of a reading, and the age that the record at the committed offset had then.
 */
export function delayOf(ages: readonly Point[]): number | null {
  if (new Set(ages.map(([time]) => time)).size < TIMES_MIN) return null;
  const start = ages[0]![0];
  const span = largest(ages, ([time]) => time - start) + largest(ages, ([time]) => start - time);
  const age = medianOf(ages.map(([, each]) => each));
  const { slope, slopeError, residual } = fitOf(ages);
  const isLevel = Math.abs(slope) <= Math.min(DRIFT_MAX, Math.max(JITTER_SECONDS / span, 3 * slopeError));
  const scatter = Math.min(SCATTER_MAX.ofAge * age, SCATTER_MAX.ofSpan * span);
  const isCertain = slopeError <= DRIFT_MAX && residual <= Math.max(JITTER_SECONDS, scatter);
  return isLevel && isCertain && age >= DELAY_SECONDS_MIN && age <= AGE_PER_OBSERVED_MAX * span ? age : null;
}
