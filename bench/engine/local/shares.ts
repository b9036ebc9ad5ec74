/** Divides the producers and consumers of a load test among threads. */
import { sum } from '@mqlab/core/support/lists.ts';
import type { CreatedTopic, Settings } from '../generator.ts';

export interface ProducerShare {
  readonly topic: CreatedTopic;
  readonly recordsPerSecond: number;
}

export interface ConsumerShare {
  readonly topic: string;
  readonly group: string;
  readonly partitions: readonly number[];
  readonly settings: Settings | undefined;
}

/** The clients of one thread. */
export interface Share {
  readonly producers: readonly ProducerShare[];
  readonly consumers: readonly ConsumerShare[];
}

export function groupsOf({ topic, consumerGroups }: CreatedTopic): string[] {
  return Array.from({ length: consumerGroups }, (_, index) => `${topic}-group-${index}`);
}

/** A consumer copies no record, so it costs a thread less than a producer. */
const CONSUMER_WEIGHT = 0.5;

/** Gives the busiest remaining client to the thread with the least work. Threads without a client are left out. */
export function sharesOf(topics: readonly CreatedTopic[], threads: number): Share[] {
  const clients = topics.flatMap((each) => {
    const { topic, recordsPerSecond, producers, consumers } = each;
    const partitions = Array.from({ length: each.partitions }, (_, index) => index);
    const settings = each.settings?.consumer;
    const producer = { topic: each, recordsPerSecond: recordsPerSecond / producers };
    const consumerOf = (group: string, member: number) => ({
      client: { topic, group, partitions: partitions.filter((index) => index % consumers === member), settings },
      weight: (recordsPerSecond / consumers) * CONSUMER_WEIGHT,
    });
    return [
      ...Array.from({ length: recordsPerSecond > 0 ? producers : 0 }, () => ({
        client: producer,
        weight: producer.recordsPerSecond,
      })),
      ...groupsOf(each).flatMap((group) => Array.from({ length: consumers }, (_, i) => consumerOf(group, i))),
    ];
  });
  const shares = Array.from({ length: Math.min(threads, clients.length) }, () => ({
    producers: [] as ProducerShare[],
    consumers: [] as ConsumerShare[],
    weight: 0,
  }));
  for (const { client, weight } of clients.sort((a, b) => b.weight - a.weight)) {
    const share = shares.reduce((least, each) => (each.weight < least.weight ? each : least));
    share.weight += weight;
    if ('group' in client) share.consumers.push(client);
    else share.producers.push(client);
  }
  return shares.map(({ producers, consumers }) => ({ producers, consumers }));
}

const OUTSTANDING = { bytesMax: 128 * 2 ** 20, recordsMax: 200_000 } as const;

/** The most records of a thread that may wait for an acknowledgement. */
export function outstandingMaxOf({ producers }: Share): number {
  const bytesPerSecond = sum(producers, (each) => each.recordsPerSecond * each.topic.recordBytes);
  const meanBytes = bytesPerSecond / sum(producers, (each) => each.recordsPerSecond);
  return Math.ceil(Math.min(OUTSTANDING.recordsMax, OUTSTANDING.bytesMax / meanBytes));
}
