import { ErrorCode } from '../../protocol/errors.ts';
import { ShareAcknowledge } from '../../protocol/messages/79-share-acknowledge.ts';
import { FINAL_EPOCH } from '../../shares/share-sessions.ts';
import { namesCurrentLeader } from '../dispatch/current-leader.ts';
import { featureHandlerOf } from '../dispatch/handler.ts';
import { acknowledge, endSession } from '../shares/acknowledgements.ts';
import { groupedByTopic } from '../shares/by-topic.ts';
import { leaderOf, NO_LEADER, shareRequestProblem } from '../shares/share-responses.ts';
import { nodeEndpoints } from './00-produce.ts';

/**
 * ShareAcknowledge 1–2: acknowledges acquired records (KIP-932). Responds once the state is persisted. Epoch −1 also
 * closes the share session. v2 adds lock renewal (KIP-1222).
 */
const RENEW_SINCE = 2;

export const shareAcknowledgeHandler = featureHandlerOf(
  'share.version',
  ShareAcknowledge,
  async (broker, request, call) => {
    const failed = { acquisitionLockTimeoutMs: 0, responses: [], nodeEndpoints: [] };
    const problem = shareRequestProblem(request);
    if (problem !== null) return { ...failed, ...problem };
    const groupId = request.groupId!;
    const memberId = request.memberId!;
    const errorCode = broker.shareSessions.acknowledge(groupId, memberId, request.shareSessionEpoch);
    if (errorCode !== ErrorCode.NONE) return { ...failed, errorCode };
    const { apiVersion } = call;
    const isRenewAck = apiVersion >= RENEW_SINCE && request.isRenewAck;
    const acks = await acknowledge(broker, { ...request, groupId, memberId, apiVersion, isRenewAck }, call.access);
    if (request.shareSessionEpoch === FINAL_EPOCH) endSession(broker, groupId, memberId);
    const leaders = new Set<number>();
    const answers = acks.map(({ topicId, partition, outcome }) => {
      const currentLeader = namesCurrentLeader(outcome.errorCode)
        ? leaderOf(broker, { topicId, partition })
        : NO_LEADER;
      if (namesCurrentLeader(outcome.errorCode)) leaders.add(currentLeader.leaderId);
      return { topicId, partitionIndex: partition, ...outcome, currentLeader };
    });
    return {
      errorCode: ErrorCode.NONE,
      acquisitionLockTimeoutMs: broker.groupConfig(groupId).shareRecordLockDurationMs,
      responses: groupedByTopic(answers),
      nodeEndpoints: nodeEndpoints(broker, call, leaders),
    };
  },
);
