/**
 * The CPU time that brokers need at least to keep up within the latency goal. This sizes a cluster. The CPU time that
 * they use when they have more is in `../usage/`.
 */

import { P99_MS_DEFAULT } from '../../../engine/latency-goal.ts';
import { RECORDED_CONSTANTS } from '../../measurement/kafka/recorded.ts';
import type { CpuCosts as BatchCosts } from '../../model/constants.ts';
import type { Question, TopicLoad } from '../../model/question.ts';
import usageCosts from '../usage/costs.json' with { type: 'json' };
import costs from './costs.json' with { type: 'json' };
import { type Conditions, FETCH_BYTES, type LimitWork, limitWorkOf } from './work.ts';

/** CPU seconds per unit of work, fitted on Apache Kafka (see `fit.ts`). */
export const LIMIT_COSTS: LimitWork = costs;

/** The cores of the cluster that the costs were fitted and validated on. */
export const MEASURED_CORES = 1;

/** Spelled out, because it runs for every topic in every step of a search. */
export function coresOfWork(work: LimitWork): number {
  return (
    costs.produceRequests * work.produceRequests +
    costs.consumerFetches * work.consumerFetches +
    costs.partitionReads * work.partitionReads +
    costs.writtenBytes * work.writtenBytes +
    costs.consumedBytes * work.consumedBytes +
    costs.tlsRequests * work.tlsRequests +
    costs.tlsBytes * work.tlsBytes
  );
}

/** The leader decompresses and validates every record. That does not depend on how busy it is. */
export function validationCores(
  { compression, recordBytes }: Pick<TopicLoad, 'compression' | 'recordBytes'>,
  bytesPerSecond: number,
): number {
  return bytesPerSecond * (usageCosts.records / recordBytes + (compression === 'none' ? 0 : usageCosts[compression]));
}

/** The part of `TopicDemand` that CPU time depends on. */
interface Placed extends Pick<Conditions, 'diskRatio' | 'partitions' | 'consumers'> {
  readonly topic: TopicLoad;
  readonly isMajor: boolean;
}

/** Returns the cores of all brokers, before `cpuScaleOf`. */
export function limitCoresOf(each: Placed, question: Question, isPeak: boolean, brokers: number): number {
  const { topic, diskRatio, consumers } = each;
  const bytesPerSecond = topic.bytesPerSecond * (isPeak ? topic.peakFactor : 1);
  const partitions = topic.partitions ?? (each.isMajor ? Math.max(each.partitions, brokers) : each.partitions);
  const { tls, p99Ms = P99_MS_DEFAULT } = question;
  const leaders = Math.min(partitions, brokers);
  const work = limitWorkOf(topic, { bytesPerSecond, diskRatio, partitions, leaders, consumers, tls, p99Ms });
  return coresOfWork(work) + validationCores(topic, bytesPerSecond);
}

/** The workload of `--measure`: one GB per second in full batches of 64 KiB, with three replicas and one group. */
const REFERENCE = {
  ...{ bytesPerSecond: 1e9, recordBytes: 1000, replicas: 3, consumerGroups: 1, compression: 'none' as const },
  ...{ batchBytes: 65_536, diskRatio: 1, partitions: 6, leaders: 3, consumers: 1, p99Ms: P99_MS_DEFAULT },
} as const;

/** Returns the factor with which the model agrees with the user's measurement, or 1 without one. */
export function cpuScaleOf({ constants, tls }: Pick<Question, 'constants' | 'tls'>): number {
  if (constants.calibration !== undefined) return constants.calibration.scale;
  const total = ({ produce, replication, fetch }: BatchCosts): number =>
    produce.median + 2 * replication.median + fetch.median;
  const measured = total(tls ? constants.tls : constants.plaintext);
  if (measured === total(tls ? RECORDED_CONSTANTS.tls : RECORDED_CONSTANTS.plaintext)) return 1;
  const work = limitWorkOf(REFERENCE, { ...REFERENCE, tls });
  return measured / (coresOfWork(work) + validationCores(REFERENCE, REFERENCE.bytesPerSecond));
}

/** A consumer that is behind gets full responses. */
export function backlogSecondsPerByte(question: Question): number {
  const perFetch = costs.consumerFetches + costs.partitionReads + (question.tls ? costs.tlsRequests : 0);
  return (costs.consumedBytes + (question.tls ? costs.tlsBytes : 0) + perFetch / FETCH_BYTES) * cpuScaleOf(question);
}
