/**
 * The six constraints on the number of brokers.
 *
 * Invariant: a constraint that holds also holds with more brokers or less load. The searches depend on this.
 */
import { type Demand, demandOf, demandOn, type Spread } from './demand.ts';
import type { Hardware, Question } from './question.ts';
import { replicasForWrites } from './write-stop.ts';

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
  /** Infinite if the constraint does not apply. */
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

/** A burstable type has more only until its CPU credits run out. */
export function sustainedCores({ cores, cpuBaseline = 1 }: Hardware): number {
  return cores * cpuBaseline;
}

export function usableLink({ hardware, linkEfficiency }: Question): number {
  return hardware.networkBytesPerSecond * linkEfficiency;
}

export function failedOf({ tolerate, zones }: Question, brokers: number): number {
  return tolerate === 'zone' ? Math.ceil(brokers / zones) : tolerate;
}

/** Returns the brokers that are left after the tolerated failure. At least one is assumed to carry the load. */
export function survivorsOf(question: Question, brokers: number): number {
  return Math.max(1, brokers - failedOf(question, brokers));
}

export function spreadOf(question: Question, demand: Demand, brokers: number): Spread {
  return demandOn(question, demand, brokers, survivorsOf(question, brokers));
}

/** Returns the peak rate of reads that miss the page cache, if one group per topic lags by up to `lagSeconds`. */
export function diskReadsOf(question: Question, { peak }: Demand, survivors: number): number {
  if (question.hardware.rated !== undefined) return 0;
  const needed = peak.writes * question.lagSeconds;
  const available = cacheBytes(question.hardware) * survivors;
  return needed <= available ? 0 : peak.oneGroupReads * (1 - available / needed);
}

function brokersForAvailability(question: Question, { replicas, minInSyncReplicas }: Demand): number {
  return Math.max(replicas, replicasForWrites(question, minInSyncReplicas));
}

export function usageOf(name: ConstraintName, question: Question, given: Demand, brokers: number): Usage {
  const { hardware, targetUtilization: target } = question;
  const all = spreadOf(question, given, brokers);
  const { peak } = all;
  const survivors = survivorsOf(question, brokers);
  const usage = (demand: number, capacity: number, unit: Usage['unit'], limit: number): Usage => {
    const utilization = demand / capacity;
    return { name, demand, capacity, unit, utilization, limit, holds: utilization <= limit * (1 + 1e-12) };
  };
  if (hardware.rated !== undefined && name === 'cpu') return usage(0, Infinity, 'cores', target);
  // The rating already allows for the loss of a zone.
  if (hardware.rated !== undefined && name === 'network') {
    const inbound = usage(peak.ingress / brokers, hardware.rated.ingress, 'bytes/s', target);
    const outbound = usage(peak.reads / brokers, hardware.rated.egress, 'bytes/s', target);
    return outbound.utilization > inbound.utilization ? outbound : inbound;
  }
  // #excerpt brokers
  switch (name) {
    case 'disk-size':
      return usage((all.retainedBytes + all.expiredBytes) / brokers, hardware.diskBytes, 'bytes', question.diskFill);
    case 'disk-throughput': {
      const total = peak.writes + peak.compaction + diskReadsOf(question, all, survivors);
      return usage(total / survivors, hardware.diskBytesPerSecond, 'bytes/s', target);
    }
    case 'network':
      return usage(Math.max(peak.writes, peak.outbound) / survivors, usableLink(question), 'bytes/s', target);
    case 'cpu':
      return usage(peak.cores / survivors, sustainedCores(hardware), 'cores', target);
    case 'partitions':
      return usage(Math.ceil(all.partitionReplicas / brokers), hardware.partitionsMax, 'count', 1);
    case 'availability':
      return usage(brokersForAvailability(question, all), brokers, 'count', 1);
  }
  // #end
}

/** Throughput and CPU also need a broker that survives the failure. */
export function holds(name: ConstraintName, question: Question, demand: Demand, brokers: number): boolean {
  const needsSurvivor = name === 'disk-throughput' || name === 'network' || name === 'cpu';
  return usageOf(name, question, demand, brokers).holds && (!needsSurvivor || brokers > failedOf(question, brokers));
}

/** Returns a resource that the load exceeds. Availability does not depend on the load. */
export function firstFailing(
  question: Question,
  brokers: number,
  demand: Demand = demandOf(question),
): ConstraintName | undefined {
  return CONSTRAINT_NAMES.find((name) => name !== 'availability' && !usageOf(name, question, demand, brokers).holds);
}
