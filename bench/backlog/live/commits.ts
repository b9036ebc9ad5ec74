/**
 * Finds the commits of one member in the polls of a sample.
 *
 * A committed offset moves in steps, so a rate is measured from one commit to the next. A member may read its partitions
 * in turn, so only their sum shows its rate. Partitions are identified by their index in `Sample.places`.
 */

import { advanceOf } from '@mqlab/core/client/admin/lag.ts';
import { largest, sum } from '@mqlab/core/support/lists.ts';
import { hasMoved, isBehind, offsetsAt, type Sample } from './sample.ts';

/** The time between two commits. */
export interface Interval {
  readonly seconds: number;
  /** The processed records, by topic. */
  readonly records: ReadonlyMap<string, number>;
  /** Records were waiting throughout. Otherwise the interval shows only a lower bound of the member's speed. */
  readonly isBusy: boolean;
}

export interface Commits {
  readonly count: number;
  readonly intervals: readonly Interval[];
  /** In all commits, including the first. */
  readonly records: number;
  /** The time since the last commit, or since the start of the sample. */
  readonly silentSeconds: number;
  /** The longest time before a commit. */
  readonly gapSeconds: number;
  /** The time since the last busy interval, or since the start of the sample. */
  readonly idleSeconds: number;
  /** The partitions that had lag throughout, and moved in every part of the sample, not in turn. */
  readonly steady: readonly number[];
}

export const recordsIn = ({ records }: Interval): number => sum([...records.values()], (count) => count);

/** @param density The records per offset that the member has read from a partition. */
export function commitsOf(
  { polls, places }: Pick<Sample, 'polls' | 'places'>,
  own: readonly number[],
  density: (at: number) => number,
): Commits {
  const [first, last] = [polls[0]!, polls.at(-1)!];
  const intervals: Interval[] = [];
  const gaps: number[] = [];
  const steps = [first];
  const moves = new Map<number, number>();
  let [committedAt, busyAt, all] = [first.seconds, first.seconds, 0];
  let beforePrevious = first;
  for (const [number, poll] of polls.slice(1).entries()) {
    const before = polls[number]!;
    const moved = own.filter((at) => hasMoved(before, poll, at));
    if (moved.length === 0) continue;
    const records = new Map<string, number>();
    for (const at of moved) {
      const { topic } = places[at]!;
      moves.set(at, (moves.get(at) ?? 0) + 1);
      const advance = advanceOf(offsetsAt(before, at), offsetsAt(poll, at)) ?? Number.NaN;
      records.set(topic, (records.get(topic) ?? 0) + advance * density(at));
    }
    const now = (before.seconds + poll.seconds) / 2;
    // A partition that never moves again may be stuck, and then it gives the member no work.
    const isBusy = own.some((at) => hasMoved(before, last, at) && isBehind(beforePrevious, poll, at));
    const interval = { seconds: now - committedAt, records, isBusy };
    if (gaps.length > 0 && recordsIn(interval) >= 0) intervals.push(interval);
    if (interval.isBusy) busyAt = now;
    all += recordsIn(interval) || 0;
    gaps.push(interval.seconds);
    steps.push(poll);
    [committedAt, beforePrevious] = [now, before];
  }
  const parts = Math.max(
    2,
    Math.min(
      4,
      largest([...moves.values()], (count) => count),
    ),
  );
  const bounds = Array.from({ length: parts + 1 }, (_, part) => steps[Math.round((part * gaps.length) / parts)]!);
  return {
    count: gaps.length,
    intervals,
    records: all,
    silentSeconds: last.seconds - committedAt,
    gapSeconds: largest(gaps, (seconds) => seconds),
    idleSeconds: last.seconds - busyAt,
    steady: own.filter((at) =>
      bounds.slice(1).every((poll, n) => hasMoved(bounds[n]!, poll, at) && isBehind(bounds[n]!, poll, at)),
    ),
  };
}
