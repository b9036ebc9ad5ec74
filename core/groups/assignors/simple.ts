import { partitionsOf } from '../topic-partitions.ts';
import { AssignmentBuilder, type Assignor, type AssignorMember } from './assignor.ts';

/**
 * The `simple` assignor of share groups. Each partition gets at least one member, and enough members that none is idle.
 * Partition counts per member differ by at most one, and assignments are sticky.
 *
 *     sharing = ceil(members ÷ partitions)             members per partition
 *     quota   = sharing × partitions ÷ members         partitions per member, rounded to keep the sum
 *
 * If all members have the same subscription, this runs once over all partitions. Otherwise it runs per topic.
 *
 * Invariant: no member gets a partition twice, or one that is not assignable.
 */
export const simple: Assignor = (spec) => {
  const assignment = new AssignmentBuilder(spec);
  const [first, ...others] = spec.members;
  if (first === undefined) return assignment.build();
  const topicIds = [...spec.partitionCounts.keys()];
  const isHomogeneous = others.every((member) => member.topicIds.symmetricDifference(first.topicIds).size === 0);
  const scopes = isHomogeneous ? [topicIds] : topicIds.map((topicId) => [topicId]);
  for (const scope of scopes) {
    const partitions = scope.flatMap((topicId) => partitionsOfTopic(topicId, spec));
    const members = spec.members.filter((member) => scope.some((topicId) => member.topicIds.has(topicId)));
    for (const [{ memberId }, shares] of spread(members, partitions)) {
      for (const [topicId, partition] of shares) assignment.add(memberId, topicId, partition);
    }
  }
  return assignment.build();
};

type Partition = readonly [topicId: string, partition: number];

function partitionsOfTopic(topicId: string, spec: Parameters<Assignor>[0]): Partition[] {
  const assignable = spec.assignable?.get(topicId);
  const count = spec.partitionCounts.get(topicId) ?? 0;
  return Array.from({ length: count }, (_, partition) => [topicId, partition] as const).filter(
    ([, partition]) => spec.assignable === undefined || assignable?.has(partition) === true,
  );
}

function spread(
  members: readonly AssignorMember[],
  partitions: readonly Partition[],
): Map<AssignorMember, readonly Partition[]> {
  const shares = new Map<AssignorMember, Partition[]>();
  if (partitions.length === 0 || members.length === 0) return shares;
  const sharing = Math.ceil(members.length / partitions.length);
  const exact = (sharing * partitions.length) / members.length;
  const quotas = members.map((_, i) => Math.ceil(exact * (i + 1)) - Math.ceil(exact * i));
  const holders = new Map<string, Set<AssignorMember>>(partitions.map((each) => [keyOf(each), new Set()]));
  // 1. Members keep their partitions, up to their quota and the partition's sharing.
  members.forEach((member, i) => {
    const kept: Partition[] = [];
    for (const each of partitionsOf(member.assigned)) {
      const others = holders.get(keyOf(each));
      if (others === undefined || others.size >= sharing || kept.length >= quotas[i]!) continue;
      others.add(member);
      kept.push(each);
    }
    shares.set(member, kept);
  });
  // 2. Partitions with too few members are assigned round-robin to members with too few partitions.
  const unfilled = members.filter((member, i) => shares.get(member)!.length < quotas[i]!);
  const quotaOf = new Map(members.map((member, i) => [member, quotas[i]!]));
  let next = 0;
  for (const each of partitions) {
    const others = holders.get(keyOf(each))!;
    // A partition that all of them already have stays below its sharing.
    for (let refused = 0; others.size < sharing && refused < unfilled.length;) {
      next %= unfilled.length;
      const member = unfilled[next]!;
      if (others.has(member)) {
        refused++;
        next++;
        continue;
      }
      refused = 0;
      others.add(member);
      const mine = shares.get(member)!;
      mine.push(each);
      if (mine.length >= quotaOf.get(member)!) unfilled.splice(next, 1);
      else next++;
    }
  }
  return shares;
}

function keyOf([topicId, partition]: Partition): string {
  return `${topicId}:${partition}`;
}
