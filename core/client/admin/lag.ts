/**
 * The lag and progress of a group, for every command that shows them.
 *
 * Invariants:
 * - What was not read is null, and so is every total that includes it.
 * - Without a valid commit, the consumer's `auto.offset.reset` decides where it starts, and no broker knows that
 *   setting. The whole log then counts as lag, which is an upper bound.
 *
 * Read the log start offset before the commit, and the end offset after it. In another order, a healthy consumer can
 * seem to be outside the log.
 */
import { keyOf, type TopicPartition } from '../consumer/topic-partition.ts';
import type { TopicMetadata } from '../metadata.ts';
import type { GroupDescription } from './groups.ts';

/** The offsets of a group in one partition. */
export interface GroupOffsets {
  /** Null before the first commit. For a share group, its start offset. */
  readonly committed: number | null;
  /** The log start offset and the end offset. Null if they could not be read. */
  readonly start: number | null;
  readonly end: number | null;
}

/** `deleted` is below the log start offset. `beyond-end` follows a truncation, or a topic that was created again. */
export type CommitState = 'valid' | 'none' | 'deleted' | 'beyond-end';

/** One commit that covers this many times the records of all others together is a seek. */
const SEEK_RATIO = 10;
const SEEK_COMMITS_MIN = 4;

export function commitStateOf({ committed, start, end }: GroupOffsets): CommitState {
  if (committed === null) return 'none';
  if (start !== null && committed < start) return 'deleted';
  // Some clients add one to an offset that is already the next to read.
  return end !== null && committed > end + 1 ? 'beyond-end' : 'valid';
}

/** Whether `lagOf` counts records that the consumer may skip, or may have read already. */
export const isUpperBound = (state: CommitState): boolean => state === 'none' || state === 'beyond-end';

/** The offset from which the lag is counted. */
export function positionOf(offsets: GroupOffsets): number | null {
  return commitStateOf(offsets) === 'valid' ? offsets.committed : offsets.start;
}

/** @param records A better bound, if there is one: from `recordsAtMost`, or from the coordinator of a share group. */
export function lagOf(offsets: GroupOffsets, records: number | null = null): number | null {
  const position = positionOf(offsets);
  if (position === null || offsets.end === null) return null;
  const span = Math.max(0, offsets.end - position);
  return records === null || isUpperBound(commitStateOf(offsets)) ? span : Math.min(span, records);
}

/** Null if a part is unknown, or if there is none: a group shows no partitions of a topic that the user may not see. */
export function totalOf(parts: readonly (number | null)[]): number | null {
  return parts.length === 0 || parts.includes(null) ? null : parts.reduce<number>((sum, part) => sum + part!, 0);
}

/**
 * The offsets that a group has consumed between two readings. Null if its position was reset: the commit is the first,
 * has moved back, or has left a range that the log does not have.
 */
export function advanceOf(before: GroupOffsets, after: GroupOffsets): number | null {
  const [from, to] = [before.committed, after.committed];
  if (from === to) return 0;
  if (from === null || to === null || to < from) return null;
  const state = commitStateOf(after);
  if (state === 'beyond-end') return null;
  return state === 'valid' && commitStateOf({ ...after, committed: from }) === 'deleted' ? null : to - from;
}

/** Leaves out a commit that skipped records instead of processing them. */
export function withoutSeek<T>(commits: readonly T[], recordsOf: (commit: T) => number): readonly T[] {
  const all = commits.reduce((sum, each) => sum + recordsOf(each), 0);
  if (commits.length < SEEK_COMMITS_MIN) return commits;
  return commits.filter((each) => recordsOf(each) <= SEEK_RATIO * (all - recordsOf(each)));
}

/**
 * The partitions that count toward a group's lag, by `topic-partition`. They are all partitions of the topics that it
 * has committed or assigned, because a group that has stopped does not show the ones that it never reached. The committed
 * ones come first.
 */
export function partitionsOf(
  group: Pick<GroupDescription, 'members'> | undefined,
  committed: Iterable<TopicPartition>,
  topics: ReadonlyMap<string, Pick<TopicMetadata, 'partitions'>>,
): Map<string, TopicPartition> {
  const named = [...committed, ...(group?.members ?? []).flatMap(({ partitions }) => partitions)];
  const others = [...new Set(named.map(({ topic }) => topic))].flatMap(
    (topic) => topics.get(topic)?.partitions.map(({ index }) => ({ topic, partition: index })) ?? [],
  );
  return new Map([...named, ...others].map((each) => [keyOf(each), { topic: each.topic, partition: each.partition }]));
}
