/** Where the replicas of a running cluster are, and the part of its topic's load that each partition has. */

import { sum } from '@mqlab/core/support/lists.ts';
import { cpuScaleOf, limitCoresOf } from '../../cpu/limit/limit-model.ts';
import { diskReadsOf, survivorsOf } from '../constraints.ts';
import { demandOf, isTiered, SEGMENT_SECONDS } from '../demand.ts';
import type { Question } from '../question.ts';

export interface Disk {
  /** The log directory, or null if the broker has one volume. */
  readonly path: string | null;
  /** The space that logs can use. */
  readonly bytes: number;
  /** Whether it accepts no new replicas. */
  readonly isCordoned?: boolean;
}

export interface Broker {
  readonly id: number;
  readonly rack: string | null;
  readonly disks: readonly Disk[];
}

export interface Replica {
  readonly broker: number;
  readonly directory: string | null;
  /** Whether its log directory has failed. */
  readonly isOffline?: boolean;
}

export interface PlacedPartition {
  readonly topic: string;
  readonly index: number;
  /** The preferred leader comes first. */
  readonly replicas: readonly Replica[];
  readonly leader: number;
  readonly isr: readonly number[];
  readonly logBytes: number;
  /** The bytes that were appended during the sample. */
  readonly sampledBytes: number;
  /** Infinite without a limit. */
  readonly retentionBytes: number;
}

export interface Placement {
  /** The brokers that are up. */
  readonly brokers: readonly Broker[];
  /** The other brokers that have replicas. */
  readonly down: readonly number[];
  readonly partitions: readonly PlacedPartition[];
  readonly isReassigning: boolean;
}

/** Rates are in log bytes per second, at peak. */
export interface PartitionLoad {
  readonly partition: PlacedPartition;
  /** The size of one replica once its retention is full. */
  readonly bytes: number;
  readonly ingress: number;
  readonly averageIngress: number;
  /** What the leader sends to consumers and tiered storage. */
  readonly reads: number;
  readonly diskReads: number;
  /** A topic's CPU time is divided among the brokers by the bytes that they receive and send. */
  readonly coresPerByte: number;
}

/** The default `batch.size`. A producer without keys sends this much to one partition before it picks another. */
const BATCH_BYTES = 16_384;
/** With fewer batches per partition, a sample says less about skew than the sizes of the logs do. */
const BATCHES_TRUSTED = 16;

function trafficShares(partitions: readonly PlacedPartition[]): number[] {
  const stored = sum(partitions, ({ logBytes }) => logBytes + BATCH_BYTES);
  const prior = partitions.length * BATCHES_TRUSTED * BATCH_BYTES;
  const total = prior + sum(partitions, ({ sampledBytes }) => sampledBytes);
  return partitions.map(
    ({ logBytes, sampledBytes }) => (sampledBytes + (prior * (logBytes + BATCH_BYTES)) / stored) / total,
  );
}

export function partitionLoads(question: Question, { brokers, down, partitions }: Placement): PartitionLoad[] {
  const demand = demandOf(question);
  const survivors = survivorsOf(question, brokers.length + down.length);
  const missRatio = diskReadsOf(question, demand, survivors) / demand.peak.oneGroupReads || 0;
  const byTopic = new Map(question.topics.map(({ name }) => [name, [] as PlacedPartition[]]));
  for (const each of partitions) byTopic.get(each.topic)?.push(each);
  return demand.topics.flatMap((each) => {
    const { name, bytesPerSecond, peakFactor, replicas, consumerGroups, logBytes = 0 } = each.topic;
    const { segmentBytes = question.segmentBytes } = each.topic;
    const own = byTopic.get(name)!;
    const scale = logBytes / sum(own, (partition) => partition.logBytes) || 1;
    const readers = consumerGroups + Number(isTiered(each.topic));
    const handled = bytesPerSecond * peakFactor * (2 * replicas - 1 + readers);
    const cores = limitCoresOf(each, question, true, survivors) * cpuScaleOf(question);
    return trafficShares(own).map((share, at): PartitionLoad => {
      const partition = own[at]!;
      const averageIngress = bytesPerSecond * share;
      const ingress = averageIngress * peakFactor;
      const stored = partition.logBytes * scale;
      const retained = Math.min(partition.retentionBytes, stored + (each.localBytes - logBytes) * share);
      return {
        partition,
        bytes: Math.max(stored, retained) + Math.min(segmentBytes, averageIngress * SEGMENT_SECONDS),
        ingress,
        averageIngress,
        reads: ingress * readers,
        diskReads: ingress * Math.min(1, consumerGroups) * missRatio,
        coresPerByte: handled > 0 ? cores / handled : 0,
      };
    });
  });
}

/** Returns the replicas in the order in which they would lead, starting with `leader`. */
export function ledBy({ replicas }: PlacedPartition, leader: number): Replica[] {
  return [...replicas.filter(({ broker }) => broker === leader), ...replicas.filter(({ broker }) => broker !== leader)];
}
