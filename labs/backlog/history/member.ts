/** The state of one member in saved readings: its speed, whether it keeps up, and its partitions that do not move. */
import type { Point } from '@mqlab/bench/capacity/drain/backlog.ts';
import { largest, sum } from '@mqlab/bench/capacity/drain/lists.ts';
import { COMMIT_SECONDS, GAPS, POLL_INTERVAL_SECONDS, POLL_RECORDS, RARE_COMMIT_SECONDS } from '../live/stalls.ts';
import type { Stall } from '../situation.ts';
import { medianOf } from './curve.ts';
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

/** Needs two readings. */
export function memberOfOffsets(times: Float64Array, own: readonly Track[]): Member {
  const silences = own.flatMap((track) => silenceOf(times, track) ?? []);
  const moving = own.filter((track) => !silences.some((each) => each.track === track));
  const { processed, isBehind } = busyTime(times, own);
  const isRestBehind = silences.length === 0 ? isBehind : busyTime(times, moving).isBehind;
  const causeOf = (seconds: number): Stall['cause'] | null =>
    isRestBehind ? null : seconds >= POLL_INTERVAL_SECONDS ? 'stuck' : 'no-commit';
  const still = new Map(silences.map(({ track, seconds }) => [track, { seconds, cause: causeOf(seconds) }]));
  if (processed.length < 2) return { ...UNKNOWN_MEMBER, keepsUp: !isRestBehind, still };
  const { rate, seconds, error } = trendOf(processed);
  const commitError = (rate * COMMIT_SECONDS) / 2 / seconds;
  return { rate: Math.max(0, rate), error, commitError, seconds, keepsUp: !isRestBehind, still };
}

/** The processed records over the time in which records were waiting. Only that time shows the speed. */
function busyTime(times: Float64Array, own: readonly Track[]): { processed: Point[]; isBehind: boolean } {
  const processed: Point[] = [[0, 0]];
  let [isBehind, silent] = [false, 0];
  for (let at = 1; at < times.length; at++) {
    const seconds = times[at]! - times[at - 1]!;
    const records = sum(own, (track) => committedAt(track, at) - committedAt(track, at - 1));
    // A member that keeps up still shows the records since its last commit, and a transaction marker in each partition.
    const allowance = own.length + (2 * COMMIT_SECONDS * Math.max(0, records)) / (seconds + silent);
    const wasBehind = sum(own, ({ lags }) => lags[at - 1]!) > allowance;
    const lag = sum(own, ({ lags }) => lags[at]!);
    if (Math.abs(records) < MOVE_MIN) {
      silent = wasBehind ? silent + seconds : 0;
      isBehind ||= lag > POLL_RECORDS && seconds > COMMIT_SECONDS;
      continue;
    }
    isBehind = lag > allowance;
    const [time, count] = processed.at(-1)!;
    // A commit covers the silence before it, unless that was an outage. An offset that moves back was reset.
    const isKnown = records > 0 && (silent < POLL_INTERVAL_SECONDS || at === times.length - 1);
    if (isBehind && isKnown && (wasBehind || at === times.length - 1))
      processed.push([time + seconds + (silent < POLL_INTERVAL_SECONDS ? silent : 0), count + records]);
    silent = 0;
  }
  return { processed, isBehind };
}

/** Null unless records have waited, without a commit, for much longer than is usual in this partition. */
function silenceOf(times: Float64Array, track: Track): { readonly track: Track; readonly seconds: number } | null {
  const moves = times.filter(
    (_, at) => at > 0 && Math.abs(committedAt(track, at) - committedAt(track, at - 1)) >= MOVE_MIN,
  );
  const waitingSince = times[track.lags.findLastIndex((lag) => lag <= 1) + 1] ?? Infinity;
  const seconds = times.at(-1)! - Math.max(waitingSince, moves.at(-1) ?? -Infinity);
  const gaps = Array.from(moves.subarray(1), (time, at) => time - moves[at]!);
  const usual = gaps.length > 0 ? GAPS * Math.max(COMMIT_SECONDS, medianOf(gaps)) : moves.length * RARE_COMMIT_SECONDS;
  return seconds > 0 && seconds >= Math.min(usual, POLL_INTERVAL_SECONDS) ? { track, seconds } : null;
}

/** For tracks whose offsets come from `withEnds`. All that they show is whether the lag is negligible. */
export function memberOfLags(times: Float64Array, own: readonly Track[], negligible: number): Member {
  const lags = curveOf(
    times,
    own.map((track) => track.lags),
  );
  const { rate: growth, seconds, noise, error } = trendOf(lags);
  const last = times.length - 1;
  const rate =
    sum(own, (each) => committedAt(each, last) - committedAt(each, last - 1)) / (times[last]! - times[last - 1]!);
  const isLevel = Math.abs(growth) * seconds <= noise;
  const recent = lags.filter(([time]) => time >= -seconds / 3);
  const returnsToZero = recent.some(([, lag]) => lag <= 0.1 * largest(recent.slice(-GAPS), ([, each]) => each));
  const keepsUp = lags[last]![1] <= (isLevel ? POLL_RECORDS : negligible) * own.length || (isLevel && returnsToZero);
  return { ...UNKNOWN_MEMBER, rate: rate < MOVE_MIN ? 0 : rate, error, seconds, keepsUp };
}
