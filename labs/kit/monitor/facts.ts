/** The last known state of a cluster, as plain data. */

import type { ClusterDescription } from '@mqlab/core/client/admin/admin-calls.ts';
import type { QuorumDescription } from '@mqlab/core/client/admin/cluster.ts';
import type { GroupDescription } from '@mqlab/core/client/admin/groups.ts';
import type { GroupOffsets } from '@mqlab/core/client/admin/lag.ts';
import type { LogDirDescription } from '@mqlab/core/client/admin/log-dirs.ts';
import type { TopicMetadata } from '@mqlab/core/client/metadata.ts';

/** The committed offset of a group in a partition, or the start offset of a share group. */
export interface Position {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** The lag as the broker reports it. In a share group, records after the start offset may already be acknowledged. */
  readonly lag?: number;
  readonly backlog?: Backlog;
}

/** The unconsumed records after a position, as counted by `backlogs.ts`. */
interface Backlog {
  /** Null if the records were not counted. The difference of the offsets is used then. */
  readonly records: number | null;
  /** There are no committed records between the position and this offset. */
  readonly firstOffset: number;
  /** Of the oldest unconsumed record, when it was last fetched. */
  readonly firstTimestamp: number | undefined;
  /** All of it is behind an open transaction, where a read_committed consumer cannot read it. */
  readonly isBlocked: boolean;
  /** Since when readable records have been waiting without a break. Null if none are. */
  readonly waitingSinceMs: number | null;
}

export interface OpenTransaction {
  readonly topic: string;
  readonly partition: number;
  /** `read_committed` consumers cannot read past this offset. */
  readonly lastStableOffset: number;
  readonly logEndOffset: number;
  /** When the monitor first saw this last stable offset. */
  readonly sinceMs: number;
}

export interface Facts {
  /** The time of the last successful poll, or 0 if there was none. */
  readonly at: number;
  /** The last poll failed as a whole, so `cluster` and `topics` are as old as `at`. */
  readonly isStale: boolean;
  readonly cluster: ClusterDescription | null;
  /** The brokers that did not respond to the last poll. Without a quorum, the cluster does not fence them. */
  readonly unreachable: ReadonlySet<number>;
  readonly topics: ReadonlyMap<string, TopicMetadata>;
  /** By `topic-partition`. They have only the offsets that the last poll has read. */
  readonly ends: ReadonlyMap<string, number>;
  readonly starts: ReadonlyMap<string, number>;
  readonly groups: ReadonlyMap<string, GroupDescription>;
  /** By group, then by `topic-partition`. */
  readonly positions: ReadonlyMap<string, ReadonlyMap<string, Position>>;
  /** The groups that the last poll could not read, with the time of what is kept of them, or 0 if there is nothing. */
  readonly staleGroups: ReadonlyMap<string, number>;
  /** By broker. */
  readonly logDirs: ReadonlyMap<number, readonly LogDirDescription[]>;
  /** By topic. */
  readonly minInSync: ReadonlyMap<string, number>;
  readonly waiting: readonly OpenTransaction[];
  /** The controller quorum, or null if it is unknown. */
  readonly quorum: QuorumDescription | null;
  /** The cluster has a quorum that the user may describe, but no controller responds. */
  readonly lacksController: boolean;
  /** The error messages of the last poll. */
  readonly problems: readonly string[];
}

export const EMPTY_FACTS: Facts = {
  at: 0,
  isStale: false,
  cluster: null,
  unreachable: new Set(),
  topics: new Map(),
  ends: new Map(),
  starts: new Map(),
  groups: new Map(),
  positions: new Map(),
  staleGroups: new Map(),
  logDirs: new Map(),
  minInSync: new Map(),
  waiting: [],
  quorum: null,
  lacksController: false,
  problems: [],
};

/** @param key `topic-partition` */
export function offsetsIn(
  facts: Pick<Facts, 'positions' | 'starts' | 'ends'>,
  group: string,
  key: string,
): GroupOffsets {
  const committed = facts.positions.get(group)?.get(key)?.offset ?? null;
  return { committed, start: facts.starts.get(key) ?? null, end: facts.ends.get(key) ?? null };
}
