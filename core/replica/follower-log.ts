import { ErrorCode } from '../protocol/errors.ts';
import type { Partition } from './partition.ts';
import type { DivergingEpoch } from './partition-read.ts';

/**
 * Applies fetch responses to a follower's log: appends records, truncates where the log diverges, takes over high watermark and log start.
 *
 * Invariants:
 * - The follower's watermark is the leader's as far as the follower's log reaches, and never falls: what was committed stays committed. Only a
 *   truncation below it lowers it, and that is logged: a leader without committed records was elected uncleanly or lost its disk.
 * - Records are appended under the epoch in which they were fetched; a batch of a later epoch is refused.
 */
export interface FetchedRecords {
  readonly records: Buffer | null;
  readonly highWatermark: number;
  readonly logStartOffset: number;
}

export type TakenRecords =
  /** With flush.messages the follower may fetch on only once `flushed` has resolved. */
  | { readonly kind: 'taken'; readonly flushed: Promise<void> | null }
  /** Fetching them again may help. */
  | { readonly kind: 'corrupt'; readonly message: string }
  /** A temporary shortage, as of file handles: retry later. */
  | { readonly kind: 'short'; readonly message: string }
  | { readonly kind: 'failed'; readonly message: string };

export function takeRecords(
  partition: Partition,
  { records, highWatermark, logStartOffset }: FetchedRecords,
): TakenRecords {
  const { log } = partition;
  let flushed: Promise<void> | null = null;
  if (records !== null && records.length > 0) {
    const result = log.appendAsFollower(records, partition.leaderEpoch);
    if (result.kind === 'rejected') {
      const { errorCode, message } = result;
      if (errorCode === ErrorCode.CORRUPT_MESSAGE) return { kind: 'corrupt', message };
      const isPassing = errorCode === ErrorCode.KAFKA_STORAGE_ERROR && log.offline === null;
      return { kind: isPassing ? 'short' : 'failed', message };
    }
    flushed = log.flushAfterAppend();
  }
  const isAdvanced = highWatermark > log.highWatermark && log.updateHighWatermark(highWatermark);
  const isRaised = logStartOffset > log.logStartOffset;
  if (isRaised) log.raiseStart(logStartOffset);
  if (isAdvanced || isRaised) partition.followed();
  return { kind: 'taken', flushed };
}

/**
 * Truncates a diverging log to the end of the epoch that the leader named, or, when this log does not have that epoch, to the end of the largest one below
 * it; the next fetch continues there (KIP-279). Returns a message for the log, or null.
 */
export function truncateToAgree(partition: Partition, { epoch, endOffset }: DivergingEpoch): string | null {
  const { log } = partition;
  const own = log.epochs.endOffsetFor(epoch, log.logEndOffset);
  const isKnown = own.endOffset >= 0;
  const agreed = !isKnown ? endOffset : own.epoch === epoch ? Math.min(own.endOffset, endOffset) : own.endOffset;
  return truncate(partition, Math.max(0, agreed));
}

/** Truncates the log to `offset`. Returns a message for the log, or null. */
export function truncate(partition: Partition, offset: number): string | null {
  const { log } = partition;
  const { highWatermark } = log;
  log.truncateTo(offset);
  if (log.highWatermark >= highWatermark) return null;
  partition.followed();
  return `truncated to ${log.logEndOffset}, below its high watermark ${highWatermark}: the leader is missing committed records`;
}

/** The leader's log starts after this one's end: this log is emptied and starts there too. */
export function beginAt(partition: Partition, offset: number): void {
  partition.log.truncateFully(offset);
  partition.followed();
}
