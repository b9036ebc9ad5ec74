import type { VotersEntry } from './voter-history.ts';

/** The core's view of the log, and the comparison of two logs (KIP-595, KIP-630). */
export interface OffsetAndEpoch {
  readonly offset: number;
  readonly epoch: number;
}

/** A snapshot holds everything below `offset`; `epoch` is that of the last record in it. */
export type SnapshotId = OffsetAndEpoch;

export interface RaftLog {
  readonly startOffset: number;
  readonly endOffset: number;
  /** Everything below this offset is durable. */
  readonly flushedOffset: number;
  /** The whole log is durable and no flush is in progress. */
  readonly isSettled: boolean;
  /** The epoch of the last record, or of the snapshot if no record follows it. 0 for an empty log. */
  readonly lastEpoch: number;
  /** The largest epoch not above `epoch` that the log knows, and where it ends. */
  endOffsetFor(epoch: number): OffsetAndEpoch;
  readonly latestSnapshot: SnapshotId | null;
  readonly oldestSnapshot: SnapshotId | null;
  /** The latest VotersRecord, committed or not. A static quorum has none. */
  readonly latestVoters?: VotersEntry | null;
}

type FetchPosition =
  | { readonly kind: 'valid' }
  /** The fetcher's log diverges: `end` is where the largest common epoch ends in this log. */
  | { readonly kind: 'diverging'; readonly end: OffsetAndEpoch }
  /** The requested offset is no longer in the log. */
  | { readonly kind: 'snapshot'; readonly id: SnapshotId };

const VALID: FetchPosition = { kind: 'valid' };

/** Whether a log that ends at `offset`, its last record of `epoch`, is a prefix of this one. */
export function validateFetchPosition(log: RaftLog, offset: number, epoch: number): FetchPosition {
  if (offset === 0 && epoch === 0 && log.startOffset === 0) return VALID;
  const { latestSnapshot, oldestSnapshot } = log;
  if (latestSnapshot !== null && oldestSnapshot !== null) {
    const isBelowLog = offset < log.startOffset || (log.startOffset > 0 && epoch < oldestSnapshot.epoch);
    // The end of the latest snapshot is a valid position even when the log begins right after it.
    const isAtSnapshotEnd = offset === latestSnapshot.offset && epoch === latestSnapshot.epoch;
    if (isBelowLog && !isAtSnapshotEnd) return { kind: 'snapshot', id: latestSnapshot };
  }
  const end = log.endOffsetFor(epoch);
  return end.epoch === epoch && offset <= end.offset ? VALID : { kind: 'diverging', end };
}

/** Where to truncate this log, given that the epoch of `end` ends at its offset in the leader's log. */
export function truncationOffset(log: RaftLog, end: OffsetAndEpoch): number {
  const own = log.endOffsetFor(end.epoch);
  return own.epoch === end.epoch ? Math.min(own.offset, end.offset) : own.offset;
}

/** Raft's voting rule: the log with the later last epoch is more up to date. With equal epochs, the longer log is. */
export function isAsUpToDate(log: RaftLog, other: OffsetAndEpoch): boolean {
  return other.epoch > log.lastEpoch || (other.epoch === log.lastEpoch && other.offset >= log.endOffset);
}
