import { ErrorCode, errorOf } from '../protocol/errors.ts';
import {
  NO_LEADER_EPOCH,
  type PersisterResult,
  type SharePartitionName,
  type StateRead,
  type StateSummary,
  type StateToInitialize,
  type StateToRead,
  type StateToWrite,
  UNINITIALIZED_OFFSET,
  UNKNOWN_DELIVERY_COMPLETE_COUNT,
} from './persister.ts';
import type { ShareKey, ShareRecord, ShareSnapshot, ShareUpdate } from './records.ts';
import { combineStateBatches } from './state-batches.ts';

/**
 * The stored state of one share partition and its pure transitions. A decision returns a record and a result. Only
 * `replay` changes the state, once the record is committed.
 *
 * Invariants: the state epoch and leader epoch never decrease, and a read or write with a lower one is rejected. After
 * `updatesPerSnapshot` updates the next record is a snapshot, so that the earlier log can be pruned.
 */
export interface ShareState extends ShareSnapshot {
  /** Updates since the snapshot. */
  readonly updateCount: number;
}

export interface DecisionContext {
  readonly key: ShareKey;
  readonly nowMs: number;
  /** Whether the metadata has the partition. */
  readonly partitionExists: boolean;
  /** share.coordinator.snapshot.update.records.per.snapshot */
  readonly updatesPerSnapshot: number;
}

export interface Decision<A> {
  readonly record: ShareRecord | null;
  readonly answer: A;
}

export type StateRequest<A> = (state: ShareState | undefined, context: DecisionContext) => Decision<A>;

const NO_EPOCH = -1;
/** The leader epoch before any leader has read the state. */
const FIRST_LEADER_EPOCH = 0;

export function answered(name: SharePartitionName, errorCode: number, errorMessage?: string): PersisterResult {
  const message = errorMessage ?? (errorCode === ErrorCode.NONE ? null : errorOf(errorCode).message);
  return { topicId: name.topicId, partition: name.partition, errorCode, errorMessage: message };
}

export function failedStateRead(answer: PersisterResult): StateRead {
  return { ...answer, stateEpoch: 0, startOffset: 0, stateBatches: [] };
}

export function failedSummary(answer: PersisterResult): StateSummary {
  return { ...answer, stateEpoch: 0, leaderEpoch: 0, startOffset: 0, deliveryCompleteCount: -1 };
}

function isNegative(name: SharePartitionName): PersisterResult | null {
  if (name.partition >= 0) return null;
  return answered(name, ErrorCode.INVALID_REQUEST, 'The partition id cannot be a negative number.');
}

const refuse = (answer: PersisterResult): Decision<PersisterResult> => ({ record: null, answer });

export function initialize(asked: StateToInitialize): StateRequest<PersisterResult> {
  return (state, { key, nowMs, partitionExists }) => {
    const invalid = isNegative(asked);
    if (invalid !== null) return refuse(invalid);
    const { stateEpoch, startOffset } = asked;
    if (stateEpoch !== NO_EPOCH && state !== undefined && state.stateEpoch > stateEpoch) {
      return refuse(answered(asked, ErrorCode.FENCED_STATE_EPOCH));
    }
    if (!partitionExists) return refuse(answered(asked, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
    const snapshot: ShareSnapshot = {
      snapshotEpoch: state === undefined ? 0 : state.snapshotEpoch + 1,
      stateEpoch,
      leaderEpoch: FIRST_LEADER_EPOCH,
      startOffset,
      // The lag is unknown until there is a start offset.
      deliveryCompleteCount: startOffset === UNINITIALIZED_OFFSET ? UNKNOWN_DELIVERY_COMPLETE_COUNT : 0,
      createTimestamp: nowMs,
      writeTimestamp: nowMs,
      stateBatches: [],
    };
    return { record: { kind: 'snapshot', key, snapshot }, answer: answered(asked, ErrorCode.NONE) };
  };
}

export function write(asked: StateToWrite): StateRequest<PersisterResult> {
  return (state, context) => {
    const invalid = isNegative(asked);
    if (invalid !== null) return refuse(invalid);
    if (state === undefined) {
      return refuse(
        answered(asked, ErrorCode.INVALID_REQUEST, 'Write operation on uninitialized share partition not allowed.'),
      );
    }
    if (asked.leaderEpoch !== NO_LEADER_EPOCH && state.leaderEpoch > asked.leaderEpoch) {
      return refuse(answered(asked, ErrorCode.FENCED_LEADER_EPOCH));
    }
    if (asked.stateEpoch !== NO_EPOCH && state.stateEpoch > asked.stateEpoch) {
      return refuse(answered(asked, ErrorCode.FENCED_STATE_EPOCH));
    }
    if (!context.partitionExists) return refuse(answered(asked, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
    const update: ShareUpdate = {
      snapshotEpoch: state.snapshotEpoch,
      leaderEpoch: state.leaderEpoch,
      startOffset: asked.startOffset,
      deliveryCompleteCount: asked.deliveryCompleteCount,
      stateBatches: combineStateBatches([], asked.stateBatches, asked.startOffset),
    };
    return { record: changed(state, update, context), answer: answered(asked, ErrorCode.NONE) };
  };
}

export function read(asked: StateToRead): StateRequest<StateRead> {
  return (state, context) => {
    const fail = (answer: PersisterResult): Decision<StateRead> => ({ record: null, answer: failedStateRead(answer) });
    const invalid = isNegative(asked);
    if (invalid !== null) return fail(invalid);
    if (state === undefined) {
      return fail(
        answered(asked, ErrorCode.INVALID_REQUEST, 'Read operation on uninitialized share partition not allowed.'),
      );
    }
    const { leaderEpoch } = asked;
    if (leaderEpoch !== NO_LEADER_EPOCH && state.leaderEpoch > leaderEpoch) {
      return fail(answered(asked, ErrorCode.FENCED_LEADER_EPOCH));
    }
    if (!context.partitionExists) return fail(answered(asked, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
    const { stateEpoch, startOffset, stateBatches, deliveryCompleteCount } = state;
    const answer = { ...answered(asked, ErrorCode.NONE), stateEpoch, startOffset, stateBatches };
    if (leaderEpoch === NO_LEADER_EPOCH || leaderEpoch === state.leaderEpoch) return { record: null, answer };
    const { snapshotEpoch } = state;
    const update = { snapshotEpoch, leaderEpoch, startOffset, deliveryCompleteCount, stateBatches: [] };
    return { record: changed(state, update, context), answer };
  };
}

export function summarize(asked: StateToRead): StateRequest<StateSummary> {
  return (state, { partitionExists }) => {
    const invalid = isNegative(asked);
    if (invalid !== null) return { record: null, answer: failedSummary(invalid) };
    if (!partitionExists) {
      return { record: null, answer: failedSummary(answered(asked, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)) };
    }
    return {
      record: null,
      answer: {
        ...answered(asked, ErrorCode.NONE),
        stateEpoch: state?.stateEpoch ?? 0,
        leaderEpoch: state?.leaderEpoch ?? 0,
        startOffset: state?.startOffset ?? UNINITIALIZED_OFFSET,
        deliveryCompleteCount: state?.deliveryCompleteCount ?? UNKNOWN_DELIVERY_COMPLETE_COUNT,
      },
    };
  };
}

export function remove(asked: SharePartitionName): StateRequest<PersisterResult> {
  return (state, { key, partitionExists }) => {
    const invalid = isNegative(asked);
    if (invalid !== null) return refuse(invalid);
    if (!partitionExists) return refuse(answered(asked, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
    const answer = answered(asked, ErrorCode.NONE);
    return { record: state === undefined ? null : { kind: 'tombstone', key }, answer };
  };
}

/** The record for a change: an update, or a snapshot after enough updates. */
function changed(state: ShareState, update: ShareUpdate, context: DecisionContext): ShareRecord {
  const { key, nowMs, updatesPerSnapshot } = context;
  if (state.updateCount < updatesPerSnapshot) return { kind: 'update', key, update };
  return { kind: 'snapshot', key, snapshot: snapshotOf(merged(state, update), nowMs) };
}

/** The state as a new snapshot. */
export function snapshotOf(state: ShareState, nowMs: number): ShareSnapshot {
  const { updateCount: _, ...snapshot } = state;
  return { ...snapshot, snapshotEpoch: state.snapshotEpoch + 1, createTimestamp: nowMs, writeTimestamp: nowMs };
}

function merged(state: ShareState, update: ShareUpdate): ShareState {
  const startOffset = update.startOffset === UNINITIALIZED_OFFSET ? state.startOffset : update.startOffset;
  return {
    ...state,
    startOffset,
    leaderEpoch: update.leaderEpoch === NO_LEADER_EPOCH ? state.leaderEpoch : update.leaderEpoch,
    deliveryCompleteCount: update.deliveryCompleteCount,
    stateBatches: combineStateBatches(state.stateBatches, update.stateBatches, startOffset),
  };
}

/** The state after a committed record, or undefined if there is none. */
export function replay(state: ShareState | undefined, record: ShareRecord): ShareState | undefined {
  switch (record.kind) {
    case 'tombstone':
      return undefined;
    case 'snapshot':
      return { ...record.snapshot, updateCount: 0 };
    case 'update':
      // An update without a snapshot is left over from pruning, and is ignored.
      return state === undefined ? undefined : { ...merged(state, record.update), updateCount: state.updateCount + 1 };
  }
}
