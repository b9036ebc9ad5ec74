/** What a cluster has said of itself, part by part: each as it was last told. Plain data. */
import type {
  ClusterDescription,
  GroupDescription,
  LogDirDescription,
  QuorumDescription,
} from '@mqlab/core/client/admin/admin.ts';
import type { TopicMetadata } from '@mqlab/core/client/metadata.ts';

/** Where a group stands in a partition; of share groups: where it starts. */
export interface Position {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** Where the brokers count it themselves: in share groups records behind the start may be done, too. */
  readonly lag?: number;
  readonly backlog?: Backlog;
}

/** What waits after a position, as far as `backlogs.ts` knows. */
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
  /** Readers of committed records wait here. */
  readonly lastStableOffset: number;
  readonly logEndOffset: number;
  /** Since when they wait here, as far as anybody watched. */
  readonly sinceMs: number;
}

export interface Facts {
  /** When the fast part was told; 0: never. */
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
  /** The active one, and who votes; null where nobody says. */
  readonly quorum: QuorumDescription | null;
  /** What could not be had, in the client's words. */
  readonly problems: readonly string[];
}

export const NOTHING_KNOWN: Facts = {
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
