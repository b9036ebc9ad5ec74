/** The offsets of a group over time. A partition is identified by `at`, its index in `Sample.places`. */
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

/** Where the group would continue. Without a valid commit, that is assumed to be the log start offset. */
export function positionOf({ committed, starts }: Poll, at: number): number {
  return Math.max(committed[at]! || 0, starts[at]!);
}

export const spanOf = ({ polls }: Pick<Sample, 'polls'>): number => polls.at(-1)!.seconds - polls[0]!.seconds;

export const hasMoved = (from: Poll, to: Poll, at: number): boolean => !Object.is(from.committed[at], to.committed[at]);

/** Whether records that existed `then` are still uncommitted. One offset may be a transaction marker. */
export const isBehind = (then: Poll, now: Poll, at: number): boolean =>
  (now.committed[at]! || now.starts[at]!) + 1 < then.ends[at]!;
