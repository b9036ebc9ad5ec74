/** The least and the most drain time that the errors of a measurement and of its history allow. */

import { largest } from '@mqlab/core/support/lists.ts';
import { DAY_SECONDS } from '@mqlab/core/support/units.ts';
import type { History } from './history/findings.ts';
import type { Partition } from './model/backlog.ts';
import { atSpeed, type Consumer, type Load, produceRateOf, secondsOf } from './model/consumer.ts';
import { valueAt } from './model/points.ts';
import type { Situation } from './situation.ts';

export type Range = readonly [least: number, most: number];

/** Of the largest lag. */
const IDLE_SHARE = 0.001;
const UNUSUAL_RATIO = 1.25;

/** A lag of zero does not show how little arrived. That matters if today's lag lasts into hours that used to have none. */
export function hidesCapacity({ saved, seconds }: History): boolean {
  if (saved === null || saved.hasOffsets || seconds < DAY_SECONDS) return false;
  const { lags } = saved;
  const idle = IDLE_SHARE * largest(lags, ([, lag]) => lag);
  const isUnusual = lags.at(-1)![1] > UNUSUAL_RATIO * valueAt(lags, -DAY_SECONDS);
  return isUnusual && lags.slice(1).some(([, lag]) => lag <= idle);
}

/** @param behind The members that have not caught up. */
export function rangeOf({ backlog, sampled, history, notes }: Situation, behind: readonly Consumer[]): Range {
  const topics = new Map(
    [...Map.groupBy(backlog.partitions, ({ topic }) => topic)].map(([topic, own]) => [
      topic,
      { rate: produceRateOf(own), partitions: own.length },
    ]),
  );
  const shareOf = ({ topic, produceRate }: Partition): number => {
    const { rate, partitions } = topics.get(topic)!;
    return rate > 0 ? produceRate / rate : 1 / partitions;
  };
  const mayBeQuiet = history !== undefined && hidesCapacity(history);
  const withTraffic = (load: Load, sign: number): Load => {
    const arrivals = history?.arrivals.get(load.partition!.topic.name);
    if (arrivals === undefined) return load;
    if (sign < 0 && mayBeQuiet && arrivals.pattern === 'cycle') return { ...load, produceRate: 0 };
    const { rate, error, usualRate = rate } = arrivals;
    const change = sign * Math.max(error ?? 0, sign * (usualRate - rate));
    return { ...load, produceRate: Math.max(0, load.produceRate + change * shareOf(load.partition!)) };
  };
  const secondsAt = (sign: number): number =>
    largest(behind, (consumer) => {
      const speed = Math.max(0, 1 - sign * sampled!.errors.get(consumer[0]!.partition!.member!)!);
      return secondsOf(
        atSpeed(
          consumer.map((load) => withTraffic(load, sign)),
          speed,
        ),
      );
    });
  const ifConcurrent = notes.find(({ kind }) => kind === 'concurrent')?.value ?? 0;
  return [secondsAt(-1), Math.max(secondsAt(1), ifConcurrent)];
}
