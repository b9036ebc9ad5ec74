/** Converts a plan into the topics of its load test. */

import { sum } from '@mqlab/core/support/lists.ts';
import type { TestTopic, TopicSettings } from '../../engine/generator.ts';
import { byScope } from '../../engine/settings.ts';
import { DEFAULT_BATCHING } from '../cpu/batching.ts';
import { type Demand, partitionsOf } from '../model/demand.ts';

/** A client has a connection to each broker, so this bounds the sockets and the memory of the test. */
const CLIENTS_MAX = 2000;

export interface TestWorkload {
  readonly topics: readonly TestTopic[];
  /** Sentences on how it differs from the plan. */
  readonly differences: readonly string[];
}

/** @param brokers The brokers of the plan, which decide its partition counts. */
export function workloadOf(demand: Demand, brokers: number, given: TopicSettings = byScope({})): TestWorkload {
  const planned = demand.topics.map((each): TestTopic => {
    const { topic, diskRatio } = each;
    const [partitions, minIsr] = [partitionsOf(each, brokers), topic.minInSyncReplicas];
    return {
      name: topic.name,
      partitions,
      replicas: Math.round(topic.replicas),
      recordsPerSecond: (topic.bytesPerSecond * topic.peakFactor) / topic.recordBytes,
      recordBytes: Math.max(1, Math.round(topic.recordBytes)),
      producers: topic.producers ?? DEFAULT_BATCHING.producers,
      batchBytes: Math.round(topic.batchBytes ?? DEFAULT_BATCHING.batchBytes),
      lingerMs: Math.round(topic.lingerMs ?? DEFAULT_BATCHING.lingerMs),
      isKeyed: topic.isKeyed ?? false,
      compression: topic.compression,
      diskRatio,
      consumerGroups: Math.round(topic.consumerGroups),
      consumers: Math.min(each.consumers, partitions),
      settings: { ...given, topic: minIsr === undefined ? {} : { 'min.insync.replicas': String(minIsr) } },
    };
  });
  const producers = sum(planned, (each) => each.producers);
  const consumers = sum(planned, (each) => each.consumers * each.consumerGroups);
  const fewer = (count: number, total: number): number =>
    Math.max(1, Math.floor(count * Math.min(1, CLIENTS_MAX / total)));
  const topics = planned.map((each) => ({
    ...each,
    producers: fewer(each.producers, producers),
    consumers: fewer(each.consumers, consumers),
  }));
  const [producing, consuming] = [sum(topics, (t) => t.producers), sum(topics, (t) => t.consumers * t.consumerGroups)];
  const has = (is: (topic: Demand['topics'][number]['topic']) => boolean): boolean =>
    demand.topics.some(({ topic }) => is(topic));
  const differences = [
    producing < producers && `${producing} producers send the load of ${producers}, in fewer and larger requests.`,
    consuming < consumers && `${consuming} consumers read in place of ${consumers}.`,
    has(({ consumerGroups }) => !Number.isInteger(consumerGroups)) && 'Consumer groups are rounded to whole numbers.',
    has(({ compactedBytes }) => compactedBytes !== undefined) && 'Compaction does not run.',
    has(({ localRetentionSeconds }) => localRetentionSeconds !== undefined) && 'Tiered storage is not used.',
  ];
  return { topics, differences: differences.filter((each) => each !== false) };
}
