import { ErrorCode } from '../protocol/errors.ts';
import { type Effects, effects, failedJoin, failedSync, type Now, type RebalanceLimits } from './classic-effects.ts';
import type { ClassicGroup, GroupProtocol, JoinResult, Member, Reply } from './classic-group.ts';
import { completeJoinIfAllJoined, joinResult, prepareRebalance, rebalanceOrCompleteJoin } from './classic-rebalance.ts';
import type { TopicVisibility } from './topic-partitions.ts';

/**
 * Handles JoinGroup for new members, rejoining members and restarted static members. A join starts a rebalance
 * (`classic-rebalance.ts`), returns the current generation, or is rejected.
 *
 * See KIP-345 (static members), KIP-394 (member id required) and KIP-814 (a static leader skips the assignment).
 */
const NO_BYTES = Buffer.alloc(0);

export interface JoinEvent {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
  readonly protocolType: string;
  readonly protocols: readonly GroupProtocol[];
  /** v4+: a dynamic member first gets its id and joins with it (KIP-394). */
  readonly requireKnownMemberId: boolean;
  /** v9+: a returning static leader can be told to skip the assignment. */
  readonly supportsSkipAssignment: boolean;
  /** The id to use when the member has none. */
  readonly newMemberId: string;
  /** Used if the group is a consumer group (KIP-848). */
  readonly maySee?: TopicVisibility;
  readonly reply: Reply<JoinResult>;
}

/**
 * A parked join without a member id expires after this. Otherwise a client that keeps retrying would accumulate dead
 * members.
 */
const NEW_MEMBER_JOIN_TIMEOUT_MS = 5 * 60_000;

export function join(group: ClassicGroup, event: JoinEvent, limits: RebalanceLimits, now: Now): Effects {
  const out = effects();
  const refuse = (errorCode: number, memberId = event.memberId): Effects => {
    out.replies.push(() => event.reply(failedJoin(errorCode, memberId)));
    return out;
  };
  if (!acceptsMember(group, event.memberId, limits.sizeMax)) {
    if (event.memberId !== '') group.remove(event.memberId);
    return refuse(ErrorCode.GROUP_MAX_SIZE_REACHED, '');
  }
  if (group.state === 'Dead') return refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  if (!group.supportsProtocols(event.protocolType, event.protocols))
    return refuse(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  if (event.memberId === '') {
    const knownMember = event.groupInstanceId === null ? undefined : group.staticMembers.get(event.groupInstanceId);
    if (knownMember !== undefined)
      return replaceStatic(group, group.members.get(knownMember) as Member, event, limits, now, out);
    if (event.groupInstanceId === null && event.requireKnownMemberId) {
      group.pendingMembers.set(event.newMemberId, now.mono + event.sessionTimeoutMs);
      return refuse(ErrorCode.MEMBER_ID_REQUIRED, event.newMemberId);
    }
    return addMember(group, event.newMemberId, event, limits, now, out);
  }
  if (group.pendingMembers.has(event.memberId)) {
    if (event.groupInstanceId !== null) return refuse(ErrorCode.UNKNOWN_MEMBER_ID);
    return addMember(group, event.memberId, event, limits, now, out);
  }
  const invalid = group.validateMember(event.memberId, event.groupInstanceId);
  if (invalid !== ErrorCode.NONE) return refuse(invalid);
  return rejoin(group, group.members.get(event.memberId) as Member, event, limits, now, out);
}

function acceptsMember(group: ClassicGroup, memberId: string, sizeMax: number): boolean {
  switch (group.state) {
    case 'Empty':
    case 'Dead':
      return true;
    case 'PreparingRebalance': {
      // Count the members that have rejoined, so that the last ones are rejected after the limit was lowered.
      if (group.members.get(memberId)?.awaitingJoin) return true;
      let awaiting = 0;
      for (const member of group.members.values()) if (member.awaitingJoin) awaiting++;
      return awaiting < sizeMax;
    }
    case 'CompletingRebalance':
    case 'Stable':
      return group.members.has(memberId) || group.members.size < sizeMax;
  }
}

function addMember(
  group: ClassicGroup,
  memberId: string,
  event: JoinEvent,
  limits: RebalanceLimits,
  now: Now,
  out: Effects,
): Effects {
  group.add(
    {
      memberId,
      groupInstanceId: event.groupInstanceId,
      clientId: event.clientId,
      clientHost: event.clientHost,
      rebalanceTimeoutMs: event.rebalanceTimeoutMs,
      sessionTimeoutMs: event.sessionTimeoutMs,
      protocols: event.protocols,
      assignment: NO_BYTES,
      awaitingJoin: event.reply,
      awaitingSync: null,
      sessionDeadline: now.mono + NEW_MEMBER_JOIN_TIMEOUT_MS,
      isNew: true,
    },
    event.protocolType,
  );
  if (group.initialDelay !== null) group.initialDelay.newMemberAdded = true;
  return rebalanceOrCompleteJoin(group, limits, now, out);
}

function updateMember(member: Member, event: JoinEvent, out: Effects): void {
  const parked = member.awaitingJoin;
  if (parked !== null) out.replies.push(() => parked(failedJoin(ErrorCode.REBALANCE_IN_PROGRESS, member.memberId)));
  member.protocols = event.protocols;
  member.rebalanceTimeoutMs = event.rebalanceTimeoutMs;
  member.sessionTimeoutMs = event.sessionTimeoutMs;
  member.awaitingJoin = event.reply;
}

function rejoin(
  group: ClassicGroup,
  member: Member,
  event: JoinEvent,
  limits: RebalanceLimits,
  now: Now,
  out: Effects,
): Effects {
  const same = sameProtocols(member.protocols, event.protocols);
  switch (group.state) {
    case 'PreparingRebalance':
      updateMember(member, event, out);
      return rebalanceOrCompleteJoin(group, limits, now, out);
    case 'CompletingRebalance':
      // Unchanged metadata: the first response may have been lost, so repeat it.
      if (same) return answerCurrent(group, member, group.isLeader(member.memberId), event.reply, out);
      updateMember(member, event, out);
      return rebalanceOrCompleteJoin(group, limits, now, out);
    case 'Stable':
      // A rejoining leader always triggers a rebalance, because topics may have changed. A follower does so only if its
      // metadata changed.
      if (same && !group.isLeader(member.memberId)) return answerCurrent(group, member, false, event.reply, out);
      updateMember(member, event, out);
      return rebalanceOrCompleteJoin(group, limits, now, out);
    case 'Empty':
    case 'Dead':
      out.replies.push(() => event.reply(failedJoin(ErrorCode.UNKNOWN_MEMBER_ID, member.memberId)));
      return out;
  }
}

function sameProtocols(a: readonly GroupProtocol[], b: readonly GroupProtocol[]): boolean {
  return (
    a.length === b.length &&
    a.every((protocol, i) => protocol.name === b[i]!.name && protocol.metadata.equals(b[i]!.metadata))
  );
}

function answerCurrent(
  group: ClassicGroup,
  member: Member,
  withMembers: boolean,
  reply: Reply<JoinResult>,
  out: Effects,
): Effects {
  const answer = joinResult(group, member, withMembers);
  out.replies.push(() => reply(answer));
  return out;
}

/** A static member has returned with a new id: it replaces the old member, whose id is fenced. */
function replaceStatic(
  group: ClassicGroup,
  member: Member,
  event: JoinEvent,
  limits: RebalanceLimits,
  now: Now,
  out: Effects,
): Effects {
  const leaderBefore = group.leaderId ?? '';
  const { awaitingJoin, awaitingSync, memberId: oldId } = member;
  if (awaitingJoin !== null) out.replies.push(() => awaitingJoin(failedJoin(ErrorCode.FENCED_INSTANCE_ID, oldId)));
  if (awaitingSync !== null) out.replies.push(() => awaitingSync(failedSync(ErrorCode.FENCED_INSTANCE_ID)));
  member.awaitingJoin = null;
  member.awaitingSync = null;
  group.rename(member, event.newMemberId);
  // The previous instance's session timeout applies until the first heartbeat or rebalance.
  const { sessionTimeoutMs } = member;
  member.sessionDeadline = now.mono + sessionTimeoutMs;
  updateMember(member, event, out);
  switch (group.state) {
    case 'Stable':
      if (group.selectProtocol() !== group.protocolName) return rebalanceOrCompleteJoin(group, limits, now, out);
      // Nothing that the assignment depends on has changed: no rebalance, only the new id is stored.
      out.store = {
        assignments: null,
        done: (errorCode, later) => {
          const after = effects();
          if (member.awaitingJoin !== event.reply) return after;
          member.awaitingJoin = null;
          member.sessionDeadline = later.mono + sessionTimeoutMs;
          const isLeader = group.isLeader(member.memberId);
          const answer: JoinResult =
            errorCode !== ErrorCode.NONE
              ? failedJoin(errorCode, '')
              : event.supportsSkipAssignment
                ? { ...joinResult(group, member, isLeader), skipAssignment: isLeader }
                : { ...joinResult(group, member, false), leader: leaderBefore };
          after.replies.push(() => event.reply(answer));
          return after;
        },
      };
      return out;
    case 'CompletingRebalance':
      // The leader may be assigning to the old id right now.
      return prepareRebalance(group, limits, now, out);
    default:
      return completeJoinIfAllJoined(group, now, out);
  }
}
