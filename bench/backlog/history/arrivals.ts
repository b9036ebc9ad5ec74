/**
 * Predicts the arrivals of a topic from its log end offsets over time. A live cluster and saved readings both use this.
 *
 * Invariant: history replaces the latest rate only with what has happened several times. A single burst, or a rate from
 * before a change, is not expected to return.
 */

import { largest, sum } from '@mqlab/core/support/lists.ts';
import { median } from '@mqlab/core/support/statistics.ts';
import { DAY_SECONDS } from '@mqlab/core/support/units.ts';
import type { Cycle } from '../model/backlog.ts';
import { trafficUntil } from '../model/cycle.ts';
import { before, type Curve, geometric, increaseOf, listOf, spanOf } from './curve.ts';
import { type Repetition, repetitionOf } from './period.ts';
import { trendOf } from './trend.ts';

/** A rate, with the time over which it was measured. */
interface Rate {
  readonly rate: number;
  readonly seconds: number;
}

interface Prediction extends Rate {
  /** `irregular` traffic is predicted by its mean, and `steady` traffic by its latest rate. */
  readonly pattern: 'steady' | 'irregular' | 'cycle';
  readonly cycle?: Cycle;
  /** An earlier mean rate that the prediction does not use, but that may return. */
  readonly usualRate?: number;
}

export interface Arrivals extends Prediction {
  readonly latestRate: number;
  /** Per second, by how much the same method mispredicts the last parts of the history. Null if that is too short. */
  readonly error: number | null;
}

/** The curve of a live cluster has one point in this share of the point's age. */
export const RESOLUTION = 1 / 64;
/** A mean covers this many times the length of the forecast, and at least six hours. */
const MEAN = { horizons: 10, secondsMin: 6 * 3600 } as const;
/** A burst and the pause after it are two swings. */
const SWINGS = { recurring: 6, suspect: 4 } as const;
const SWING_SHARE_MIN = 1 / 5;
/** Closer rates count as equal. */
const RATIO_MIN = 1.1;
const UNPRECEDENTED_RATIO = 1.3;
const BACKTESTS = 3;
const BACKTEST_READINGS_MIN = 12;

/**
 * @param sampleSeconds The time over which the latest rate is measured. Null for as long as it has held.
 * @param horizonSeconds About how far ahead the prediction matters.
 */
export function arrivalsOf(curve: Curve, sampleSeconds: number | null, horizonSeconds: number): Arrivals {
  const latestOf = (known: Curve): Rate & { readonly error: number | null } =>
    sampleSeconds === null
      ? trendOf(known)
      : { rate: increaseOf(known, sampleSeconds) / sampleSeconds, seconds: sampleSeconds, error: null };
  const latest = latestOf(curve);
  const prediction = predicted(curve, latest, repetitionOf(curve), horizonSeconds);
  const { cycle, pattern } = prediction;
  const withError = (error: number | null): Arrivals => ({
    ...prediction,
    latestRate: Math.max(0, latest.rate),
    error,
  });
  if (cycle !== undefined) return withError(cycleError(curve, cycle, prediction.rate));
  const seconds = Math.min(horizonSeconds, spanOf(curve) / 2 / BACKTESTS);
  if (curve.length < BACKTEST_READINGS_MIN || seconds <= 0) return withError(latest.error);
  const errors = listOf(BACKTESTS, (at) => {
    const known = before(curve, (at + 1) * seconds);
    const { rate } = predicted(known, latestOf(known), null, horizonSeconds);
    return Math.abs(rate - increaseOf(curve, seconds, -at * seconds) / seconds);
  });
  // The start and the end of a single surge spoil two of the tests.
  return withError(Math.min(median(errors), pattern === 'steady' ? BACKTESTS * Math.min(...errors) : Infinity));
}

/** Predicts each of the last periods from the one before it, and the last hour of a day from the cycle. */
function cycleError(curve: Curve, cycle: Cycle, rate: number): number | null {
  const period = cycle.seconds;
  const seconds = Math.min(period, spanOf(curve) - period);
  if (seconds < period / 8) return null;
  const errors = listOf(Math.max(1, Math.min(BACKTESTS, Math.floor(spanOf(curve) / period) - 1)), (at) =>
    Math.abs(increaseOf(curve, seconds, -at * period) - increaseOf(curve, seconds, -(at + 1) * period)),
  );
  const ofHour = period === DAY_SECONDS ? Math.abs(increaseOf(curve, 3600) + rate * trafficUntil(cycle, -3600)) : 0;
  return Math.max(median(errors) / seconds, ofHour / 3600);
}

export function scaledBy(arrivals: Arrivals, factor: number): Arrivals {
  const { rate, latestRate, usualRate, error } = arrivals;
  const scaled = { rate: rate * factor, latestRate: latestRate * factor, usualRate: usualRate && usualRate * factor };
  return { ...arrivals, ...scaled, error: error && error * factor };
}

/** The sum of the errors that are known. */
export function errorOf(parts: readonly { readonly error: number | null }[]): number | null {
  return parts.every(({ error }) => error === null) ? null : sum(parts, ({ error }) => error ?? 0);
}

const differ = (a: number, b: number): boolean => Math.max(a, b) > RATIO_MIN * Math.min(a, b);

function predicted(curve: Curve, latest: Rate, repetition: Repetition | null, horizonSeconds: number): Prediction {
  const steady = (usualRate = latest.rate): Prediction => ({
    pattern: 'steady',
    rate: Math.max(0, latest.rate),
    seconds: latest.seconds,
    ...(differ(usualRate, latest.rate) && { usualRate }),
  });
  if (repetition !== null) {
    const { rate, cycle } = repetition;
    const level = levelOf(curve, repetition);
    if (level !== 1) return { ...repetition, pattern: 'cycle', rate: rate * level, usualRate: rate };
    // The time before a change must have a whole period.
    const longest = Math.min(2 * cycle.seconds, (spanOf(curve) - cycle.seconds) / 2);
    return hasChanged(curve, latest, 2 * cycle.seconds, longest) ? steady(rate) : { ...repetition, pattern: 'cycle' };
  }
  const longest = Math.min(spanOf(curve), Math.max(MEAN.secondsMin, MEAN.horizons * horizonSeconds));
  const windows = geometric(longest, 1.5 * latest.seconds, 0.8).map((seconds) => ({
    seconds,
    rate: Math.max(0, increaseOf(curve, seconds) / seconds),
    swings: swingsIn(curve, seconds),
  }));
  const mean = windows.find(({ swings }) => swings >= SWINGS.recurring);
  if (mean === undefined || !differ(mean.rate, latest.rate))
    return steady(windows.find(({ swings }) => swings >= SWINGS.suspect)?.rate);
  if (hasChanged(curve, latest, mean.seconds, mean.seconds / 2)) return steady(mean.rate);
  return { pattern: 'irregular', rate: mean.rate, seconds: mean.seconds };
}

/** Today's traffic relative to a usual day, if each of the last six half hours shows about the same difference. */
function levelOf(curve: Curve, { cycle, rate }: Repetition): number {
  if (cycle.seconds !== DAY_SECONDS) return 1;
  const half = 1800;
  const ratios = listOf(6, (at) => {
    const usual = rate * (trafficUntil(cycle, -at * half) - trafficUntil(cycle, -(at + 1) * half));
    return increaseOf(curve, half, -at * half) / usual;
  });
  const [least, most] = [Math.min(...ratios), Math.max(...ratios)];
  const isShifted = least > RATIO_MIN || most < 1 / RATIO_MIN;
  return isShifted && most < UNPRECEDENTED_RATIO * least ? median(ratios) : 1;
}

/** How often the arrivals ran far ahead of their mean, or far behind it. */
function swingsIn(curve: Curve, seconds: number): number {
  const rate = increaseOf(curve, seconds) / seconds;
  const leads = curve
    .filter(([time]) => time >= -seconds)
    .map(([time, count]) => count - curve.at(-1)![1] - rate * time);
  const far = Math.max(1, SWING_SHARE_MIN * (largest(leads, (lead) => lead) + largest(leads, (lead) => -lead)));
  let [swings, direction, low, high] = [0, 0, 0, 0];
  for (const lead of leads) {
    [low, high] = [Math.min(low, lead), Math.max(high, lead)];
    const turn = direction <= 0 && lead - low > far ? 1 : direction >= 0 && high - lead > far ? -1 : 0;
    if (turn !== 0) [swings, direction, low, high] = [swings + 1, turn, lead, lead];
  }
  return swings;
}

/** Whether the latest rate has lasted much longer than anything as high, or as low, in the `seconds` before it. */
function hasChanged(curve: Curve, latest: Rate, seconds: number, longest: number): boolean {
  const earlier = (width: number, skipped: number): number[] => {
    const length = Math.min(seconds, spanOf(curve) - skipped) - width;
    const ends = curve.filter(([time]) => time <= -skipped && time >= -skipped - length);
    return ends.map(([end]) => increaseOf(curve, width, end));
  };
  return geometric(latest.seconds, longest, 1.25).some((width) => {
    const count = increaseOf(curve, width);
    // The rate must still be that high or low.
    const [least, most] = [Math.min(count, latest.rate * width), Math.max(count, latest.rate * width)];
    const [highs, lows] = [earlier(Math.max(width, seconds * RESOLUTION), width), earlier(width / 2, width)];
    const hasLasted = increaseOf(curve, width / 2, -width / 2) > count / 4;
    return (
      (hasLasted && highs.length > 0 && highs.every((each) => least > UNPRECEDENTED_RATIO * each)) ||
      (lows.length > 0 && lows.every((each) => most * UNPRECEDENTED_RATIO < 2 * each))
    );
  });
}
