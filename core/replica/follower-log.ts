import { ErrorCode } from '../protocol/errors.ts';
import type { Partition } from './partition.ts';
import type { DivergingEpoch } from './partition-read.ts';

/**
 * Applies fetch responses to a follower's log. It appends records, truncates a diverging log, and adopts the leader's
 * high watermark and log start offset.
 *
 * Invariants:
 * - The follower's high watermark is the leader's, capped at its own log end offset. Only a truncation lowers it. That
 *   is logged, because it means an unclean election or a lost disk.
 * - Records are appended under the epoch in which they were fetched. A batch with a later epoch is rejected.
 */
interface FetchedRecords {
  readonly records: Buffer | null;
  readonly highWatermark: number;
  readonly logStartOffset: number;
}

type TakenRecords =
  /** With flush.messages, the next fetch must wait for `flushed`. */
  | { readonly kind: 'taken'; readonly flushed: Promise<void> | null }
  /** Fetching them again may help. */
  | { readonly kind: 'corrupt'; readonly message: string }
  /** A transient shortage, for example of file descriptors. Retry later. */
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
 * Truncates a diverging log to the end of the leader's epoch, or of the largest local epoch below it (KIP-279). Returns
 * a log message or null.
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

/** Empties the log and restarts it at the leader's log start offset, which is past this log's end. */
export function beginAt(partition: Partition, offset: number): void {
  partition.log.truncateFully(offset);
  partition.followed();
}
