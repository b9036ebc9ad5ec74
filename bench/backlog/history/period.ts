/** Finds the period with which arrivals repeat, by the correlation of their rate with the rate one period earlier. */

import { largest, maxBy } from '@mqlab/core/support/lists.ts';
import { mean, median, percentile } from '@mqlab/core/support/statistics.ts';
import { DAY_SECONDS } from '@mqlab/core/support/units.ts';
import type { Cycle, Point } from '../model/backlog.ts';
import { cycleOf } from '../model/cycle.ts';
import { indexAfter } from '../model/points.ts';
import { type Curve, fitOf, geometric, increaseOf, listOf, spanOf } from './curve.ts';

export interface Repetition {
  readonly cycle: Cycle;
  /** The mean over a period. */
  readonly rate: number;
  /** The history that it comes from. */
  readonly seconds: number;
}

const PERIOD_SECONDS_MIN = 4;
/** A day is expected, so it needs less evidence than a period that was searched for. */
const PERIODS = { min: 2.3, max: 5, ofDayMin: 1.5, ofDayMax: 7 } as const;
const CORRELATION_MIN = 0.6;
const ONE_DAY = { share: 0.98, step: 0.45, correlation: 0.8 } as const;
/** In standard errors. About a thousand periods are tried, and noise must pass with none of them. */
const SIGNIFICANCE_MIN = 4.5;
const READINGS_PER_PERIOD_MIN = 3;
/** Rates are compared over this share of a period, at `STEPS` times in each period. */
const SLICE = 1 / 8;
const STEPS = 32;
/** The range of the rate, relative to its mean. With less, the traffic is steady. */
const VARIATION_MIN = 0.1;
/** In seconds of traffic. A producer that sends once per second has no cycle worth naming. */
const SWING_SECONDS_MIN = 3;
const PROFILE_POINTS = 192;
/** Each multiple of a period repeats too, with about the same swing. */
const SWING_SHARE_MIN = 0.7;

/** Of several periods, it returns the one that moves the lag most. */
export function repetitionOf(curve: Curve): Repetition | null {
  const span = spanOf(curve);
  const tried = geometric(PERIOD_SECONDS_MIN, Math.min(span / PERIODS.min, 0.8 * DAY_SECONDS), 1.01);
  const scores = tried.map((period) => correlationAt(curve, period));
  const periods = tried
    .filter((_, at) => scores[at]! >= Math.max(CORRELATION_MIN, scores[at - 1] ?? 1, scores[at + 1] ?? 1))
    .map((period) => maxBy(geometric(period / 1.01, period * 1.01, 1.001), (each) => correlationAt(curve, each)))
    .filter((period) => isSignificant(curve, period));
  if (span >= PERIODS.ofDayMin * DAY_SECONDS ? correlationAt(curve, DAY_SECONDS) >= CORRELATION_MIN : isOneDay(curve))
    periods.push(DAY_SECONDS);
  const found = periods
    .map((period) => folded(curve, period))
    .filter(({ cycle, rate }) => rate > 0 && cycle.ahead + cycle.behind >= SWING_SECONDS_MIN);
  const swingOf = ({ cycle, rate }: Repetition): number => rate * (cycle.ahead + cycle.behind);
  return found.find((each) => swingOf(each) >= SWING_SHARE_MIN * largest(found, swingOf)) ?? null;
}

const periodsIn = (curve: Curve, period: number): number =>
  Math.min(spanOf(curve) / period, period === DAY_SECONDS ? PERIODS.ofDayMax : PERIODS.max);

const readingsIn = (curve: Curve, seconds: number): number => curve.length - indexAfter(curve, -seconds);

/** A single day shows no repetition. It counts if its traffic is one smooth wave that ends where it began. */
function isOneDay(curve: Curve): boolean {
  if (spanOf(curve) < ONE_DAY.share * DAY_SECONDS || readingsIn(curve, DAY_SECONDS) < 24) return false;
  const hour = Math.min(spanOf(curve), DAY_SECONDS) / 24;
  const counts = listOf(24, (at) => increaseOf(curve, hour, -at * hour));
  const [sine, cosine] = [Math.sin, Math.cos].map(
    (wave) => fitOf(counts.map((count, at): Point => [count, wave((at * Math.PI) / 12)])).correlation,
  );
  const stepMax = (Math.max(...counts) - Math.min(...counts)) * ONE_DAY.step;
  const isSmooth = counts.every((count, at) => Math.abs(count - counts.at(at - 1)!) < stepMax);
  return varies(counts) && isSmooth && Math.hypot(sine!, cosine!) >= ONE_DAY.correlation;
}

function varies(counts: readonly number[]): boolean {
  return Math.max(...counts) - Math.min(...counts) > VARIATION_MIN * mean(counts);
}

function isSignificant(curve: Curve, period: number): boolean {
  const compared = periodsIn(curve, period) - 1;
  const pairs = Math.min(compared / SLICE, readingsIn(curve, compared * period));
  return Math.atanh(Math.min(0.999, correlationAt(curve, period))) * Math.sqrt(pairs - 3) >= SIGNIFICANCE_MIN;
}

/** Zero if the rate hardly varies, or only has a trend. */
function correlationAt(curve: Curve, period: number): number {
  const periods = periodsIn(curve, period);
  if (readingsIn(curve, periods * period) < READINGS_PER_PERIOD_MIN * periods) return 0;
  const counts = listOf(Math.floor((periods - SLICE) * STEPS), (at) =>
    increaseOf(curve, SLICE * period, (-at * period) / STEPS),
  );
  // A single surge, such as the one that caused the backlog, must not outweigh the usual peaks.
  const peaks = listOf(Math.floor(periods), (at) => Math.max(...counts.slice(at * STEPS, (at + 1) * STEPS)));
  const peak = percentile(peaks, 50);
  const usual = counts.map((count) => Math.min(count, peak));
  if (!varies(usual)) return 0;
  const shifted = (steps: number): number =>
    fitOf(usual.slice(steps).map((count, at): Point => [count, usual[at]!])).correlation;
  const correlation = shifted(STEPS);
  if (correlation < CORRELATION_MIN) return 0;
  return correlation - Math.max(0, Math.min(shifted(STEPS / 2), shifted(STEPS / 4)));
}

/** The median of the past periods, so that an unusual one does not count. */
function folded(curve: Curve, period: number): Repetition {
  const periods = Math.max(1, Math.floor(periodsIn(curve, period)));
  const records = listOf(PROFILE_POINTS + 1, (at) => {
    const seconds = (at * period) / PROFILE_POINTS;
    return median(listOf(periods, (ago) => increaseOf(curve, seconds, seconds - (ago + 1) * period)));
  });
  return { cycle: cycleOf(period, records), rate: records.at(-1)! / period, seconds: periods * period };
}
