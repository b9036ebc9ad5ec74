/** A count over time, and the statistics that the estimators share. */

import { mean } from '@mqlab/core/support/statistics.ts';
import type { Point } from '../model/backlog.ts';
import { valueAt } from '../model/points.ts';

/** Ordered by time. Times are seconds from now, so the last is zero and the others are negative. */
export type Curve = readonly Point[];

export const spanOf = (curve: Curve): number => curve.at(-1)![0] - curve[0]![0];

/** The increase in the `seconds` before `end`. */
export const increaseOf = (curve: Curve, seconds: number, end = 0): number =>
  valueAt(curve, end) - valueAt(curve, end - seconds);

/** The curve as it was known this long ago. */
export function before(curve: Curve, seconds: number): Curve {
  const known = curve.filter(([time]) => time < -seconds).map(([time, value]): Point => [time + seconds, value]);
  return [...known, [0, valueAt(curve, -seconds)]];
}

/** Several times as fast as `Array.from`, which matters in the search for a period. */
export function listOf<T>(length: number, of: (at: number) => T): T[] {
  const list: T[] = [];
  for (let at = 0; at < length; at++) list.push(of(at));
  return list;
}

/** From `from` up to `to`, each larger by this factor. */
export const geometric = (from: number, to: number, factor: number): number[] =>
  listOf(Math.floor(Math.log(to / from) / Math.log(factor)) + 1, (at) => from * factor ** at);

interface Fit {
  readonly slope: number;
  readonly slopeError: number;
  /** The standard deviation of the points from the line. */
  readonly residual: number;
  /** Zero if either coordinate is constant. */
  readonly correlation: number;
}

/** The least-squares line. */
export function fitOf(points: readonly Point[]): Fit {
  const [meanX, meanY] = [mean(points.map(([x]) => x)), mean(points.map(([, y]) => y))];
  let [xx, xy, yy] = [0, 0, 0];
  for (const [x, y] of points) {
    xx += (x - meanX) ** 2;
    xy += (x - meanX) * (y - meanY);
    yy += (y - meanY) ** 2;
  }
  const residual = Math.sqrt(Math.max(0, yy - (xy * xy) / xx) / Math.max(1, points.length - 2));
  return { slope: xy / xx, slopeError: residual / Math.sqrt(xx), residual, correlation: xy / Math.sqrt(xx * yy) || 0 };
}
