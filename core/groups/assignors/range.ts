import { AssignmentBuilder, type Assignor } from './assignor.ts';

/**
 * The `range` assignor splits each topic's partitions into one contiguous range per subscriber, which keeps
 * co-partitioned topics together. Members are ordered by instance id, then by member id. The first members get the
 * remainder.
 */
export const range: Assignor = (spec) => {
  const assignment = new AssignmentBuilder(spec);
  const inOrder = [...spec.members].sort((a, b) => {
    if ((a.instanceId === null) !== (b.instanceId === null)) return a.instanceId === null ? 1 : -1;
    return compare(a.instanceId ?? a.memberId, b.instanceId ?? b.memberId);
  });
  for (const [topicId, count] of spec.partitionCounts) {
    const subscribers = inOrder.filter((member) => member.topicIds.has(topicId));
    if (subscribers.length === 0) continue;
    const quota = Math.floor(count / subscribers.length);
    const larger = count % subscribers.length;
    let partition = 0;
    subscribers.forEach(({ memberId }, i) => {
      const end = partition + quota + (i < larger ? 1 : 0);
      for (; partition < end; partition++) assignment.add(memberId, topicId, partition);
    });
  }
  return assignment.build();
};

function compare(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
