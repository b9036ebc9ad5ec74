/** The response types of the console's API. They are plain data without markup. */
import type { CommitState } from '@mqlab/core/client/admin/lag.ts';
import type { Trend } from '../kit/monitor/pace.ts';
import type { PartitionState, Warning } from '../kit/monitor/warnings.ts';

interface DirView {
  readonly path: string;
  readonly error: string | null;
  /** The total size of the replicas in the directory. */
  readonly bytes: number;
  /** The free space on the disk, or null if the broker does not report it. */
  readonly usableBytes: number | null;
  readonly totalBytes: number | null;
  readonly fullInSeconds: number | null;
}

export interface BrokerView {
  readonly id: number;
  readonly address: string | null;
  readonly rack: string | null;
  /** `unreachable`: not fenced, but it does not respond. `gone`: not registered, but assigned replicas. */
  readonly state: 'up' | 'unreachable' | 'fenced' | 'gone';
  readonly isActiveController: boolean;
  readonly leads: number;
  readonly replicas: number;
  readonly behind: number;
  readonly dirs: readonly DirView[];
}

export interface OverviewView {
  /** The time of the last successful poll, or 0 if there was none. */
  readonly at: number;
  readonly now: number;
  /** The last poll failed, so the topics and brokers are as old as `at`. */
  readonly isStale: boolean;
  readonly servers: string;
  readonly clusterId: string | null;
  /** Null if unknown. */
  readonly activeController: number | null;
  readonly roundMs: number;
  readonly allowsChanges: boolean;
  readonly hasStudy: boolean;
  readonly problems: readonly string[];
  readonly warnings: readonly Warning[];
  readonly brokers: readonly BrokerView[];
  readonly topics: number;
  readonly partitions: number;
  readonly groups: number;
  readonly producedPerSecond: number | null;
}

export interface LagView {
  /** Null if it is unknown in any partition. */
  readonly lag: number | null;
  /** It includes all records of a partition without a valid commit. */
  readonly isUpperBound?: boolean;
}

export interface TopicRow extends LagView {
  readonly name: string;
  readonly isInternal: boolean;
  readonly partitions: number;
  readonly replicas: number;
  /** The worst state of any partition. */
  readonly state: PartitionState;
  readonly bytes: number | null;
  /** End offset minus start offset, which is an upper bound on the number of records. */
  readonly records: number | null;
  readonly perSecond: number | null;
  readonly groups: readonly (LagView & { readonly group: string; readonly trend: Trend })[];
  /** The age of the metadata, if the last poll failed. */
  readonly staleSeconds?: number;
}

export interface PartitionRow {
  readonly partition: number;
  readonly state: PartitionState;
  readonly leader: number | null;
  readonly leaderEpoch: number;
  readonly replicas: readonly {
    readonly node: number;
    readonly isInSync: boolean;
    readonly bytes: number | null;
    /** The number of offsets behind the high watermark. */
    readonly behind: number | null;
  }[];
  readonly start: number | null;
  readonly end: number | null;
}

export interface SettingView {
  readonly name: string;
  readonly value: string | null;
  readonly isOwn: boolean;
}

export interface TopicView extends TopicRow {
  readonly minInSync: number | null;
  readonly rows: readonly PartitionRow[];
  /** The settings that differ from the default, or null if they could not be fetched. */
  readonly settings: readonly SettingView[] | null;
}

export interface GroupRow extends LagView {
  readonly group: string;
  readonly type: string;
  readonly state: string;
  /** Null if the group could never be read. */
  readonly members: number | null;
  /** The age of the state and the members, if the last poll could not read the group. */
  readonly staleSeconds?: number;
  readonly topics: readonly string[];
  /** A lower bound, also if `lag` is null. */
  readonly knownLag: number;
  /** Set while `lag` is null, if it was known before. */
  readonly lastLag?: { readonly lag: number; readonly ageSeconds: number };
  readonly trend: Trend;
  readonly drainSeconds: number | null;
  readonly growth: number | null;
  readonly consumed: number | null;
  readonly idleSeconds: number;
  /** Recent samples of the lag. */
  readonly curve: readonly number[];
}

export interface GroupPartitionRow extends LagView {
  readonly topic: string;
  readonly partition: number;
  readonly position: number | null;
  readonly commit: CommitState | 'unknown';
  readonly end: number | null;
  readonly trend: Trend;
  readonly drainSeconds: number | null;
  readonly consumed: number | null;
  readonly produced: number | null;
  /** The age of the oldest unconsumed record. If `isOlder` is set, the record is older than the console's samples. */
  readonly ageSeconds: number | null;
  readonly isOlder: boolean;
  readonly missed: number;
  readonly owner: string | null;
}

export interface GroupView extends GroupRow {
  readonly coordinator: number;
  readonly assignor: string;
  readonly produced: number | null;
  readonly memberRows: readonly {
    readonly memberId: string;
    readonly instanceId: string | null;
    readonly clientId: string;
    readonly host: string;
    readonly partitions: readonly string[];
  }[];
  readonly rows: readonly GroupPartitionRow[];
  /** `[ms since the epoch, lag]` for each recent poll, and for each minute of the last day. */
  readonly past: readonly (readonly [number, number])[];
}

export interface TransactionView {
  readonly topic: string;
  readonly partition: number;
  /** `read_committed` consumers cannot read past this offset. */
  readonly lastStableOffset: number;
  readonly records: number;
  readonly seconds: number;
  readonly producerId: number | null;
  readonly transactionalId: string | null;
  /** The state at its coordinator. Null if the coordinator does not list it, or the brokers cannot be queried. */
  readonly state: string | null;
  /** Its producer is known and no coordinator lists it, so it will never be completed. */
  readonly isOrphaned: boolean;
}
