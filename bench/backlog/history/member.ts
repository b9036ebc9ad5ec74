/** The state of one member in saved readings: its speed, whether it keeps up, and its partitions that do not move. */

import { largest, sum } from '@mqlab/core/support/lists.ts';
import { mean, median } from '@mqlab/core/support/statistics.ts';
import { COMMIT_SECONDS, GAPS, POLL_INTERVAL_SECONDS, POLL_RECORDS, RARE_COMMIT_SECONDS } from '../live/stalls.ts';
import type { Point } from '../model/backlog.ts';
import type { Stall } from '../situation.ts';
import { type Curve, fitOf, spanOf } from './curve.ts';
import { type Jump, jumpOf } from './events.ts';
import { committedAt, curveOf, type Track } from './tracks.ts';
import { trendOf } from './trend.ts';

export interface Member {
  /** Records per second. For a member that keeps up, it is a lower bound. Zero if it is unknown. */
  readonly rate: number;
  /** Per second: the error of the backtest, and that of the unknown times of the commits. */
  readonly error: number | null;
  readonly commitError: number;
  /** For how long the rate has held. */
  readonly seconds: number;
  readonly keepsUp: boolean;
  /** The lag only varies around one value. */
  readonly isLevel?: boolean;
  readonly jump?: Jump;
  /** A partition without a cause may be waiting for its turn. */
  readonly still: ReadonlyMap<Track, { readonly seconds: number; readonly cause: Stall['cause'] | null }>;
}

export const UNKNOWN_MEMBER: Member = {
  rate: 0,
  error: null,
  commitError: 0,
  seconds: 0,
  keepsUp: false,
  still: new Map(),
};

/** Offsets that were calculated have rounding errors. */
const MOVE_MIN = 1e-3;
/** A client turns to its next partition after a fetch of 1 MiB, which rarely has more records. */
const TURN_RECORDS_MAX = 100_000;
export const IN_FLIGHT_MIN = 20;
const LEVEL_READINGS_MIN = 6;
/** The variation of a level lag, relative to its mean. */
const LEVEL_SHARE_MAX = 0.15;

/** Needs two readings. */
export function memberOfOffsets(times: Float64Array, own: readonly Track[]): Member {
  const silences = own.flatMap((track) => silenceOf(times, track) ?? []);
  const moving = own.filter((track) => !silences.some((each) => each.track === track));
  const { intervals, isBehind } = busyTime(times, own);
  const jump = jumpOf(times, own);
  const processed = processedIn(intervals, own, jump?.at);
  const isRestBehind = silences.length === 0 ? isBehind : busyTime(times, moving).isBehind;
  const causeOf = (seconds: number): Stall['cause'] | null => {
    if (!isRestBehind) return seconds >= POLL_INTERVAL_SECONDS ? 'stuck' : 'no-commit';
    const since = times.findIndex((time) => times.at(-1)! - time <= seconds);
    const turn = largest(moving, (each) => committedAt(each, times.length - 1) - committedAt(each, since));
    return seconds >= RARE_COMMIT_SECONDS && turn > TURN_RECORDS_MAX ? 'no-commit' : null;
  };
  const still = new Map(silences.map(({ track, seconds }) => [track, { seconds, cause: causeOf(seconds) }]));
  if (processed.length < 2) return { ...UNKNOWN_MEMBER, keepsUp: !isRestBehind, still, jump };
  const { rate, seconds, error } = trendOf(processed);
  const commitsWholePolls = processed.at(-1)![1] % POLL_RECORDS === 0;
  const commitError = Math.max(rate * COMMIT_SECONDS, commitsWholePolls ? POLL_RECORDS : 0) / 2 / seconds;
  return { rate: Math.max(0, rate), error, commitError, seconds, keepsUp: !isRestBehind, still, jump };
}

/** The time before a reading, back to the previous commit. */
interface Interval {
  readonly at: number;
  readonly seconds: number;
  readonly records: number;
}

const rateOf = ({ records, seconds }: Interval): number => records / seconds;

/** The intervals in which records were waiting. Only those show the speed. */
function busyTime(times: Float64Array, own: readonly Track[]): { intervals: Interval[]; isBehind: boolean } {
  const intervals: Interval[] = [];
  let [isBehind, silent, lastCommit] = [false, 0, 0];
  for (let at = 1; at < times.length; at++) {
    const seconds = times[at]! - times[at - 1]!;
    const records = sum(own, (track) => committedAt(track, at) - committedAt(track, at - 1));
    // A member that keeps up still shows the records since its last commit, and a transaction marker in each partition.
    const uncommittedSeconds = 2 * COMMIT_SECONDS + (silent > 0 ? seconds : 0);
    const allowance = own.length + (uncommittedSeconds * Math.max(0, records)) / (seconds + silent);
    const wasBehind = sum(own, ({ lags }) => lags[at - 1]!) > allowance;
    const lag = sum(own, ({ lags }) => lags[at]!);
    if (Math.abs(records) < MOVE_MIN) {
      silent = wasBehind ? silent + seconds : 0;
      isBehind ||= lag > Math.max(POLL_RECORDS, GAPS * lastCommit);
      continue;
    }
    isBehind = lag > allowance;
    // A commit covers the silence before it, unless that was an outage. An offset that moves back was reset.
    const wasDown = silent >= POLL_INTERVAL_SECONDS;
    if (isBehind && records > 0 && ((wasBehind && !wasDown) || at === times.length - 1))
      intervals.push({ at, seconds: seconds + (wasDown ? 0 : silent), records });
    [silent, lastCommit] = [0, records];
  }
  return { intervals, isBehind };
}

/** The processed records over the busy time, without a jump of the offsets or the pause of a rebalance. */
function processedIn(intervals: readonly Interval[], own: readonly Track[], jumpAt: number | undefined): Curve {
  const rebalancedAt = own.some(({ isReassigned }) => isReassigned) ? own[0]!.lags.length - 1 : null;
  const processed: Point[] = [[0, 0]];
  for (const [number, { at, seconds, records }] of intervals.entries()) {
    const arrived = { at, seconds, records: sum(own, ({ ends }) => ends[at]! - ends[at - 1]!) };
    const isPaused = at === rebalancedAt && records / seconds <= rateOf(intervals[number - 1] ?? arrived);
    const [time, count] = processed.at(-1)!;
    if (at !== jumpAt && !isPaused) processed.push([time + seconds, count + records]);
  }
  return processed;
}

/** Null unless records have waited, without a commit, for much longer than is usual in this partition. */
function silenceOf(times: Float64Array, track: Track): { readonly track: Track; readonly seconds: number } | null {
  const moves = times.filter(
    (_, at) => at > 0 && Math.abs(committedAt(track, at) - committedAt(track, at - 1)) >= MOVE_MIN,
  );
  const waitingSince = times[track.lags.findLastIndex((lag) => lag <= 1) + 1] ?? Infinity;
  const seconds = times.at(-1)! - Math.max(waitingSince, moves.at(-1) ?? -Infinity);
  const gaps = Array.from(moves.subarray(1), (time, at) => time - moves[at]!);
  const usual = gaps.length > 0 ? GAPS * Math.max(COMMIT_SECONDS, median(gaps)) : moves.length * RARE_COMMIT_SECONDS;
  return seconds > 0 && seconds >= Math.min(usual, POLL_INTERVAL_SECONDS) ? { track, seconds } : null;
}

/** For tracks whose offsets come from `withEnds`. All that they show is whether the lag is negligible. */
export function memberOfLags(times: Float64Array, own: readonly Track[], negligible: number): Member {
  const lags = curveOf(times, own, 'lags');
  const { seconds, noise, error } = trendOf(lags);
  const last = times.length - 1;
  const rate =
    sum(own, (each) => committedAt(each, last) - committedAt(each, last - 1)) / (times[last]! - times[last - 1]!);
  const later = lags.slice(last >> 1);
  const isLevel = lags.length >= LEVEL_READINGS_MIN && [lags, later].every((each) => hasLevel(each, noise));
  const least = isLevel ? later.reduce((low, [, lag]) => Math.min(low, lag), Infinity) : lags[last]![1];
  // Messages that the consumers hold are no backlog, unless they pile up.
  const isInFlight = own.every(
    (each) =>
      each.isDelivered &&
      each.lags[last]! <
        Math.max(
          IN_FLIGHT_MIN,
          largest(lags.slice(0, last), ([, lag]) => lag),
        ) &&
      each.lags[last]! <= POLL_RECORDS,
  );
  const keepsUp =
    isInFlight || least <= (isLevel ? Math.max(POLL_RECORDS * own.length, noise / 4) : negligible * own.length);
  return { ...UNKNOWN_MEMBER, rate: rate < MOVE_MIN ? 0 : rate, error, seconds, keepsUp, isLevel };
}

function hasLevel(lags: Curve, noise: number): boolean {
  const { slope, slopeError, residual } = fitOf(lags);
  const average = mean(lags.map(([, lag]) => lag));
  const change = Math.max(Math.abs(slope) * spanOf(lags), Math.abs(lags.at(-1)![1] - average));
  const hasTrend = Math.abs(slope) > Math.max(3 * slopeError, residual / spanOf(lags));
  return (
    !hasTrend && change <= 3 * residual && residual <= Math.max(noise, Math.min(LEVEL_SHARE_MAX * average, 3 * noise))
  );
}
