import { CLUSTER_METADATA_TOPIC } from '../../controller/topic-name.ts';
import { ErrorCode, errorOf } from '../../protocol/errors.ts';
import { DescribeQuorum } from '../../protocol/messages/55-describe-quorum.ts';
import { forwardedHandlerOf } from '../dispatch/handler.ts';

/**
 * DescribeQuorum 0–2: returns the leader's view of the voters and observers. Other controllers return
 * NOT_LEADER_OR_FOLLOWER. A request for anything but the metadata partition gets UNKNOWN_TOPIC_OR_PARTITION for all of
 * its partitions.
 */
export const describeQuorumHandler = forwardedHandlerOf(DescribeQuorum, (node, { topics }) => {
  const isMetadata =
    topics.length === 1 &&
    topics[0]!.topicName === CLUSTER_METADATA_TOPIC &&
    topics[0]!.partitions.length === 1 &&
    topics[0]!.partitions[0]!.partitionIndex === 0;
  if (!isMetadata) {
    const { message } = errorOf(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    return {
      errorCode: ErrorCode.NONE,
      errorMessage: '',
      topics: topics.map(({ topicName, partitions }) => ({
        topicName,
        partitions: partitions.map(({ partitionIndex }) => ({
          partitionIndex,
          errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
          errorMessage: message,
          leaderId: -1,
          leaderEpoch: -1,
          highWatermark: 0,
          currentVoters: [],
          observers: [],
        })),
      })),
      nodes: [],
    };
  }
  const { isLeader, leaderId, leaderEpoch, highWatermark, voters, observers } = node.quorum.describe();
  const errorCode = isLeader ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER;
  const replicaOf = ({ directoryId, ...each }: (typeof voters)[number]) => ({
    ...each,
    replicaDirectoryId: directoryId,
  });
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: '',
    topics: [
      {
        topicName: CLUSTER_METADATA_TOPIC,
        partitions: [
          {
            partitionIndex: 0,
            errorCode,
            errorMessage: isLeader ? '' : errorOf(errorCode).message,
            leaderId,
            leaderEpoch,
            highWatermark,
            currentVoters: voters.map(replicaOf),
            observers: observers.map(replicaOf),
          },
        ],
      },
    ],
    nodes: node.controllers().map(({ nodeId, ...listener }) => ({
      nodeId,
      listeners: node.quorum.voters.get(nodeId)?.listeners ?? [listener],
    })),
  };
});
