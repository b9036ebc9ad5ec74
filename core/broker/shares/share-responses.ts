import { ErrorCode } from '../../protocol/errors.ts';
import type { SessionPartition } from '../../shares/share-sessions.ts';
import type { BrokerServices } from '../services.ts';

/** Request validation and leader hints shared by ShareFetch and ShareAcknowledge. */
const MEMBER_ID_LENGTH_MAX = 36;

/** The protocol specifies -1 for an unknown leader. Apache Kafka sends 0, which some clients take for broker 0. */
export const NO_LEADER = { leaderId: -1, leaderEpoch: -1 } as const;

export function shareRequestProblem({
  groupId,
  memberId,
}: {
  readonly groupId: string | null;
  readonly memberId: string | null;
}): { readonly errorCode: number; readonly errorMessage: string | null } | null {
  if (groupId === null)
    return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: 'Invalid group id in the request.' };
  if (memberId === null || memberId === '' || memberId.length > MEMBER_ID_LENGTH_MAX) {
    return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: 'Invalid member id in the request.' };
  }
  return null;
}

export function leaderOf(broker: BrokerServices, { topicId, partition }: SessionPartition) {
  const found = broker.image.topicById(topicId)?.partitions[partition];
  return { leaderId: found?.leader ?? -1, leaderEpoch: found?.leaderEpoch ?? -1 };
}
