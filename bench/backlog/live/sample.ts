/** The offsets of a group over time. A partition is identified by `at`, its index in `Sample.places`. */
import { type CommitState, commitStateOf, type GroupOffsets, lagOf, positionOf } from '@mqlab/core/client/admin/lag.ts';
import type { TopicPartition } from '@mqlab/core/client/consumer/topic-partition.ts';
import type { TopicMetadata } from '@mqlab/core/client/metadata.ts';

/** The arrays are in the order of `Sample.places`. */
export interface Poll {
  readonly seconds: number;
  /** NaN before the first commit. */
  readonly committed: Float64Array;
  readonly starts: Float64Array;
  readonly ends: Float64Array;
}

export interface Sample {
  readonly topics: ReadonlyMap<string, TopicMetadata>;
  readonly places: readonly TopicPartition[];
  readonly polls: readonly Poll[];
  /** The last stable offsets at the end. */
  readonly stable: Float64Array;
  /** The name of each partition's member. */
  readonly owners: readonly (string | null)[];
  /** The partitions that were assigned during the sample, and are not among its places. */
  readonly added: readonly string[];
  readonly members: number;
  readonly assignor: string;
  readonly rebalances: number;
  /** The partitions whose owners left without moving them, with the seconds since they last moved. */
  readonly abandoned: ReadonlyMap<number, number>;
  readonly endedAtMs: number;
}

export function offsetsAt({ committed, starts, ends }: Poll, at: number): GroupOffsets {
  return { committed: Number.isNaN(committed[at]) ? null : committed[at]!, start: starts[at]!, end: ends[at]! };
}

/** A poll has every offset of the log, so these are never unknown. */
export const positionAt = (poll: Poll, at: number): number => positionOf(offsetsAt(poll, at))!;
export const lagAt = (poll: Poll, at: number): number => lagOf(offsetsAt(poll, at))!;
export const commitAt = (poll: Poll, at: number): CommitState => commitStateOf(offsetsAt(poll, at));

/** The offsets that retention deleted before the group read them. A single one is most likely a transaction marker. */
export function deletedAt({ starts, committed }: Poll, at: number): number {
  return starts[at]! > committed[at]! + 1 ? starts[at]! - committed[at]! : 0;
}

export const spanOf = ({ polls }: Pick<Sample, 'polls'>): number => polls.at(-1)!.seconds - polls[0]!.seconds;

export const hasMoved = (from: Poll, to: Poll, at: number): boolean => !Object.is(from.committed[at], to.committed[at]);

/** Whether records that existed `then` are still uncommitted. One offset may be a transaction marker. */
export const isBehind = (then: Poll, now: Poll, at: number): boolean =>
  (commitAt(now, at) === 'deleted' ? now.committed[at]! : positionAt(now, at)) + 1 < then.ends[at]!;
