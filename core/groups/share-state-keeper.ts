import { ErrorCode } from '../protocol/errors.ts';
import { type TopicPartitions, topicPartitionsOf } from './topic-partitions.ts';

/**
 * The part of the share state persister (`shares/persister.ts`) that the group coordinator uses. Results are in request
 * order and reflect committed state. The methods never reject.
 */
export interface ShareStateKeeper {
  /** Initializes the state, or resets it if `stateEpoch` is higher than the stored one. */
  initializeState(
    groupId: string,
    partitions: readonly (SharePartitionName & { readonly stateEpoch: number; readonly startOffset: number })[],
  ): Promise<readonly StateResult[]>;
  /** A partition without state returns NONE with UNINITIALIZED_OFFSET. */
  readStateSummary(
    groupId: string,
    partitions: readonly (SharePartitionName & { readonly leaderEpoch: number })[],
  ): Promise<readonly ShareStateSummary[]>;
  deleteState(groupId: string, partitions: readonly SharePartitionName[]): Promise<readonly StateResult[]>;
}

export interface SharePartitionName {
  readonly topicId: string;
  readonly partition: number;
}

export interface StateResult extends SharePartitionName {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

export interface ShareStateSummary extends StateResult {
  readonly leaderEpoch: number;
  readonly startOffset: number;
  readonly deliveryCompleteCount: number;
}

/** A start offset that share.auto.offset.reset has yet to determine. */
export const UNINITIALIZED_OFFSET = -1;
/** The delivery complete count when it was never reported. */
export const UNKNOWN_DELIVERY_COMPLETE_COUNT = -1;
/** The epoch sent by callers that are not the partition's leader. */
export const NO_LEADER_EPOCH = -1;

/** Splits results into succeeded and failed partitions. */
export function partitionResults(answers: readonly StateResult[]): {
  readonly done: TopicPartitions;
  readonly failed: TopicPartitions;
} {
  const of = (isDone: boolean): TopicPartitions =>
    topicPartitionsOf(
      answers
        .filter(({ errorCode }) => (errorCode === ErrorCode.NONE) === isDone)
        .map(({ topicId, partition }) => ({ topicId, partitions: [partition] })),
    );
  return { done: of(true), failed: of(false) };
}

/** A stand-in for a coordinator without a state store. */
export const NO_STATE_KEEPER: ShareStateKeeper = {
  initializeState: (_, partitions) => Promise.resolve(partitions.map(unavailable)),
  readStateSummary: (_, partitions) =>
    Promise.resolve(
      partitions.map((each) => ({
        ...unavailable(each),
        leaderEpoch: 0,
        startOffset: UNINITIALIZED_OFFSET,
        deliveryCompleteCount: UNKNOWN_DELIVERY_COMPLETE_COUNT,
      })),
    ),
  deleteState: (_, partitions) => Promise.resolve(partitions.map(unavailable)),
};

function unavailable({ topicId, partition }: SharePartitionName): StateResult {
  return { topicId, partition, errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, errorMessage: null };
}
