import type { ElectionType } from '../../controller/election.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { ElectLeaders } from '../../protocol/messages/43-elect-leaders.ts';
import { forwardedHandlerOf } from '../dispatch/handler.ts';

/**
 * ElectLeaders 0–2: runs a preferred election or, with type 1 (v1+), an unclean election. Null means all partitions,
 * and the response then omits those that needed no election.
 */
const TYPES: ReadonlyMap<number, ElectionType> = new Map([
  [0, 'preferred'],
  [1, 'unclean'],
]);

export const electLeadersHandler = forwardedHandlerOf(ElectLeaders, async (node, request, call) => {
  const { electionType, topicPartitions } = request;
  const type = TYPES.get(call.apiVersion === 0 ? 0 : electionType);
  if (type === undefined) {
    const outcome = { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: `Unknown election type ${electionType}` };
    return {
      errorCode: ErrorCode.INVALID_REQUEST,
      replicaElectionResults: (topicPartitions ?? []).map(({ topic, partitions }) => ({
        topic,
        partitionResult: partitions.map((partitionId) => ({ partitionId, ...outcome })),
      })),
    };
  }
  const elected = await node.controller.electLeaders(type, topicPartitions);
  return {
    errorCode: ErrorCode.NONE,
    replicaElectionResults: elected.map(({ topic, partitions }) => ({
      topic,
      partitionResult: partitions.map(({ partition, errorCode, errorMessage }) => ({
        partitionId: partition,
        errorCode,
        errorMessage,
      })),
    })),
  };
});
