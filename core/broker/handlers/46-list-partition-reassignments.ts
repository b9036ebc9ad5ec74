import type { PartitionImage } from '../../controller/partition-image.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { ListPartitionReassignments } from '../../protocol/messages/46-list-partition-reassignments.ts';
import { forwardedHandlerOf } from '../dispatch/handler.ts';

/**
 * ListPartitionReassignments 0: lists ongoing reassignments of the given partitions, or of all for null. Unknown
 * partitions are omitted.
 */
export const listPartitionReassignmentsHandler = forwardedHandlerOf(ListPartitionReassignments, (node, request) => {
  const asked = request.topics?.map(({ name, partitionIndexes }) => ({
    name,
    partitions: partitionIndexes.flatMap((index) => node.image.topics.get(name)?.partitions[index] ?? []),
  }));
  const topics = (asked ?? [...node.image.topics.values()]).map(({ name, partitions }) => ({
    name,
    partitions: partitions.filter(isMoving).map((each) => ({
      partitionIndex: each.partition,
      replicas: each.replicas,
      addingReplicas: each.addingReplicas,
      removingReplicas: each.removingReplicas,
    })),
  }));
  return { errorCode: ErrorCode.NONE, topics: topics.filter(({ partitions }) => partitions.length > 0) };
});

function isMoving({ addingReplicas, removingReplicas }: PartitionImage): boolean {
  return addingReplicas.length > 0 || removingReplicas.length > 0;
}
