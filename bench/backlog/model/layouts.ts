/** Who processes which records, as the group is and with each remedy. */

import { largest, maxBy, sum } from '@mqlab/core/support/lists.ts';
import { mean } from '@mqlab/core/support/statistics.ts';
import type { Backlog, Partition, Topic } from './backlog.ts';
import { type Consumer, type Load, lagOf, produceRateOf } from './consumer.ts';
import { evenShareOf, orderedKeysOf } from './keys.ts';

export function loadOf(partition: Partition): Load {
  const { lag, produceRate, cycle, consumeRate } = partition;
  return { partition, lag, produceRate, cycle, consumeRate };
}

/** A partition that did not move is assumed to wait for its turn, and then to get an average share. */
function weightedLoads(own: readonly Partition[]): Load[] {
  const rates = own.flatMap(({ commitRate = 0 }) => (commitRate > 0 ? commitRate : []));
  const meanRate = mean(rates);
  return own.map((each) =>
    each.commitRate! > 0 ? { ...loadOf(each), weight: each.commitRate! / meanRate } : loadOf(each),
  );
}

export function currentLayout({ partitions }: Backlog): Consumer[] {
  return [...Map.groupBy(partitions, ({ member }) => member)].map(([member, own]) =>
    member === null ? own.map((each) => ({ ...loadOf(each), consumeRate: 0 })) : weightedLoads(own),
  );
}

/** The consumer that gets this partition when each gets a contiguous range, and the first ones get the remainder. */
export function rangeOwner(index: number, partitions: number, consumers: number): number {
  const [share, remainder] = [Math.floor(partitions / consumers), partitions % consumers];
  return index < remainder * (share + 1) ? Math.floor(index / (share + 1)) : Math.floor((index - remainder) / share);
}

const byTopic = ({ partitions }: Backlog): Partition[][] => [...Map.groupBy(partitions, ({ topic }) => topic).values()];

/** Further consumers get no partition. The range assignor gives every topic's first partition to the same one. */
export function consumersMax(backlog: Backlog): number {
  return backlog.assignor === 'range' ? largest(byTopic(backlog), ({ length }) => length) : backlog.partitions.length;
}

/** Whether the assignment follows from the number of members. That of a sticky assignor depends on their history. */
export const isPredictable = (assignor: string): boolean => assignor === 'range' || assignor === 'roundrobin';

/** An unpredictable assignor is assumed to put the partitions with the most work together. */
export function consumersLayout(backlog: Backlog, count: number): Consumer[] {
  const { partitions, assignor } = backlog;
  const consumers = Array.from({ length: Math.min(count, consumersMax(backlog)) }, (): Load[] => []);
  const lists = assignor === 'range' ? byTopic(backlog) : [[...partitions]];
  if (!isPredictable(assignor)) lists[0]!.sort((a, b) => b.lag / b.consumeRate - a.lag / a.consumeRate);
  for (const list of lists)
    for (const [at, partition] of list.entries())
      consumers[assignor === 'roundrobin' ? at % count : rangeOwner(at, list.length, count)]!.push(loadOf(partition));
  return consumers;
}

/**
 * A consumer fetches one partition at a time, and a full queue blocks it. So each partition moves as fast as its own
 * keys allow.
 *
 * @param busyOf The queues that a partition keeps busy.
 * @param pollRate The most records per second that one thread polls and hands over.
 */
export function queuesLayout(
  consumers: readonly Consumer[],
  busyOf: (partition: Partition) => number,
  pollRate: number,
): Consumer[] {
  return consumers.map((consumer) =>
    consumer.map((load) => {
      const rate = load.consumeRate * busyOf(load.partition!);
      return { ...load, consumeRate: Math.max(load.consumeRate, Math.min(rate, pollRate)) };
    }),
  );
}

/**
 * The keys of a partition reach only every n-th partition of a temporary topic, where n is the greatest common divisor of
 * the two counts. With ten times the partitions, the lag of one partition spreads over only ten.
 */
export function strideOf({ hashModulus }: Topic, count: number): number {
  let [a, b] = [hashModulus, count];
  while (b > 0) [a, b] = [b, a % b];
  return a;
}

/** One consumer for each partition of a temporary topic, in the order of the partitions. */
export function fanOutLayout({ partitions }: Backlog, count: number, isByKey: boolean): Consumer[] {
  const hasLag = lagOf(partitions) > 0;
  const targets = Array.from({ length: count }, () => ({ lag: 0, produceRate: 0, work: 0 }));
  const add = (
    first: number,
    stride: number,
    sources: readonly Partition[],
    shareOf: (each: Partition) => number,
  ): void => {
    const part = (of: (each: Partition) => number): number =>
      (sum(sources, (each) => of(each) * shareOf(each)) * stride) / count;
    const [lag, produceRate] = [part((each) => each.lag), part((each) => each.produceRate)];
    const work = part((each) => (hasLag ? each.lag : each.produceRate) / each.consumeRate);
    for (let at = first; at < count; at += stride) {
      targets[at]!.lag += lag;
      targets[at]!.produceRate += produceRate;
      targets[at]!.work += work;
    }
  };
  if (isByKey) {
    for (const [stride, own] of Map.groupBy(partitions, ({ topic }) => strideOf(topic, count)))
      for (const [first, sources] of Map.groupBy(own, ({ index }) => index % stride))
        add(first, stride, sources, (each) => evenShareOf(orderedKeysOf(each)));
    for (const each of partitions)
      for (const { hash, share } of orderedKeysOf(each)) add(hash % count, count, [each], () => share);
  } else add(0, 1, partitions, () => 1);
  const { cycle } = maxBy(partitions, ({ produceRate }) => produceRate);
  return targets.map(({ lag, produceRate, work }) => {
    const consumeRate = work > 0 ? (hasLag ? lag : produceRate) / work : partitions[0]!.consumeRate;
    return [{ partition: null, lag, produceRate, cycle, consumeRate }];
  });
}

/** The group continues at the log end offsets, and a second group of the same size replays what it skipped. */
export function skipLayout(consumers: readonly Consumer[]): Consumer[] {
  return [
    ...consumers.map((each) => each.map((load) => ({ ...load, produceRate: 0 }))),
    ...consumers
      .filter((each) => produceRateOf(each) > 0)
      .map((each) =>
        each.map((load) => ({
          ...load,
          partition: { ...load.partition!, lag: 0, written: [], logStart: undefined },
          lag: 0,
        })),
      ),
  ];
}
