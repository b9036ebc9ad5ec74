import { ClientError } from '../client-error.ts';
import { comparePartitions, keyOf, type TopicPartition } from '../consumer/topic-partition.ts';
import type { Admin } from './admin.ts';

/**
 * Resets the offsets of an empty consumer group or share group, in two steps: plan, then apply.
 *
 * Invariant: nothing changes until the plan is complete, and planning fails if any partition is unavailable. New
 * offsets are clamped to the log's range.
 */
export type ResetTarget =
  | { readonly kind: 'earliest' | 'latest' | 'current' }
  | { readonly kind: 'time'; readonly timestamp: number }
  | { readonly kind: 'offset'; readonly offset: number }
  | { readonly kind: 'shift'; readonly by: number }
  /** One offset per partition, keyed by `keyOf`. */
  | { readonly kind: 'each'; readonly offsets: ReadonlyMap<string, number> };

interface OffsetMove extends TopicPartition {
  /** Null if no offset is committed. */
  readonly current: number | null;
  readonly offset: number;
  /** Set if the requested offset was out of range: that offset and the log's range. */
  readonly outside?: { readonly wanted: number; readonly first: number; readonly last: number };
}

interface GroupReset {
  readonly groupId: string;
  readonly isShare: boolean;
  readonly moves: readonly OffsetMove[];
}

/** Plans a reset of the given partitions, or (null) of all with committed offsets. Rejects if the group has members. */
export async function planReset(
  admin: Admin,
  groupId: string,
  target: ResetTarget,
  partitions: readonly TopicPartition[] | null,
): Promise<GroupReset> {
  const [group] = await admin.describeGroups([groupId]);
  if (group!.state !== 'Empty' && group!.state !== 'Dead')
    throw new Error(`group ${groupId} is ${group!.state}: offsets can be reset only while it has no members`);
  const isShare = group!.type === 'Share';
  const committed = isShare ? await shareStarts(admin, groupId) : await admin.listConsumerGroupOffsets(groupId);
  const places = (partitions ?? [...committed.values()])
    .map(({ topic, partition }) => ({ topic, partition }))
    .sort(comparePartitions);
  const [first, last, atTime] = await Promise.all([
    offsetsOf(admin, places, 'earliest'),
    offsetsOf(admin, places, 'latest'),
    target.kind === 'time' ? offsetsOf(admin, places, target.timestamp) : new Map<string, number>(),
  ]);
  const moves = places.map((place): OffsetMove => {
    const key = keyOf(place);
    const current = committed.get(key)?.offset ?? null;
    if (target.kind === 'shift' && current === null)
      throw new Error(`cannot shift ${key}: group ${groupId} has no committed offset for it`);
    const log = { first: first.get(key)!, last: last.get(key)! };
    const wanted = newOffset(target, key, current, log, atTime.get(key) ?? -1);
    const offset = Math.min(Math.max(wanted, log.first), log.last);
    return { ...place, current, offset, ...(offset === wanted ? {} : { outside: { wanted, ...log } }) };
  });
  return { groupId, isShare, moves };
}

export function resetGroup(admin: Admin, { groupId, isShare, moves }: GroupReset): Promise<void> {
  return isShare ? admin.alterShareGroupOffsets(groupId, moves) : admin.alterConsumerGroupOffsets(groupId, moves);
}

async function shareStarts(
  admin: Admin,
  groupId: string,
): Promise<ReadonlyMap<string, TopicPartition & { readonly offset: number }>> {
  const starts = await admin.listShareGroupOffsets(groupId);
  return new Map([...starts].map(([key, each]) => [key, { ...each, offset: Math.max(0, each.startOffset) }]));
}

function newOffset(
  target: ResetTarget,
  key: string,
  current: number | null,
  log: { readonly first: number; readonly last: number },
  atTime: number,
): number {
  switch (target.kind) {
    case 'earliest':
      return log.first;
    case 'latest':
      return log.last;
    case 'current':
      return current ?? log.last;
    case 'time':
      return atTime < 0 ? log.last : atTime;
    case 'offset':
      return target.offset;
    case 'shift':
      return current! + target.by;
    case 'each':
      return target.offsets.get(key)!;
  }
}

async function offsetsOf(
  admin: Admin,
  places: readonly TopicPartition[],
  at: 'earliest' | 'latest' | number,
): Promise<ReadonlyMap<string, number>> {
  const found = await admin.listOffsetsEach(places.map((place) => ({ ...place, at })));
  return new Map(
    [...found].map(([key, each]) => {
      if (each instanceof ClientError) throw each;
      return [key, each.offset];
    }),
  );
}
