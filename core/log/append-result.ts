/** The origin and result of an append. Expected failures are returned as values with a Kafka error code. */
/**
 * The origin determines what is validated. Client batches are untrusted, and only coordinators may write control
 * batches. `coordinatorV2` ends a version 2 transaction, which bumps the producer epoch (KIP-890).
 */
export type AppendOrigin = 'client' | 'coordinator' | 'coordinatorV2' | 'raftLeader';

/**
 * A record that caused its batch to be rejected. `batchIndex` is its index in the batch, as in Produce's RecordErrors.
 */
export interface RecordError {
  readonly batchIndex: number;
  readonly message: string;
}

export type AppendResult = Appended | Rejected;

export interface Appended {
  readonly kind: 'appended';
  readonly errorCode: 0;
  /** The offset of the first record. For a duplicate, that of the original batch. */
  readonly firstOffset: number;
  readonly lastOffset: number;
  /**
   * The assigned time under message.timestamp.type=LogAppendTime, otherwise −1. For a duplicate, the original's
   * timestamp.
   */
  readonly logAppendTimeMs: number;
  /** The batch was already in the log (same producer, epoch and sequence), so nothing was written. */
  readonly isDuplicate: boolean;
}

export interface Rejected {
  readonly kind: 'rejected';
  readonly errorCode: number;
  readonly message: string;
  readonly recordErrors: readonly RecordError[];
}

export function appended(
  firstOffset: number,
  lastOffset: number,
  logAppendTimeMs: number,
  isDuplicate: boolean,
): Appended {
  return { kind: 'appended', errorCode: 0, firstOffset, lastOffset, logAppendTimeMs, isDuplicate };
}

const NO_RECORD_ERRORS: readonly RecordError[] = [];

export function rejected(errorCode: number, message: string, recordErrors = NO_RECORD_ERRORS): Rejected {
  return { kind: 'rejected', errorCode, message, recordErrors };
}
