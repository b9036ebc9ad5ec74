/**
 * Finds the current rate of a curve, such as the fall of the lag since the consumers were repaired.
 *
 * The window grows into the past while one rate agrees with all shorter windows, each within its noise. This is known as
 * the intersection of confidence intervals.
 */
import { type Curve, fitOf, listOf, spanOf } from './curve.ts';

export interface Trend {
  readonly rate: number;
  /** For how long the rate has held. */
  readonly seconds: number;
  /** Per second, by how much the first two thirds of that time mispredict the last third. Null for two readings. */
  readonly error: number | null;
  /** How far single readings scatter. */
  readonly noise: number;
}

/** A smaller relative change is not a new rate. */
const TOLERANCE = 0.03;
/** Few readings do not show their noise, so the tolerance must cover it. */
const FEW = { readings: 8, tolerance: 0.07 } as const;
const NOISE_READINGS = 200;
const NOISE_QUANTILE = 0.9;
/** Noise hides the first readings beyond a change, so the window keeps only this share. */
const KEPT_SHARE = 0.85;

/** The curve needs two points. */
export function trendOf(curve: Curve): Trend {
  const noise = noiseOf(curve.slice(-NOISE_READINGS));
  const tolerance = curve.length < FEW.readings ? FEW.tolerance : TOLERANCE;
  const [now, latest] = curve.at(-1)!;
  let [low, high, intervals] = [-Infinity, Infinity, 0];
  for (; intervals < curve.length - 1; intervals++) {
    const [time, value] = curve.at(-2 - intervals)!;
    const rate = (latest - value) / (now - time);
    // The noise of a count adds up over its intervals.
    const margin = tolerance * Math.abs(rate) + (noise * Math.max(1, Math.sqrt(intervals) / 3)) / (now - time);
    [low, high] = [Math.max(low, rate - margin), Math.min(high, rate + margin)];
    if (low > high) break;
  }
  const window = low > high ? curve.slice(-1 - Math.ceil(KEPT_SHARE * intervals)) : curve;
  const error = backtest(window.length > 2 ? window : curve.slice(-3));
  return { rate: fitOf(window).slope, seconds: spanOf(window), error, noise };
}

function backtest(curve: Curve): number | null {
  if (curve.length < 3) return null;
  const cut = Math.floor((2 * (curve.length - 1)) / 3);
  return Math.abs(fitOf(curve.slice(0, cut + 1)).slope - fitOf(curve.slice(cut)).slope);
}

/** Compares each reading with its neighbors. The two largest differences may be a change of the rate. */
function noiseOf(curve: Curve): number {
  const bends = listOf(curve.length - 2, (at) => {
    const [[t0, y0], [t1, y1], [t2, y2]] = [curve[at]!, curve[at + 1]!, curve[at + 2]!];
    return 2 * Math.abs(y1 - y0 - ((y2 - y0) * (t1 - t0)) / (t2 - t0));
  }).sort((a, b) => a - b);
  return bends[Math.min(Math.floor(NOISE_QUANTILE * bends.length), bends.length - 3)] ?? 0;
}
