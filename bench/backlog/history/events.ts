/** Finds what happened during saved readings and bears on the forecast: a reset, a restart, or a change of speed. */

import { largest, maxBy, sum } from '@mqlab/core/support/lists.ts';
import { POLL_RECORDS, RARE_COMMIT_SECONDS } from '../live/stalls.ts';
import type { Point } from '../model/backlog.ts';
import type { Note } from '../situation.ts';
import { before, type Curve, listOf, spanOf } from './curve.ts';
import { committedAt, curveOf, type Track } from './tracks.ts';
import { type Trend, trendOf } from './trend.ts';

export interface Jump {
  /** The first reading after it. */
  readonly at: number;
  readonly records: number;
}

const JUMP_RATIO = 10;
const SLOWDOWN_RATIO = 2;
const FROZEN_READINGS = 4;
/** Events before these last readings are no news. */
export const RECENT_READINGS = 30;
/** A trend leaves out its first readings, so the one before it ends this much earlier. */
const TREND_MARGIN = 1.25;

/** A single step of `progress` that is far larger and faster than every other, and removes lag that was waiting. */
function jumpIn(
  times: Float64Array,
  progress: (at: number) => number,
  lagAt: (at: number) => number,
): Jump | undefined {
  if (times.length < 3) return undefined;
  const steps = listOf(times.length - 1, (from) => ({ at: from + 1, records: progress(from + 1) - progress(from) }));
  const step = maxBy(steps, ({ records }) => records);
  const rateOf = ({ at, records }: Jump): number => Math.abs(records) / (times[at]! - times[at - 1]!);
  const others = steps.filter((each) => each !== step);
  const usual = largest(others, ({ records }) => Math.abs(records));
  const removed = lagAt(step.at - 1) - lagAt(step.at);
  const isLarge = usual > 0 && removed > JUMP_RATIO * Math.max(POLL_RECORDS, usual);
  return isLarge && rateOf(step) > JUMP_RATIO * largest(others, rateOf) ? step : undefined;
}

/** The committed offsets of one member moved as they do in a reset. */
export function jumpOf(times: Float64Array, own: readonly Track[]): Jump | undefined {
  const committed = (at: number): number => sum(own, (track) => committedAt(track, at));
  return jumpIn(times, committed, (at) => sum(own, ({ lags }) => lags[at]!));
}

/** The latest trend and the one before it. Null if there was no change. */
function changeOf(curve: Curve): { readonly latest: Trend; readonly earlier: Trend } | null {
  const latest = trendOf(curve);
  const seconds = TREND_MARGIN * latest.seconds;
  return seconds < spanOf(curve) ? { latest, earlier: trendOf(before(curve, seconds)) } : null;
}

export function eventsOfOffsets(times: Float64Array, tracks: readonly Track[], jumps: readonly Jump[]): Note[] {
  const first = Math.max(1, times.length - RECENT_READINGS);
  const notes: Note[] = [];
  const skipped = sum(jumps, ({ at, records }) => (at >= first ? records : 0));
  if (skipped > 0) notes.push({ kind: 'offsets-jumped', value: skipped });
  const recent = listOf(times.length - first, (at) => first + at);
  const rewound = largest(recent, (at) =>
    sum(tracks, (each) => Math.max(0, committedAt(each, at - 1) - committedAt(each, at))),
  );
  if (rewound > POLL_RECORDS * tracks.length) notes.push({ kind: 'offsets-rewound', value: rewound });
  if (tracks.some(({ isReassigned }) => isReassigned)) notes.push({ kind: 'members-changed' });
  if (notes.length > 0) return notes;

  // Members that have caught up also process less, so only partitions whose lag grows count.
  const losing = tracks.filter(({ lags }) => lags.at(-1)! > Math.max(POLL_RECORDS, lags.at(-2)!));
  if (2 * losing.length <= tracks.length) return [];
  const lags = curveOf(times, losing, 'lags');
  const change = changeOf(curveOf(times, losing, 'ends').map(([time, end], at): Point => [time, end - lags[at]![1]]));
  const ratio = change === null ? 1 : change.earlier.rate / change.latest.rate;
  const isMoving = losing.some((each) => committedAt(each, times.length - 1) > committedAt(each, times.length - 2));
  return isMoving && ratio > SLOWDOWN_RATIO && ratio < Infinity ? [{ kind: 'slowed-down', value: ratio }] : [];
}

export function eventsOfLags(times: Float64Array, lags: Curve): Note[] {
  const lagAt = (at: number): number => lags[at]![1];
  const jump = jumpIn(times, (at) => -lagAt(at), lagAt);
  if (jump !== undefined && jump.at >= times.length - RECENT_READINGS)
    return [{ kind: 'lag-dropped', value: jump.records }];
  // A rounded lag also repeats, but then it did so earlier too.
  const since = lags.findLastIndex(([, lag]) => lag !== lags.at(-1)![1]) + 1;
  const wasDraining =
    since >= FROZEN_READINGS && listOf(FROZEN_READINGS, (ago) => since - ago).every((at) => lagAt(at) < lagAt(at - 1));
  const seconds = -lags[since]![0];
  if (
    wasDraining &&
    lagAt(since) > Math.max(POLL_RECORDS, lagAt(since - 2) - lagAt(since - 1)) &&
    lags.length - since >= FROZEN_READINGS &&
    seconds >= RARE_COMMIT_SECONDS
  )
    return [{ kind: 'lag-frozen', value: seconds }];
  const change = changeOf(lags);
  if (change === null) return [];
  const { latest, earlier } = change;
  const wasFalling = -earlier.rate * earlier.seconds > Math.max(POLL_RECORDS, JUMP_RATIO * earlier.noise);
  const hasTurned = wasFalling && latest.rate > 0 && latest.seconds <= earlier.seconds;
  return hasTurned ? [{ kind: 'lag-turned', value: lags.at(-1)![1] / -earlier.rate }] : [];
}
