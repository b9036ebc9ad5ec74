/** A partition's replicas in the metadata, and what a partition needs from the rest of the cluster. */

export const NO_LEADER = -1;

export interface Leadership {
  /** −1 if there is no leader. */
  readonly leader: number;
  readonly leaderEpoch: number;
  /** Increases with every change of the partition in the metadata. */
  readonly partitionEpoch: number;
  readonly inSyncReplicas: readonly number[];
  /** In assignment order, including the adding and removing replicas of a reassignment. */
  readonly replicas: readonly number[];
  readonly addingReplicas: readonly number[];
  readonly removingReplicas: readonly number[];
}

/** The ISR that a leader requests. Broker epochs identify incarnations (KIP-903), and are −1 if unknown. */
export interface InSyncReplicaChange {
  readonly topicId: string;
  readonly topic: string;
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly inSyncReplicas: readonly { readonly brokerId: number; readonly brokerEpoch: number }[];
}

export interface InSyncReplicaResult {
  readonly errorCode: number;
  readonly leader?: number;
  readonly leaderEpoch?: number;
  readonly inSyncReplicas?: readonly number[];
  readonly partitionEpoch?: number;
}

/** Sends AlterPartition to the controller. A rejected promise counts as a retriable error. */
export interface InSyncReplicaChanger {
  change(change: InSyncReplicaChange): Promise<InSyncReplicaResult>;
}

/** What a partition needs to know about other brokers, from the metadata image. */
export interface BrokersView {
  /** The epoch of a registered broker that is not fenced; null for any other. */
  liveEpochOf(brokerId: number): number | null;
  /**
   * Whether a broker with that epoch (−1 = any) may join an ISR: it is alive, not shutting down, and the epoch is its
   * current one.
   */
  isEligible(brokerId: number, brokerEpoch: number): boolean;
}

/** What all partitions of a broker share. */
export interface ReplicaContext {
  readonly nodeId: number;
  /** This broker's own epoch, −1 before it is registered. */
  brokerEpoch(): number;
  readonly brokers: BrokersView;
  readonly changer: InSyncReplicaChanger;
  /** replica.lag.time.max.ms */
  lagTimeMaxMs(): number;
  /** Monotonic. */
  nowMs(): number;
  after(delayMs: number, action: () => void): void;
  onProblem(message: string): void;
}
