/**
 * The input of `ClusterView`. The playground builds it from simulated brokers, and the console from a real cluster.
 * It is plain JSON. A value that the source does not know is null, empty or absent, and the view omits it.
 */

/** `cut`: running, but unreachable from the other nodes. `off`: powered off. */
export type ProcessState = 'up' | 'starting' | 'paused' | 'cut' | 'down' | 'off';

export type NodeSnapshot = {
  readonly id: number;
  readonly isBroker: boolean;
  readonly isActiveController: boolean;
  readonly state: ProcessState;
  readonly isDiskFull?: boolean;
};

export type KeyValue = { readonly key: string | null; readonly value: string };
export type RecordSnapshot = KeyValue & { readonly offset: number };

export type ReplicaSnapshot = {
  readonly node: number;
  /** Whether the leader has the replica in the ISR. */
  readonly isInSync: boolean;
  /** Whether the replica still acts as the leader although another one has been elected. */
  readonly isStaleLeader?: boolean;
  /** Null if unknown. For a node that is down, this is the last known value. */
  readonly logEndOffset: number | null;
  readonly highWatermark: number | null;
  /** The newest records in offset order. */
  readonly records?: readonly RecordSnapshot[];
};

export type PartitionSnapshot = {
  readonly topic: string;
  readonly partition: number;
  /** Null if the partition is offline. */
  readonly leader: number | null;
  readonly leaderEpoch: number;
  readonly replicas: readonly ReplicaSnapshot[];
};

export type GroupSnapshot = {
  readonly group: string;
  readonly offsets: readonly {
    readonly topic: string;
    readonly partition: number;
    /** Null before the first commit. */
    readonly committed: number | null;
    /** Null if the high watermark is unknown. */
    readonly lag: number | null;
  }[];
};

export type ClusterSnapshot = {
  readonly nodes: readonly NodeSnapshot[];
  readonly partitions: readonly PartitionSnapshot[];
  readonly groups: readonly GroupSnapshot[];
};

/** An anomaly that the checkers found for a record. `harms` in `language/vocabulary.ts` describes each. */
export type Harm = 'lost' | 'unpaid' | 'stored-twice' | 'paid-twice' | 'overtaken';

/** Anomalies by record value. */
export type Harmed = Readonly<Record<string, readonly Harm[]>>;
