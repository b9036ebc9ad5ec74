import { Metadata as MetadataApi } from '../../protocol/messages/03-metadata.ts';
import type { ResponseOf } from '../../protocol/schema.ts';
import type { TopicMetadata } from '../metadata.ts';
import type { AdminCalls, CallOptions } from './admin-calls.ts';
import type { ItemResult, ItemResults } from './parts.ts';

/** Topic metadata requests of the admin client. */
type MetadataResponse = ResponseOf<typeof MetadataApi>;

/** Makes one attempt at any broker. Null means all topics. */
export async function fetchMetadata(calls: AdminCalls, names: readonly string[] | null): Promise<MetadataResponse> {
  const topics = names?.map((name) => ({ name })) ?? null;
  const response = await calls.atAny(MetadataApi, { topics, allowAutoTopicCreation: false });
  calls.check(response.errorCode, 'metadata');
  calls.connections.updateBrokers(response.brokers);
  return response;
}

/** Results are keyed by topic name. */
export function describeTopicsEach(
  calls: AdminCalls,
  names: readonly string[],
  options: CallOptions,
): Promise<ItemResults<TopicMetadata>> {
  return calls.each<TopicMetadata>(names, options, async (left, settle) => {
    for (const [name, topic] of topicsIn(calls, await fetchMetadata(calls, left))) settle(name, topic);
  });
}

export function topicsIn(calls: AdminCalls, { topics }: MetadataResponse): ItemResults<TopicMetadata> {
  const described = topics.map((topic): [string, ItemResult<TopicMetadata>] => {
    const name = topic.name ?? '';
    return [name, calls.refusal(topic.errorCode, `topic ${name}`) ?? descriptionOf(topic)];
  });
  return new Map(described);
}

function descriptionOf(topic: MetadataResponse['topics'][number]): TopicMetadata {
  const partitions = topic.partitions
    .map((each) => ({
      index: each.partitionIndex,
      leader: each.leaderId,
      leaderEpoch: each.leaderEpoch,
      replicas: each.replicaNodes,
      isr: each.isrNodes,
      errorCode: each.errorCode,
    }))
    .sort((a, b) => a.index - b.index);
  return { name: topic.name ?? '', topicId: topic.topicId, isInternal: topic.isInternal, partitions };
}
