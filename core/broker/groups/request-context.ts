import type { ClusterImage } from '../../controller/image.ts';
import type { TopicsView } from '../../groups/topic-partitions.ts';
import type { RequestCall } from '../requests/request-call.ts';
import type { GroupRequestContext, TopicLookup } from './group-requests.ts';

/** Collects the caller's details that group requests need. */
export function groupContext(call: RequestCall): GroupRequestContext {
  const { apiVersion, clientId, connection, access } = call;
  const maySee = access && ((topic: string) => access.may('DESCRIBE TOPIC', topic, false));
  return { apiVersion, clientId, clientHost: `/${connection.remote.host}`, maySee };
}

export function topicLookup(image: ClusterImage): TopicLookup {
  return {
    partitionCount: (topic) => image.topics.get(topic)?.partitions.length,
    nameOf: (topicId) => image.topicById(topicId)?.name,
    idOf: (topic) => image.topics.get(topic)?.topicId,
  };
}

/** The topics that consumer groups subscribe to. */
export function topicsView(image: ClusterImage): TopicsView {
  return {
    byName(name) {
      const topic = image.topics.get(name);
      return topic && { topicId: topic.topicId, partitionCount: topic.partitions.length };
    },
    nameOf: (topicId) => image.topicById(topicId)?.name,
    names: () => image.topics.keys(),
  };
}
