/** What the page is told: plain data, and nothing of it is markup. */
import type { Trend } from './watch/pace.ts';
import type { PartitionState, Warning } from './watch/warnings.ts';

export interface DirView {
  readonly path: string;
  readonly error: string | null;
  /** Of the replicas in it. */
  readonly bytes: number;
  /** Of the disk; null where the broker does not say. */
  readonly usableBytes: number | null;
  readonly totalBytes: number | null;
  readonly fullInSeconds: number | null;
}

export interface BrokerView {
  readonly id: number;
  readonly address: string | null;
  readonly rack: string | null;
  /** `fenced`: registered and out of service. `gone`: only replicas speak of it. */
  readonly state: 'up' | 'fenced' | 'gone';
  readonly isActiveController: boolean;
  readonly leads: number;
  readonly replicas: number;
  readonly behind: number;
  readonly dirs: readonly DirView[];
}

export interface OverviewView {
  /** When the cluster was last heard; 0: never. */
  readonly at: number;
  readonly now: number;
  readonly servers: string;
  readonly clusterId: string | null;
  /** Null where nobody says. */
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

export interface TopicRow {
  readonly name: string;
  readonly isInternal: boolean;
  readonly partitions: number;
  readonly replicas: number;
  /** Of its worst partition. */
  readonly state: PartitionState;
  readonly bytes: number | null;
  /** Offsets between start and end: no more records than that. */
  readonly records: number | null;
  readonly perSecond: number | null;
  readonly groups: readonly { readonly group: string; readonly lag: number; readonly trend: Trend }[];
  readonly lag: number;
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
    /** Offsets behind the high watermark. */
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
  /** Those that differ from the default; null where they cannot be had. */
  readonly settings: readonly SettingView[] | null;
}

export interface GroupRow {
  readonly group: string;
  readonly type: string;
  readonly state: string;
  readonly members: number;
  readonly topics: readonly string[];
  readonly lag: number;
  readonly trend: Trend;
  readonly drainSeconds: number | null;
  readonly growth: number | null;
  readonly consumed: number | null;
  readonly idleSeconds: number;
  /** The lag of the last minutes. */
  readonly curve: readonly number[];
}

export interface GroupPartitionRow {
  readonly topic: string;
  readonly partition: number;
  readonly position: number | null;
  readonly end: number | null;
  readonly lag: number | null;
  readonly trend: Trend;
  readonly drainSeconds: number | null;
  readonly consumed: number | null;
  readonly produced: number | null;
  /** How long the oldest waiting record has been there; `isOlder`: longer than anybody watched. */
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
  /** The lag, each moment of the last minutes and each minute of the last day: [ms since the epoch, records]. */
  readonly past: readonly (readonly [number, number])[];
}

export interface TransactionView {
  readonly topic: string;
  readonly partition: number;
  /** Readers of committed records wait here. */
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
