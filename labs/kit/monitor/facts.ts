/** The last known state of a cluster, as plain data. */
import type {
  ClusterDescription,
  GroupDescription,
  LogDirDescription,
  QuorumDescription,
} from '@mqlab/core/client/admin/admin.ts';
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
export interface Backlog {
  /** Null if the records were not counted. The difference of the offsets is used then. */
  readonly records: number | null;
  /** There are no committed records between the position and this offset. */
  readonly firstOffset: number;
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
  readonly cluster: ClusterDescription | null;
  readonly topics: ReadonlyMap<string, TopicMetadata>;
  /** By `topic-partition`. */
  readonly ends: ReadonlyMap<string, number>;
  readonly starts: ReadonlyMap<string, number>;
  readonly groups: ReadonlyMap<string, GroupDescription>;
  /** By group, then by `topic-partition`. */
  readonly positions: ReadonlyMap<string, ReadonlyMap<string, Position>>;
  /** By broker. */
  readonly logDirs: ReadonlyMap<number, readonly LogDirDescription[]>;
  /** By topic. */
  readonly minInSync: ReadonlyMap<string, number>;
  readonly waiting: readonly OpenTransaction[];
  /** The controller quorum, or null if it is unknown. */
  readonly quorum: QuorumDescription | null;
  /** The error messages of the last poll. */
  readonly problems: readonly string[];
}

export const EMPTY_FACTS: Facts = {
  at: 0,
  cluster: null,
  topics: new Map(),
  ends: new Map(),
  starts: new Map(),
  groups: new Map(),
  positions: new Map(),
  logDirs: new Map(),
  minInSync: new Map(),
  waiting: [],
  quorum: null,
  problems: [],
};

/** @deprecated Use `EMPTY_FACTS`. */
export const NOTHING_KNOWN = EMPTY_FACTS;
