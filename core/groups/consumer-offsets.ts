import { ErrorCode } from '../protocol/errors.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import type { TopicsView } from './topic-partitions.ts';

/** OffsetCommit below this version cannot name a member epoch. */
const MEMBER_EPOCH_SINCE = 9;
const NO_EPOCH = -1;

interface Committer {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  /** The member epoch, or −1 for a client that is not a member. */
  readonly generationId: number;
}

/**
 * Validates an offset commit, and returns NONE or an error. An older member epoch is accepted for partitions that the
 * member has owned since then, so that a commit does not fail when a heartbeat overtakes it (KIP-1251).
 */
export function validateConsumerCommit(
  group: ConsumerGroup,
  { memberId, generationId }: Committer,
  partitions: readonly { readonly topic: string; readonly partition: number }[],
  topics: TopicsView,
  apiVersion: number,
): number {
  if (generationId < 0 && group.members.size === 0) return ErrorCode.NONE;
  const member = group.members.get(memberId);
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  const isClassic = member.classic !== null;
  if (apiVersion < MEMBER_EPOCH_SINCE && !isClassic) return ErrorCode.UNSUPPORTED_VERSION;
  const stale = isClassic ? ErrorCode.ILLEGAL_GENERATION : ErrorCode.STALE_MEMBER_EPOCH;
  if (generationId === member.memberEpoch) return ErrorCode.NONE;
  if (generationId > member.memberEpoch) return stale;
  for (const { topic, partition } of partitions) {
    const topicId = topics.byName(topic)?.topicId ?? '';
    const since = member.assigned.get(topicId)?.get(partition) ?? member.pendingRevocation.get(topicId)?.get(partition);
    if (since === undefined || generationId < since) return stale;
  }
  return ErrorCode.NONE;
}

/**
 * Validates a transactional commit. A producer that sends no member id is accepted. Epoch errors become
 * ILLEGAL_GENERATION.
 */
export function validateConsumerTransactionalCommit(
  group: ConsumerGroup,
  committer: Committer,
  partitions: readonly { readonly topic: string; readonly partition: number }[],
  topics: TopicsView,
): number {
  const { memberId, groupInstanceId, generationId } = committer;
  if (generationId === NO_EPOCH && memberId === '' && groupInstanceId === null) return ErrorCode.NONE;
  const errorCode = validateConsumerCommit(group, committer, partitions, topics, MEMBER_EPOCH_SINCE);
  return errorCode === ErrorCode.STALE_MEMBER_EPOCH ? ErrorCode.ILLEGAL_GENERATION : errorCode;
}

/**
 * Validates an offset fetch, and returns NONE or an error. A null id with epoch −1 is a client that is not a member.
 */
export function validateConsumerFetch(group: ConsumerGroup, memberId: string | null, memberEpoch: number): number {
  if (memberId === null && memberEpoch < 0) return ErrorCode.NONE;
  const member = group.members.get(memberId ?? '');
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  if (member.memberEpoch === memberEpoch) return ErrorCode.NONE;
  return member.classic === null ? ErrorCode.STALE_MEMBER_EPOCH : ErrorCode.ILLEGAL_GENERATION;
}
