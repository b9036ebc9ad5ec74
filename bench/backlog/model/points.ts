/** Looks up values on a curve that is given as points. */

import { firstPassing } from '@mqlab/core/support/lists.ts';
import type { Point } from './backlog.ts';

/** The index of the first point beyond x, or their number. The points are ordered by x. */
export function indexAfter(points: readonly Point[], x: number): number {
  return firstPassing(points, (point) => point[0] > x);
}

/** Interpolates between points that are ordered by x. Outside them, it returns the nearest y. */
export function valueAt(points: readonly Point[], x: number): number {
  const next = indexAfter(points, x);
  if (next === 0 || next === points.length) return points[Math.max(0, next - 1)]![1];
  const [[x0, y0], [x1, y1]] = [points[next - 1]!, points[next]!];
  return y0 + ((y1 - y0) * (x - x0)) / (x1 - x0);
}
