/** The time to rebuild a broker and to drain a backlog. Both use all the bandwidth that the average load leaves. */

import { busiestShare, drainSeconds } from '../../common/drain-time.ts';
import { backlogSecondsPerByte } from '../cpu/limit/limit-model.ts';
import { cacheBytes, sustainedCores, usableLink } from './constraints.ts';
import { busyConsumersOf, type Demand, partitionsOf, type TopicDemand } from './demand.ts';
import type { Question } from './question.ts';

export interface Recovery {
  readonly bytes: number;
  /** Null if nothing is left to catch up with. */
  readonly seconds: number | null;
  readonly limitedBy: 'network' | 'disk-throughput' | 'cpu' | 'consumers';
}

type Bound = readonly [limitedBy: Recovery['limitedBy'], work: number, capacity: number, used: number];

/** A smaller share of the capacity is no spare: it is within the error of any input. */
const SPARE_MIN = 0.001;

function slowest(bytes: number, bounds: readonly Bound[]): Recovery {
  const [limitedBy, seconds] = bounds
    .map(
      ([name, work, capacity, used]) =>
        [name, used < capacity * (1 - SPARE_MIN) ? drainSeconds(work, capacity, used) : Infinity] as const,
    )
    .reduce((worst, each) => (each[1] > worst[1] ? each : worst));
  return { bytes, seconds: Number.isFinite(seconds) ? seconds : null, limitedBy };
}

/** An empty broker copies its replicas while writes continue. Null without replication, or with managed storage. */
export function rebuildOf(question: Question, demand: Demand, brokers: number): Recovery | null {
  if (demand.replicas === 1 || brokers === 1 || question.hardware.rated !== undefined) return null;
  const [network, disk] = [usableLink(question), question.hardware.diskBytesPerSecond];
  const bytes = (demand.retainedBytes + demand.expiredBytes) / brokers;
  const { writes, outbound, compaction } = demand.average;
  return slowest(bytes, [
    ['network', bytes, network, writes / brokers],
    ['network', bytes, (brokers - 1) * network, outbound],
    ['disk-throughput', bytes, disk, (writes + compaction) / brokers],
  ]);
}

/** The drain that the brokers allow, however fast the consumers are. Null without consumers. */
export function drainByBrokersOf(question: Question, demand: Demand, brokers: number): Recovery | null {
  const { hardware, outageSeconds } = question;
  const { reads, writes, outbound, compaction, cores } = demand.average;
  if (reads === 0) return null;
  const bytes = reads * outageSeconds;
  if (hardware.rated !== undefined) return slowest(bytes, [['network', bytes, brokers * hardware.rated.egress, reads]]);
  const bounds: Bound[] = [
    ['network', bytes, brokers * usableLink(question), outbound],
    ['cpu', bytes * backlogSecondsPerByte(question), brokers * sustainedCores(hardware), cores],
  ];
  if (writes * outageSeconds > brokers * cacheBytes(hardware))
    bounds.push(['disk-throughput', bytes, brokers * hardware.diskBytesPerSecond, writes + compaction + reads]);
  return slowest(bytes, bounds);
}

/** One consumer group of a topic while it drains a backlog. */
interface Group {
  readonly consumers: number;
  /** The payload rate of the topic at which its busiest consumer is fully busy. */
  readonly bytesPerSecond: number;
}

/**
 * With a processing time, a group has the fewest consumers that keep the busiest one within the target utilization at
 * peak. Without one, it has one per partition.
 */
export function groupOf(each: TopicDemand, question: Question, brokers: number): Group {
  const { consumerMsPerRecord, recordBytes } = each.topic;
  const partitions = partitionsOf(each, brokers);
  if (consumerMsPerRecord === null)
    return { consumers: partitions, bytesPerSecond: (partitions * question.partitionBytesPerSecond) / each.diskRatio };
  const partitionsEach = Math.floor(
    ((partitions * question.targetUtilization) / busyConsumersOf(each.topic)) * (1 + 1e-12),
  );
  const consumers = Math.max(1, Math.ceil(partitions / Math.max(1, partitionsEach)));
  const perConsumer = (recordBytes * 1000) / consumerMsPerRecord;
  return { consumers, bytesPerSecond: perConsumer / busiestShare(partitions, consumers) };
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
      return ['consumers', bytesPerSecond * question.outageSeconds, processed, bytesPerSecond];
    });
  const byConsumers = slowest(byBrokers.bytes, bounds);
  return byConsumers.seconds === null || byConsumers.seconds > byBrokers.seconds ? byConsumers : byBrokers;
}
