import type { ConsumerGroup } from './consumer-group.ts';
import type { ConsumerMember } from './consumer-member.ts';
import {
  type AssignedPartitions,
  hasPartition,
  NO_PARTITIONS,
  partitionsOf,
  type TopicPartitions,
} from './topic-partitions.ts';

/**
 * Reconciliation moves a member one step from its current assignment toward its target (KIP-848).
 *
 * | state | meaning | left when |
 * |---|---|---|
 * | Stable | The member has its target. | there is a newer target |
 * | UnrevokedPartitions | It must revoke partitions. | its heartbeat no longer lists them |
 * | UnreleasedPartitions | Some of its target still has another owner. | all are released |
 *
 * Invariants: a partition is assigned only while it has no owner. A member that is revoking gets no new partitions. A
 * member's epoch advances to the target's only after it has revoked everything that the target removes.
 */
export function reconcile(
  group: ConsumerGroup,
  member: ConsumerMember,
  /** The partitions that the member reports as owned. Null means unchanged. */
  owned: TopicPartitions | null,
  /** The subscription has changed since the member's last heartbeat. */
  hasSubscriptionChanged: boolean,
  /** Ids of the topics that the member subscribes to. */
  subscribedTopicIds: ReadonlySet<string>,
): ConsumerMember {
  const target = group.targets.get(member.memberId) ?? NO_PARTITIONS;
  switch (member.state) {
    case 'Stable':
      if (member.memberEpoch !== group.assignmentEpoch) return next(group, member, target, owned);
      return hasSubscriptionChanged ? withoutUnsubscribed(member, owned, subscribedTopicIds) : member;
    case 'UnrevokedPartitions':
      if (ownsAny(owned, member.pendingRevocation)) {
        return hasSubscriptionChanged ? withoutUnsubscribed(member, owned, subscribedTopicIds) : member;
      }
      return next(group, member, target, owned);
    case 'UnreleasedPartitions':
      return next(group, member, target, owned);
  }
}

function ownsAny(owned: TopicPartitions | null, revoked: AssignedPartitions): boolean {
  if (owned === null) return true;
  for (const [topicId, partition] of partitionsOf(revoked)) if (hasPartition(owned, topicId, partition)) return true;
  return false;
}

function put(partitions: Map<string, Map<number, number>>, topicId: string, partition: number, epoch: number): void {
  let epochs = partitions.get(topicId);
  if (epochs === undefined) partitions.set(topicId, (epochs = new Map()));
  epochs.set(partition, epoch);
}

function next(
  group: ConsumerGroup,
  member: ConsumerMember,
  target: TopicPartitions,
  owned: TopicPartitions | null,
): ConsumerMember {
  const assigned = new Map<string, Map<number, number>>();
  const revoked = new Map<string, Map<number, number>>();
  for (const [topicId, epochs] of member.assigned) {
    for (const [partition, epoch] of epochs) {
      put(hasPartition(target, topicId, partition) ? assigned : revoked, topicId, partition, epoch);
    }
  }
  if (revoked.size > 0 && ownsAny(owned, revoked)) {
    return {
      ...member,
      state: 'UnrevokedPartitions',
      ...epochs(member, member.memberEpoch),
      assigned,
      pendingRevocation: revoked,
    };
  }
  let isWaiting = false;
  for (const [topicId, partition] of partitionsOf(target)) {
    if (hasPartition(member.assigned, topicId, partition)) continue;
    // This includes partitions that the member itself was revoking. They become free at its next heartbeat.
    if (group.ownerOf(topicId, partition) === undefined) put(assigned, topicId, partition, group.assignmentEpoch);
    else isWaiting = true;
  }
  return {
    ...member,
    state: isWaiting ? 'UnreleasedPartitions' : 'Stable',
    ...epochs(member, group.assignmentEpoch),
    assigned,
    pendingRevocation: NO_PARTITIONS,
  };
}

/** Advances the member epoch, and keeps the previous one in case the response is lost. */
function epochs(
  member: ConsumerMember,
  memberEpoch: number,
): Pick<ConsumerMember, 'memberEpoch' | 'previousMemberEpoch'> {
  return { memberEpoch, previousMemberEpoch: member.memberEpoch };
}

/** Unsubscribed topics are revoked immediately, without waiting for a new target. */
function withoutUnsubscribed(
  member: ConsumerMember,
  owned: TopicPartitions | null,
  subscribedTopicIds: ReadonlySet<string>,
): ConsumerMember {
  const assigned = new Map<string, ReadonlyMap<number, number>>();
  const revoked = new Map<string, Map<number, number>>();
  for (const [topicId, epochs] of member.pendingRevocation) revoked.set(topicId, new Map(epochs));
  let isChanged = false;
  for (const [topicId, epochs] of member.assigned) {
    if (subscribedTopicIds.has(topicId)) {
      assigned.set(topicId, epochs);
      continue;
    }
    isChanged = true;
    for (const [partition, epoch] of epochs) put(revoked, topicId, partition, epoch);
  }
  if (!isChanged) return member;
  if (ownsAny(owned, revoked)) {
    return {
      ...member,
      state: 'UnrevokedPartitions',
      ...epochs(member, member.memberEpoch),
      assigned,
      pendingRevocation: revoked,
    };
  }
  return { ...member, ...epochs(member, member.memberEpoch), assigned };
}
