import type { ClusterImage } from '../../controller/image.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { NO_LEADER } from '../../replica/leadership.ts';
import type { BrokerServices } from '../services.ts';

/**
 * Errors and leader hints for partitions that this broker does not lead.
 *
 * A broker without a replica returns NOT_LEADER_OR_FOLLOWER, so that the client refreshes its metadata;
 * UNKNOWN_TOPIC_OR_PARTITION would mean that the partition does not exist in the cluster.
 */
interface CurrentLeader {
  /** −1 if there is no leader. */
  readonly leaderId: number;
  readonly leaderEpoch: number;
}

/** The error for a partition of which this broker has no replica. */
export function missingReplicaError(image: ClusterImage, topic: string, partition: number): number {
  const exists = image.topics.get(topic)?.partitions[partition] !== undefined;
  return exists ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
}

/** Whether a response with this error names the current leader, in versions that can (KIP-951). */
export function namesCurrentLeader(errorCode: number): boolean {
  return errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER || errorCode === ErrorCode.FENCED_LEADER_EPOCH;
}

/** From this broker's replica if it has one, otherwise from the metadata. */
export function currentLeader(broker: BrokerServices, topic: string, partition: number): CurrentLeader {
  const known = broker.replicas.partition(topic, partition) ?? broker.image.topics.get(topic)?.partitions[partition];
  return { leaderId: known?.leader ?? NO_LEADER, leaderEpoch: known?.leaderEpoch ?? -1 };
}
