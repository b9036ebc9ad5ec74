import { ErrorCode } from '../protocol/errors.ts';
import { type ConsumerGroup, GroupDraft, newMember } from './consumer-group.ts';
import type { ConsumerGroupRecord } from './consumer-group-records.ts';
import { type ConsumerGroupEnvironment, checkStaticMember, progress, replaceMember } from './consumer-heartbeat.ts';
import type { ConsumerMember } from './consumer-member.ts';
import { encodeAssignment, parseSubscription } from './consumer-protocol.ts';
import { NO_PARTITIONS, partitionsOf, type TopicVisibility } from './topic-partitions.ts';

/**
 * Supports classic protocol members in a consumer group during an online migration (KIP-848). Pure.
 *
 * The coordinator acts as the group leader. The member's generation is its member epoch, JoinGroup is a reconciliation
 * step, and SyncGroup returns the assignment. A heartbeat returns REBALANCE_IN_PROGRESS to trigger the next join.
 */
export interface ClassicJoin {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
  readonly protocolType: string;
  readonly protocols: readonly { readonly name: string; readonly metadata: Buffer }[];
  readonly requireKnownMemberId: boolean;
  /** The id to use when the member has none. */
  readonly newMemberId: string;
  readonly maySee?: TopicVisibility;
}

export type ClassicJoinOutcome =
  | { readonly kind: 'refused'; readonly errorCode: number; readonly memberId: string }
  | {
      readonly kind: 'accepted';
      readonly memberId: string;
      readonly generationId: number;
      readonly protocolName: string;
      readonly records: readonly ConsumerGroupRecord[];
    };

export function joinAsClassic(
  group: ConsumerGroup,
  event: ClassicJoin,
  env: ConsumerGroupEnvironment,
): ClassicJoinOutcome {
  const { groupInstanceId } = event;
  const isUnknown = event.memberId === '';
  const memberId = isUnknown ? event.newMemberId : event.memberId;
  const refused = (errorCode: number, id = event.memberId) => ({ kind: 'refused', errorCode, memberId: id }) as const;
  if (group.members.size >= env.limits.sizeMax && !group.members.has(memberId)) {
    return refused(ErrorCode.GROUP_MAX_SIZE_REACHED, '');
  }
  const [protocol] = event.protocols;
  const subscription = protocol === undefined ? null : parseSubscription(protocol.metadata);
  if (event.protocolType !== 'consumer' || subscription === null || !sharesProtocol(group, event, memberId)) {
    return refused(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  }
  if (isUnknown && groupInstanceId === null && event.requireKnownMemberId) {
    return refused(ErrorCode.MEMBER_ID_REQUIRED, memberId);
  }
  const draft = new GroupDraft(group);
  let isNew = !group.members.has(memberId);
  if (groupInstanceId !== null) {
    const knownMember = group.staticMember(groupInstanceId);
    if (isUnknown) {
      isNew = knownMember === undefined;
      if (knownMember !== undefined) replaceMember(draft, knownMember, memberId);
    } else {
      const problem = checkStaticMember(knownMember, memberId, groupInstanceId);
      if (problem !== null) return refused(problem.refusal.errorCode);
    }
  }
  const before = isNew ? newMember(memberId) : draft.group.members.get(memberId)!;
  const metadata = {
    instanceId: groupInstanceId ?? before.instanceId,
    rackId: subscription.rackId ?? before.rackId,
    clientId: event.clientId,
    clientHost: event.clientHost,
    subscribedTopicNames: [...new Set(subscription.topics)].sort(),
    subscribedTopicRegex: '',
    rebalanceTimeoutMs: event.rebalanceTimeoutMs,
    serverAssignor: before.serverAssignor,
    classic: { sessionTimeoutMs: event.sessionTimeoutMs, protocols: event.protocols },
  };
  const owned = subscription.ownedIds(env.topics);
  const after = progress(draft, { before, metadata, isNew, owned, maySee: event.maySee }, env);
  const { name: protocolName } = protocol!;
  return { kind: 'accepted', memberId, generationId: after.memberEpoch, protocolName, records: draft.records };
}

/** Whether the member has a protocol that all classic members of the group have. */
function sharesProtocol(group: ConsumerGroup, event: ClassicJoin, memberId: string): boolean {
  const others = [...group.members.values()].filter((each) => each.classic !== null && each.memberId !== memberId);
  return event.protocols.some(({ name }) =>
    others.every((other) => other.classic!.protocols.some((each) => each.name === name)),
  );
}

/** Returns the classic member that sent the request, or an error code. */
export function classicMember(
  group: ConsumerGroup,
  memberId: string,
  groupInstanceId: string | null,
  generationId: number,
): { readonly errorCode: number; readonly member: ConsumerMember | null } {
  const refused = (errorCode: number) => ({ errorCode, member: null });
  const knownMember = groupInstanceId === null ? group.members.get(memberId) : group.staticMember(groupInstanceId);
  if (knownMember === undefined) return refused(ErrorCode.UNKNOWN_MEMBER_ID);
  if (knownMember.memberId !== memberId) return refused(ErrorCode.FENCED_INSTANCE_ID);
  if (knownMember.classic === null) return refused(ErrorCode.UNKNOWN_MEMBER_ID);
  if (knownMember.memberEpoch !== generationId) return refused(ErrorCode.ILLEGAL_GENERATION);
  return { errorCode: ErrorCode.NONE, member: knownMember };
}

/**
 * Whether the member must rejoin: there is a newer target, it must revoke partitions, or a pending partition was
 * released.
 */
export function hasToRejoin(group: ConsumerGroup, member: ConsumerMember): boolean {
  if (member.memberEpoch < group.assignmentEpoch || member.state === 'UnrevokedPartitions') return true;
  if (member.state !== 'UnreleasedPartitions') return false;
  for (const [topicId, partition] of partitionsOf(group.targets.get(member.memberId) ?? NO_PARTITIONS)) {
    const isMine = member.assigned.get(topicId)?.has(partition) ?? false;
    if (!isMine && group.ownerOf(topicId, partition) !== undefined) return false;
  }
  return true;
}

/** The assignment for the member's SyncGroup response. */
export function classicAssignment(member: ConsumerMember, topics: ConsumerGroupEnvironment['topics']): Buffer {
  const metadata = member.classic?.protocols[0]?.metadata ?? null;
  return encodeAssignment(member.assigned, topics, metadata === null ? 0 : (parseSubscription(metadata)?.version ?? 0));
}
