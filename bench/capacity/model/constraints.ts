/**
 * The six constraints on the number of brokers.
 *
 * Invariant: a constraint that holds also holds with more brokers or less load. The searches depend on this.
 */
import { type Demand, sum, type TopicDemand } from './demand.ts';
import type { Hardware, Question } from './question.ts';

export const CONSTRAINT_NAMES = [
  'disk-size',
  'disk-throughput',
  'network',
  'cpu',
  'partitions',
  'availability',
] as const;
export type ConstraintName = (typeof CONSTRAINT_NAMES)[number];

/** The load on one broker. For `availability`, the brokers that are needed and those that exist. */
export interface Usage {
  readonly name: ConstraintName;
  readonly demand: number;
  readonly capacity: number;
  readonly unit: 'bytes' | 'bytes/s' | 'cores' | 'count';
  /** `demand / capacity`. */
  readonly utilization: number;
  /** The highest utilization that is allowed. */
  readonly limit: number;
  readonly holds: boolean;
}

/** The heap of a busy cluster in Apache Kafka's operations guide. */
export const HEAP_BYTES = 6 * 2 ** 30;

export function heapBytes({ memoryBytes }: Hardware): number {
  return Math.min(HEAP_BYTES, memoryBytes / 2);
}

export function cacheBytes(hardware: Hardware): number {
  return hardware.memoryBytes - heapBytes(hardware);
}

export function usableLink({ hardware, linkEfficiency }: Question): number {
  return hardware.networkBytesPerSecond * linkEfficiency;
}

export function minIsr(replicas: number): number {
  return Math.min(2, replicas);
}

export function failedOf({ tolerate, zones }: Question, brokers: number): number {
  return tolerate === 'zone' ? Math.ceil(brokers / zones) : tolerate;
}

/** Returns the brokers that are left after the tolerated failure. At least one is assumed to carry the load. */
export function survivorsOf(question: Question, brokers: number): number {
  return Math.max(1, brokers - failedOf(question, brokers));
}

/** Every broker leads the same number of partitions of a major topic. Small topics even each other out. */
export function partitionsOf(each: TopicDemand, brokers: number): number {
  const isRounded = each.isMajor && each.topic.partitions === undefined;
  return isRounded ? Math.ceil(each.partitions / brokers) * brokers : each.partitions;
}

/** Returns the peak rate of reads that miss the page cache, if one group per topic lags by up to `lagSeconds`. */
export function diskReadsOf(question: Question, { peak }: Demand, survivors: number): number {
  const needed = peak.writes * question.lagSeconds;
  const available = cacheBytes(question.hardware) * survivors;
  return needed <= available ? 0 : peak.oneGroupReads * (1 - available / needed);
}

function brokersForAvailability({ tolerate, zones }: Question, replicas: number): number {
  const isr = minIsr(replicas);
  return Math.max(replicas, tolerate === 'zone' ? Math.ceil((isr * zones) / (zones - 1)) : isr + tolerate);
}

export function usageOf(name: ConstraintName, question: Question, all: Demand, brokers: number): Usage {
  const { hardware, targetUtilization: target } = question;
  const { peak } = all;
  const survivors = survivorsOf(question, brokers);
  const usage = (demand: number, capacity: number, unit: Usage['unit'], limit: number): Usage => {
    const utilization = demand / capacity;
    return { name, demand, capacity, unit, utilization, limit, holds: utilization <= limit * (1 + 1e-12) };
  };
  // #excerpt brokers
  switch (name) {
    case 'disk-size':
      return usage((all.retainedBytes + all.expiredBytes) / brokers, hardware.diskBytes, 'bytes', question.diskFill);
    case 'disk-throughput': {
      const total = peak.writes + diskReadsOf(question, all, survivors);
      return usage(total / survivors, hardware.diskBytesPerSecond, 'bytes/s', target);
    }
    case 'network':
      return usage(Math.max(peak.writes, peak.outbound) / survivors, usableLink(question), 'bytes/s', target);
    case 'cpu':
      return usage(peak.cores / survivors, hardware.cores, 'cores', target);
    case 'partitions': {
      const replicas = sum(all.topics, (each) => partitionsOf(each, brokers) * each.topic.replicas);
      return usage(Math.ceil(replicas / brokers), hardware.partitionsMax, 'count', 1);
    }
    case 'availability':
      return usage(brokersForAvailability(question, all.replicas), brokers, 'count', 1);
  }
  // #end
}
