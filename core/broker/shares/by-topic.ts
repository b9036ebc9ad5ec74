import { groupBy } from '../../support/lists.ts';

/** The share coordinator's APIs group partitions by topic, whereas the coordinator handles them individually. */
interface Named {
  readonly topicId: string;
}

export function flattened<P extends object>(
  topics: readonly { readonly topicId: string; readonly partitions: readonly P[] }[],
): (P & Named)[] {
  return topics.flatMap(({ topicId, partitions }) => partitions.map((each) => ({ ...each, topicId })));
}

/** Groups results by topic, in order of first appearance. */
export function groupedByTopic<A extends Named>(answers: readonly A[]): { topicId: string; partitions: A[] }[] {
  const topics = groupBy(answers, ({ topicId }) => topicId);
  return [...topics].map(([topicId, partitions]) => ({ topicId, partitions }));
}

/** As in Kafka, a request with no group, no topics, or a topic without partitions gets an empty response. */
export function isVoid(request: {
  readonly groupId: string;
  readonly topics: readonly { readonly partitions: readonly unknown[] }[];
}): boolean {
  return request.groupId === '' || request.topics.some(({ partitions }) => partitions.length === 0);
}
