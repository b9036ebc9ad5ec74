/**
 * The store of share partition state (KIP-932). For each group and partition it holds a start offset, the state of the
 * records after it, and two fencing epochs. The group coordinator initializes, deletes and summarizes the state. The
 * partition leader reads and writes it.
 *
 * Every method takes several partitions and returns a result for each, in request order. Results reflect committed
 * state. The methods never reject, and report these errors:
 * - COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS, NOT_COORDINATOR: retry later.
 * - FENCED_STATE_EPOCH: the group coordinator has reinitialized the state.
 * - FENCED_LEADER_EPOCH: a newer partition leader has accessed the state.
 * - INVALID_REQUEST: a field is invalid, or the partition is not initialized.
 * - UNKNOWN_TOPIC_OR_PARTITION: the partition is not in the metadata.
 */
export interface SharePersister {
  /** Initializes a share partition, or resets it if `stateEpoch` is higher than the stored one. */
  initializeState(groupId: string, partitions: readonly StateToInitialize[]): Promise<readonly PersisterResult[]>;
  /** Reads the whole state for a new leader, and fences older leaders. */
  readState(groupId: string, partitions: readonly StateToRead[]): Promise<readonly StateRead[]>;
  /** Writes the changes since the last write. */
  writeState(groupId: string, partitions: readonly StateToWrite[]): Promise<readonly PersisterResult[]>;
  /**
   * Reads only the epochs, start offset and count, without fencing. A partition without state returns NONE with
   * UNINITIALIZED_OFFSET and epochs of 0.
   */
  readStateSummary(groupId: string, partitions: readonly StateToRead[]): Promise<readonly StateSummary[]>;
  /** Deletes the state. Succeeds if there is none. */
  deleteState(groupId: string, partitions: readonly SharePartitionName[]): Promise<readonly PersisterResult[]>;
}

/** A start offset that share.auto.offset.reset has yet to determine. */
export const UNINITIALIZED_OFFSET = -1;
/** The delivery complete count when it was never reported. */
export const UNKNOWN_DELIVERY_COMPLETE_COUNT = -1;
/** The epoch sent by callers that are not the leader. It fences nothing. */
export const NO_LEADER_EPOCH = -1;

export interface SharePartitionName {
  readonly topicId: string;
  readonly partition: number;
}

/** Kafka's codes for the persisted delivery states: 0 available, 2 acknowledged, 4 archived. */
export type StoredDeliveryState = 0 | 2 | 4;

/** Records from `firstOffset` to `lastOffset`, both inclusive, in one state. */
export interface StateBatch {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly deliveryState: number;
  readonly deliveryCount: number;
}

export interface StateToInitialize extends SharePartitionName {
  readonly stateEpoch: number;
  /** With UNINITIALIZED_OFFSET, the leader applies share.auto.offset.reset. */
  readonly startOffset: number;
}

export interface StateToRead extends SharePartitionName {
  readonly leaderEpoch: number;
}

export interface StateToWrite extends SharePartitionName {
  readonly stateEpoch: number;
  readonly leaderEpoch: number;
  /** UNINITIALIZED_OFFSET: unchanged. */
  readonly startOffset: number;
  /** The number of offsets from the start offset on that are acknowledged or archived (KIP-1226). */
  readonly deliveryCompleteCount: number;
  readonly stateBatches: readonly StateBatch[];
}

export interface PersisterResult extends SharePartitionName {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

export interface StateRead extends PersisterResult {
  readonly stateEpoch: number;
  readonly startOffset: number;
  readonly stateBatches: readonly StateBatch[];
}

export interface StateSummary extends PersisterResult {
  readonly stateEpoch: number;
  readonly leaderEpoch: number;
  readonly startOffset: number;
  readonly deliveryCompleteCount: number;
}
