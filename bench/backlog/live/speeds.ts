/** Estimates how fast each member processes each topic, from the intervals in which it had records waiting. */

import { withoutSeek } from '@mqlab/core/client/admin/lag.ts';
import { sum } from '@mqlab/core/support/lists.ts';
import { type Commits, type Interval, recordsIn } from './commits.ts';

export interface Speed {
  /** Records of weight 1 per second. */
  readonly rate: number;
  /** Relative to the rate. */
  readonly error: number;
  readonly busySeconds: number;
  readonly hasFewCommits: boolean;
}

export interface Speeds {
  /** The time that a record of each topic takes, relative to the mean. A topic that was not read is missing. */
  readonly weights: ReadonlyMap<string, number>;
  /** Null for a member that was not busy between two commits. */
  readonly members: readonly (Speed | null)[];
  /** The mean rate of the busy members, or zero if there is none. */
  readonly typicalRate: number;
}

/** A commit's time is known only to within one poll, so a rate needs the time of several polls. */
const POLLS_MIN = 4;
const INTERVALS_MIN = 3;
const FIT_ROUNDS = 50;
/** An automatic commit may or may not include the latest poll, so one interval can be off by half. */
const SINGLE_INTERVAL_ERROR = 0.5;

const secondsIn = (intervals: readonly Interval[]): number => sum(intervals, ({ seconds }) => seconds);

/**
 * The least-squares slope of the records over time, which gives the middle intervals the most weight. A commit may be a
 * poll ahead of the work or behind it, so the first and the last commit alone are less exact.
 */
function fittedRate(intervals: readonly Interval[], rateOf: (interval: Interval) => number): number {
  const span = secondsIn(intervals);
  let [time, weights, weighted] = [0, 0, 0];
  for (const interval of intervals) {
    const middle = time + interval.seconds / 2;
    const weight = interval.seconds * middle * (span - middle);
    [time, weights, weighted] = [time + interval.seconds, weights + weight, weighted + weight * rateOf(interval)];
  }
  return weighted / weights;
}

/**
 * Fits a time per record to each topic. A commit may cover several topics, so each round divides its time among them by
 * the previous round's weights. One imaginary poll at the mean rate keeps a rarely seen topic near the mean.
 */
function weightsOf(intervals: readonly Interval[], pollSeconds: number): Map<string, number> {
  const meanRate = sum(intervals, recordsIn) / secondsIn(intervals);
  const weights = new Map(
    intervals.flatMap(({ records }) => [...records.keys()].map((topic): [string, number] => [topic, 1])),
  );
  for (let round = 0; round < FIT_ROUNDS && weights.size > 1; round++) {
    const totals = new Map(
      [...weights.keys()].map((topic) => [topic, { seconds: pollSeconds, records: pollSeconds * meanRate }]),
    );
    for (const { seconds, records } of intervals) {
      const work = sum([...records], ([topic, count]) => count * weights.get(topic)!);
      for (const [topic, count] of records) {
        totals.get(topic)!.seconds += count && (seconds * count * weights.get(topic)!) / work;
        totals.get(topic)!.records += count;
      }
    }
    for (const [topic, { seconds, records }] of totals) weights.set(topic, (meanRate * seconds) / records);
  }
  return weights;
}

export function speedsOf(members: readonly Commits[], pollSeconds: number): Speeds {
  const busy = members
    .map(({ intervals }) =>
      withoutSeek(
        intervals.filter(({ isBusy }) => isBusy),
        recordsIn,
      ),
    )
    .map((own) => (secondsIn(own) >= POLLS_MIN * pollSeconds && sum(own, recordsIn) > 0 ? own : []));
  const all = busy.flat();
  const weights = weightsOf(all, pollSeconds);
  const rateOf = (intervals: readonly Interval[]): number =>
    sum(intervals, ({ records }) => sum([...records], ([topic, count]) => count * (weights.get(topic) ?? 1))) /
    secondsIn(intervals);
  const speedOf = (own: readonly Interval[]): Speed => {
    const [rate, busySeconds, half] = [fittedRate(own, (each) => rateOf([each])), secondsIn(own), own.length >> 1];
    const hasFewCommits = own.length < INTERVALS_MIN;
    const drift = half === 0 ? 0 : Math.abs(rateOf(own.slice(0, half)) - rateOf(own.slice(half))) / 2 / rate;
    const error = Math.max(drift + pollSeconds / busySeconds, hasFewCommits ? SINGLE_INTERVAL_ERROR / own.length : 0);
    return { rate, error, busySeconds, hasFewCommits };
  };
  return {
    weights,
    members: busy.map((own) => (own.length === 0 ? null : speedOf(own))),
    typicalRate: all.length === 0 ? 0 : rateOf(all),
  };
}
