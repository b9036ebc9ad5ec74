import { ErrorCode } from '../../protocol/errors.ts';
import { OffsetForLeaderEpoch } from '../../protocol/messages/23-offset-for-leader-epoch.ts';
import { missingReplicaError } from '../dispatch/current-leader.ts';
import { handlerOf } from '../dispatch/handler.ts';

/**
 * OffsetForLeaderEpoch 2–4: returns the end offset of the largest epoch at or below the requested one. Clients use it
 * to detect truncation (KIP-320).
 */
export const offsetForLeaderEpochHandler = handlerOf(OffsetForLeaderEpoch, (broker, request) => ({
  topics: request.topics.map(({ topic, partitions }) => ({
    topic,
    partitions: partitions.map(({ partition: index, currentLeaderEpoch, leaderEpoch }) => {
      const partition = broker.replicas.partition(topic, index);
      const errorCode = partition?.check(currentLeaderEpoch) ?? missingReplicaError(broker.image, topic, index);
      if (partition === undefined || errorCode !== ErrorCode.NONE) {
        return { partition: index, errorCode, leaderEpoch: -1, endOffset: -1 };
      }
      const { log } = partition;
      if (leaderEpoch === partition.leaderEpoch) {
        return { partition: index, errorCode, leaderEpoch, endOffset: log.logEndOffset };
      }
      const { epoch, endOffset } = log.epochs.endOffsetFor(leaderEpoch, log.logEndOffset);
      return { partition: index, errorCode, leaderEpoch: epoch, endOffset };
    }),
  })),
}));
