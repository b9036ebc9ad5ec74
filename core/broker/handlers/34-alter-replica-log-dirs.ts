import type { ClusterImage } from '../../controller/image.ts';
import type { MoveRequest } from '../../log/log-moves.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { AlterReplicaLogDirs } from '../../protocol/messages/34-alter-replica-log-dirs.ts';
import { missingReplicaError } from '../dispatch/current-leader.ts';
import { handlerOf } from '../dispatch/handler.ts';

/**
 * AlterReplicaLogDirs 1–2: starts moving replicas to another log directory of this broker (KIP-113). DescribeLogDirs
 * shows the progress.
 */
export const alterReplicaLogDirsHandler = handlerOf(AlterReplicaLogDirs, (broker, request) => {
  const results = new Map<string, { partitionIndex: number; errorCode: number }[]>();
  for (const { path, topics } of request.dirs) {
    for (const { name, partitions } of topics) {
      const answers = results.get(name) ?? [];
      results.set(name, answers);
      for (const partitionIndex of partitions) {
        const outcome = broker.logManager.move(name, partitionIndex, path);
        const errorCode =
          outcome === 'unknownPartition' ? missing(broker.image, name, partitionIndex) : codeOf(outcome);
        answers.push({ partitionIndex, errorCode });
      }
    }
  }
  return { results: [...results].map(([topicName, partitions]) => ({ topicName, partitions })) };
});

/** The reassignment tool retries until the replica is on this broker. */
function missing(image: ClusterImage, topic: string, partition: number): number {
  const absence = missingReplicaError(image, topic, partition);
  return absence === ErrorCode.NOT_LEADER_OR_FOLLOWER ? ErrorCode.REPLICA_NOT_AVAILABLE : absence;
}

function codeOf(answer: Exclude<MoveRequest, 'unknownPartition'>): number {
  switch (answer) {
    case 'begun':
    case 'alreadyThere':
      return ErrorCode.NONE;
    case 'unknownDirectory':
      return ErrorCode.LOG_DIR_NOT_FOUND;
    case 'offline':
      return ErrorCode.KAFKA_STORAGE_ERROR;
    case 'cordoned':
      return ErrorCode.INVALID_REPLICA_ASSIGNMENT;
  }
}
