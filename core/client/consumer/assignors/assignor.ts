import type { TopicPartition } from '../topic-partition.ts';

/** A group member, as the assignor sees it. */
export interface GroupMember {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly topics: readonly string[];
  /** The partitions that the member owned when it joined, as of `generation` (-1 if unknown). */
  readonly ownedPartitions: readonly TopicPartition[];
  readonly generation: number;
  readonly userData: Buffer | null;
}

export type GroupAssignment = ReadonlyMap<string, readonly TopicPartition[]>;

/**
 * With `eager`, members revoke all partitions before they rejoin. With `cooperative` (KIP-429), they revoke only the
 * partitions that move, which takes a second rebalance.
 */
type RebalanceProtocol = 'eager' | 'cooperative';

/**
 * Assigns partitions to the members of a classic group. The group leader runs it.
 *
 * Each partition of a subscribed topic must go to exactly one member that subscribes to it. A cooperative assignor
 * leaves a partition unassigned for one rebalance, while its previous owner revokes it.
 */
export interface Assignor {
  /** The protocol name that members use to agree on an assignor. */
  readonly name: string;
  readonly rebalanceProtocols: readonly RebalanceProtocol[];
  /** Computes the assignment. `partitionCounts` omits topics that do not exist. */
  assign(partitionCounts: ReadonlyMap<string, number>, members: readonly GroupMember[]): GroupAssignment;
  /** Returns extra data for the member's JoinGroup subscription. */
  userData?(owned: readonly TopicPartition[], generation: number): Buffer | null;
}

/** Sorts static members first, by instance ID, and then the others by member ID. */
export function sortMembers<T extends Pick<GroupMember, 'memberId' | 'groupInstanceId'>>(members: readonly T[]): T[] {
  return [...members].sort((a, b) => {
    if (a.groupInstanceId !== null && b.groupInstanceId !== null)
      return compareText(a.groupInstanceId, b.groupInstanceId);
    if (a.groupInstanceId !== null) return -1;
    if (b.groupInstanceId !== null) return 1;
    return compareText(a.memberId, b.memberId);
  });
}

function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** Returns the existing topics that any member subscribes to, sorted. */
export function wantedTopics(counts: ReadonlyMap<string, number>, members: readonly GroupMember[]): string[] {
  return [...new Set(members.flatMap((member) => member.topics))]
    .filter((topic) => counts.has(topic))
    .sort(compareText);
}
