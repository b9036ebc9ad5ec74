/** Operations on lists that may be too long to spread into arguments. */
import type { Point } from './backlog.ts';

export { sum } from '../../measure/statistics.ts';

/** Zero for an empty list. */
export function largest<T>(items: readonly T[], of: (item: T) => number): number {
  return items.reduce((most, item) => Math.max(most, of(item)), 0);
}

/** The first item with the largest value. The list must not be empty. */
export function maxBy<T>(items: readonly T[], of: (item: T) => number): T {
  const values = items.map(of);
  return items[values.reduce((best, value, at) => (value > values[best]! ? at : best), 0)]!;
}

/** The index of the first point beyond x, or their number. The points are ordered by x. */
export function indexAfter(points: readonly Point[], x: number): number {
  let [low, high] = [0, points.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (points[middle]![0] > x) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** Interpolates between points that are ordered by x. Outside them, it returns the nearest y. */
export function valueAt(points: readonly Point[], x: number): number {
  const next = indexAfter(points, x);
  if (next === 0 || next === points.length) return points[Math.max(0, next - 1)]![1];
  const [[x0, y0], [x1, y1]] = [points[next - 1]!, points[next]!];
  return y0 + ((y1 - y0) * (x - x0)) / (x1 - x0);
}
