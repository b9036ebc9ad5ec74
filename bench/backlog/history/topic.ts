/** What saved readings show about one topic: its arrivals, and the age of its lag. */

import { sum } from '@mqlab/core/support/lists.ts';
import type { Point } from '../model/backlog.ts';
import { indexAfter, valueAt } from '../model/points.ts';
import { type Arrivals, arrivalsOf } from './arrivals.ts';
import { type Curve, fitOf, increaseOf, listOf, spanOf } from './curve.ts';
import { delayOf, keepsRising } from './delay.ts';
import { committedAt, curveOf, type Track } from './tracks.ts';

export interface Traffic {
  readonly arrivals: Arrivals;
  readonly delay: number | null;
  /** In the order of the tracks. */
  readonly partitions: readonly { readonly produceRate: number; readonly written: readonly Point[] }[];
}

const AGE_POINTS = 16;
const DELAY_READINGS = 60;
const HISTORY_AGES = 200;

/** Needs two readings. */
export function trafficOf(times: Float64Array, own: readonly Track[], horizonSeconds: number): Traffic {
  const arrivals = arrivalsOf(curveOf(times, own, 'ends'), null, horizonSeconds);
  const found = own.map((track) => {
    const ends = curveOf(times, [track], 'ends');
    const weight =
      arrivals.pattern === 'steady'
        ? fitOf(ends.slice(Math.max(0, indexAfter(ends, -arrivals.seconds + 1e-6) - 1))).slope
        : increaseOf(ends, arrivals.seconds);
    return { weight: Math.max(0, weight), ...agesOf(track, ends) };
  });
  const total = sum(found, ({ weight }) => weight);
  return {
    arrivals,
    delay: found.some(({ isRising }) => isRising) ? null : delayOf(found.map(({ ages }) => ages)),
    partitions: found.map(({ weight, written }) => ({
      produceRate: weight && (arrivals.rate * weight) / total,
      written,
    })),
  };
}

/** Before the first reading, records are assumed to have arrived at the mean rate of the readings. */
function agesOf(
  track: Track,
  ends: Curve,
): { readonly written: Point[]; readonly ages: Point[]; readonly isRising: boolean } {
  const last = ends.length - 1;
  const [lag, [start, firstEnd]] = [track.lags[last]!, ends[0]!];
  if (lag <= 1) return { written: [], ages: [], isRising: false };
  const rate = increaseOf(ends, spanOf(ends)) / spanOf(ends);
  const byOffset = ends.map(([time, offset]): Point => [offset, time]);
  const timeOf = (offset: number): number =>
    offset >= firstEnd ? valueAt(byOffset, offset) : start - (rate > 0 ? (firstEnd - offset) / rate : 0);
  // A delay must have held for twice its length, as far as the later half of the readings shows.
  const needed = Math.max(DELAY_READINGS, ends.length - indexAfter(ends, 2 * timeOf(committedAt(track, last))));
  const count = Math.min(needed, Math.max(3, ends.length >> 1), ends.length);
  const stride = Math.ceil(count / DELAY_READINGS);
  const recent = listOf(Math.floor(count / stride), (ago) => last - ago * stride);
  const ageAt = (at: number): number => ends[at]![0] - timeOf(committedAt(track, at));
  const spread = Math.min(ends.length, HISTORY_AGES);
  return {
    written: listOf(AGE_POINTS + 1, (at) => (lag * at) / AGE_POINTS).map((n) => [
      timeOf(committedAt(track, last) + n),
      n,
    ]),
    ages: recent.map((at) => [ends[at]![0], ageAt(at)]),
    isRising: keepsRising(listOf(spread, (at) => ageAt(Math.round((at * last) / (spread - 1))))),
  };
}
