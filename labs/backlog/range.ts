/** The least and the most drain time that the errors of a measurement and of its history allow. */
import type { Partition } from '@mqlab/bench/capacity/drain/backlog.ts';
import { atSpeed, type Consumer, type Load, produceRateOf, secondsOf } from '@mqlab/bench/capacity/drain/consumer.ts';
import { largest } from '@mqlab/bench/capacity/drain/lists.ts';
import type { Situation } from './situation.ts';

export type Range = readonly [least: number, most: number];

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
  const withTraffic = (load: Load, sign: number): Load => {
    const arrivals = history?.arrivals.get(load.partition!.topic.name);
    if (arrivals === undefined) return load;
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
