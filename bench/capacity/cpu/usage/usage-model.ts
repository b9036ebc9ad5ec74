/**
 * The CPU time that brokers use when they have enough: a cost per idle broker, per request and per byte, fitted on
 * Apache Kafka (see `fit.ts`). It is the upper end of the expected utilization, and does not size a cluster.
 */
import type { Question, TopicLoad } from '../../model/question.ts';
import { cpuScaleOf } from '../limit/limit-model.ts';
import costs from './costs.json' with { type: 'json' };
import { type CpuCosts, combinedShare, type Work, workOf } from './work.ts';

export const CPU_COSTS: CpuCosts = costs;

/** Spelled out, because it runs for every topic in every step of a search. */
function coresOf(work: Work): number {
  return (
    costs.produceRequests * work.produceRequests +
    costs.followerFetches * work.followerFetches +
    costs.consumerFetches * work.consumerFetches +
    costs.moreBatches * work.moreBatches +
    costs.records * work.records +
    costs.producedBytes * work.producedBytes +
    costs.replicatedBytes * work.replicatedBytes +
    costs.consumedBytes * work.consumedBytes +
    costs.tlsRequests * work.tlsRequests +
    costs.tlsBytes * work.tlsBytes +
    costs.gzip * work.gzip +
    costs.snappy * work.snappy +
    costs.lz4 * work.lz4 +
    costs.zstd * work.zstd
  );
}

/** @param brokers The brokers that are up. They matter only for a topic with keys. */
export function cpuOfTopic(
  { topic, diskRatio, partitions: needed }: Readonly<{ topic: TopicLoad; diskRatio: number; partitions: number }>,
  tls: boolean,
  isPeak: boolean,
  brokers: number,
): { readonly requests: number; readonly followerFetches: number; readonly cores: number } {
  const bytesPerSecond = topic.bytesPerSecond * (isPeak ? topic.peakFactor : 1);
  const partitions = topic.partitions ?? Math.max(needed, brokers);
  const work = workOf(topic, { bytesPerSecond, diskRatio, partitions, leaders: Math.min(partitions, brokers), tls });
  return { requests: work.produceRequests, followerFetches: work.followerFetches, cores: coresOf(work) };
}

/** The batches of a fetch that is not sent are still appended. */
function secondsSavedPerFetch(tls: boolean): number {
  return Math.max(0, costs.followerFetches + (tls ? 2 * costs.tlsRequests : 0) - costs.moreBatches);
}

export function coresSavedByCombining(question: Question, followerFetches: number, brokers: number): number {
  const share = combinedShare(followerFetches, brokers, costs.fetchSeconds);
  return followerFetches * share * secondsSavedPerFetch(question.tls) * cpuScaleOf(question);
}

/** The measurement of `--measure` has no idle part, so a slow machine does not raise it. */
export function idleCoresOf(question: Question): number {
  return costs.idleBrokers * Math.min(1, cpuScaleOf(question));
}
