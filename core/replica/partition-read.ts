import type { AbortedTransaction } from '../log/aborted-index.ts';
import type { Log } from '../log/log.ts';
import type { FileSlice } from '../ports/files.ts';
import { ErrorCode } from '../protocol/errors.ts';

/** Reads of a partition: request, result, and the read itself after the checks in `partition.ts`. */
export type IsolationLevel = 'read_uncommitted' | 'read_committed';

/** The follower that fetches. */
export interface ReadingFollower {
  readonly brokerId: number;
  /** −1: not given. */
  readonly brokerEpoch: number;
}

/** From where a client fetches, and the leader epochs that it knows. */
interface FetchPosition {
  readonly fetchOffset: number;
  /** −1: not given. */
  readonly currentLeaderEpoch: number;
  /** The leader epoch of the last batch that the client has (KIP-595); −1: not given. */
  readonly lastFetchedEpoch: number;
}

/** A follower's log reaches from `logStartOffset` to `fetchOffset`. */
export interface FollowerPosition extends FetchPosition {
  readonly logStartOffset: number;
}

export interface ReadRequest extends FetchPosition {
  readonly maxBytes: number;
  readonly minOneBatch: boolean;
  readonly isolationLevel: IsolationLevel;
  /** The consumer may fetch from a follower (KIP-392). */
  readonly allowsFollower?: boolean;
  readonly follower?: ReadingFollower | undefined;
}

export interface DivergingEpoch {
  readonly epoch: number;
  readonly endOffset: number;
}

export interface PartitionRead {
  readonly errorCode: number;
  readonly highWatermark: number;
  readonly lastStableOffset: number;
  readonly logStartOffset: number;
  readonly slice: FileSlice | null;
  /** null for read_uncommitted. */
  readonly abortedTransactions: readonly AbortedTransaction[] | null;
  /** Where the client's log diverges from this one, or null. */
  readonly divergingEpoch: DivergingEpoch | null;
}

export const NO_OFFSET = -1;

export function failedRead(errorCode: number): PartitionRead {
  return {
    errorCode,
    highWatermark: NO_OFFSET,
    lastStableOffset: NO_OFFSET,
    logStartOffset: NO_OFFSET,
    slice: null,
    abortedTransactions: null,
    divergingEpoch: null,
  };
}

/**
 * Returns where the client's log diverges from this one, null if it does not, or an error code if that can no longer be
 * determined.
 */
export function divergence(log: Log, offset: number, lastFetchedEpoch: number): DivergingEpoch | number | null {
  if (lastFetchedEpoch < 0) return null;
  const known = log.epochs.endOffsetFor(lastFetchedEpoch, log.logEndOffset);
  if (known.endOffset < 0 || offset < log.logStartOffset) return ErrorCode.OFFSET_OUT_OF_RANGE;
  return known.epoch < lastFetchedEpoch || known.endOffset < offset ? known : null;
}

/** Reads from the requested offset up to `end`. */
export function readLog(log: Log, request: ReadRequest, end: number): PartitionRead {
  const { fetchOffset: offset } = request;
  const read = log.read(offset, {
    maxBytes: request.maxBytes,
    maxOffset: end,
    minOneBatch: request.minOneBatch,
  });
  // As in Kafka, a response with an error has no offsets.
  if (read.kind === 'rejected') return failedRead(read.errorCode);
  const abortedTransactions =
    request.isolationLevel === 'read_uncommitted'
      ? null
      : read.slice === null
        ? []
        : log.abortedTransactions(offset, read.endOffset);
  return {
    errorCode: ErrorCode.NONE,
    highWatermark: log.highWatermark,
    lastStableOffset: log.lastStableOffset,
    logStartOffset: log.logStartOffset,
    slice: read.slice,
    abortedTransactions,
    divergingEpoch: null,
  };
}

export function divergingRead(
  { highWatermark, lastStableOffset, logStartOffset }: Log,
  divergingEpoch: DivergingEpoch,
): PartitionRead {
  return {
    errorCode: ErrorCode.NONE,
    highWatermark,
    lastStableOffset,
    logStartOffset,
    slice: null,
    abortedTransactions: null,
    divergingEpoch,
  };
}
