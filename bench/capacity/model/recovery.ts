/** The time to rebuild a broker and to drain a backlog. Both use all the bandwidth that the average load leaves. */
import { cacheBytes, partitionsOf, usableLink } from './constraints.ts';
import type { Demand, TopicDemand } from './demand.ts';
import type { Question } from './question.ts';

export interface Recovery {
  readonly bytes: number;
  /** Null if nothing is left to catch up with. */
  readonly seconds: number | null;
  readonly limitedBy: 'network' | 'disk-throughput' | 'cpu' | 'consumers';
}

type Bound = readonly [limitedBy: Recovery['limitedBy'], bytes: number, spareBytesPerSecond: number];

function slowest(bytes: number, bounds: readonly Bound[]): Recovery {
  const [limitedBy, seconds] = bounds
    .map(([name, work, spare]) => [name, spare > 0 ? work / spare : Number.POSITIVE_INFINITY] as const)
    .reduce((worst, each) => (each[1] > worst[1] ? each : worst));
  return { bytes, seconds: Number.isFinite(seconds) ? seconds : null, limitedBy };
}

/** An empty broker copies its replicas from the others while writes continue. Null without replication. */
export function rebuildOf(question: Question, demand: Demand, brokers: number): Recovery | null {
  if (demand.replicas === 1 || brokers === 1) return null;
  const [network, disk] = [usableLink(question), question.hardware.diskBytesPerSecond];
  const bytes = (demand.retainedBytes + demand.expiredBytes) / brokers;
  const writes = demand.average.writes / brokers;
  return slowest(bytes, [
    ['network', bytes, network - writes],
    ['network', bytes, (brokers - 1) * network - demand.average.outbound],
    ['disk-throughput', bytes, disk - writes],
  ]);
}

/** The drain that the brokers allow, however fast the consumers are. Null without consumers. */
export function drainByBrokersOf(question: Question, demand: Demand, brokers: number): Recovery | null {
  const { hardware, outageSeconds, constants } = question;
  const { reads, writes, outbound, cores } = demand.average;
  if (reads === 0) return null;
  const bytes = reads * outageSeconds;
  const fetchCost = (question.tls ? constants.tls : constants.plaintext).fetch.median / 1e9;
  const bounds: Bound[] = [
    ['network', bytes, brokers * usableLink(question) - outbound],
    ['cpu', bytes, (brokers * hardware.cores - cores) / fetchCost],
  ];
  if (writes * outageSeconds > brokers * cacheBytes(hardware))
    bounds.push(['disk-throughput', bytes, brokers * hardware.diskBytesPerSecond - writes - reads]);
  return slowest(bytes, bounds);
}

/** One consumer group of a topic while it drains a backlog. */
export interface Group {
  readonly consumers: number;
  /** The payload that all its consumers process. */
  readonly bytesPerSecond: number;
}

/** With a processing time, a group has the consumers that the peak needs. Without one, it has one per partition. */
export function groupOf(each: TopicDemand, question: Question, brokers: number): Group {
  const { consumerMsPerRecord, recordBytes } = each.topic;
  const partitions = partitionsOf(each, brokers);
  if (consumerMsPerRecord === null)
    return { consumers: partitions, bytesPerSecond: (partitions * question.partitionBytesPerSecond) / each.diskRatio };
  const consumers = Math.min(each.consumers, partitions);
  return { consumers, bytesPerSecond: (consumers * recordBytes * 1000) / consumerMsPerRecord };
}

/**
 * All consumer groups stop for `outageSeconds`, then catch up while writes continue. Null without consumers.
 *
 * Without a processing time, a group reads each partition at `partitionBytesPerSecond`.
 */
export function drainOf(question: Question, demand: Demand, brokers: number): Recovery | null {
  const byBrokers = drainByBrokersOf(question, demand, brokers);
  if (byBrokers === null || byBrokers.seconds === null) return byBrokers;
  const bounds = demand.topics
    .filter(({ topic }) => topic.consumerGroups > 0)
    .map((each): Bound => {
      const { bytesPerSecond } = each.topic;
      const processed = groupOf(each, question, brokers).bytesPerSecond;
      return ['consumers', bytesPerSecond * question.outageSeconds, processed - bytesPerSecond];
    });
  const byConsumers = slowest(byBrokers.bytes, bounds);
  return byConsumers.seconds === null || byConsumers.seconds > byBrokers.seconds ? byConsumers : byBrokers;
}
