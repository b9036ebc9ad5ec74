import { ErrorCode } from './errors.ts';
import { borrowRecordData, DECOMPRESSED_BYTES_MAX } from './record.ts';
import type { RecordBatch } from './record-batch.ts';
import { RecordCursor } from './record-cursor.ts';
import { WireError } from './wire-error.ts';

/**
 * Validates the records of a produced batch, decompressing if necessary, without allocating record objects.
 *
 * Undecodable data is CORRUPT_MESSAGE. A batch that breaks a rule is INVALID_RECORD or INVALID_TIMESTAMP, with the
 * offending records. The caller checks the CRC, size limits, producer sequence and control flag.
 */
interface RecordRules {
  /** The topic is compacted, so records without a key are rejected. */
  readonly isCompacted?: boolean;
  /** The allowed timestamp range. −1 (no timestamp) is always accepted. Omit the range for LogAppendTime. */
  readonly timestampMin?: number;
  readonly timestampMax?: number;
  /** The largest decompressed size. */
  readonly decompressedBytesMax?: number;
}

type RecordsVerdict =
  | {
      readonly kind: 'valid';
      /**
       * The records' max timestamp, and the offset delta of the first record that has it. If it differs from the
       * header's, the caller must correct the header.
       */
      readonly maxTimestamp: number;
      readonly maxTimestampOffsetDelta: number;
      readonly decompressedBytes: number;
    }
  | {
      readonly kind: 'invalid';
      readonly errorCode: ErrorCode;
      readonly message: string;
      /** The offending records by index in the batch, as in ProduceResponse. */
      readonly recordErrors: readonly { readonly batchIndex: number; readonly batchIndexErrorMessage: string }[];
    };

/** The most record errors in one response. */
const RECORD_ERRORS_MAX = 100;
const NO_TIMESTAMP = -1;

export function validateRecords(batch: RecordBatch, rules: RecordRules = {}): RecordsVerdict {
  const recordCount = batch.recordCount;
  if (recordCount < 1 || recordCount !== batch.lastOffsetDelta + 1) {
    return invalid(
      ErrorCode.INVALID_RECORD,
      `the record count ${recordCount} does not match the last offset delta ${batch.lastOffsetDelta}`,
    );
  }
  try {
    const data = borrowRecordData(batch, rules.decompressedBytesMax ?? DECOMPRESSED_BYTES_MAX);
    return walk(batch, new RecordCursor(data, recordCount), data.length, rules);
  } catch (error) {
    if (error instanceof WireError) return invalid(ErrorCode.CORRUPT_MESSAGE, error.message);
    throw error;
  }
}

function walk(batch: RecordBatch, cursor: RecordCursor, decompressedBytes: number, rules: RecordRules): RecordsVerdict {
  const timestampMin = rules.timestampMin ?? Number.NEGATIVE_INFINITY;
  const timestampMax = rules.timestampMax ?? Number.POSITIVE_INFINITY;
  const baseTimestamp = batch.baseTimestamp;
  const errors: { batchIndex: number; batchIndexErrorMessage: string }[] = [];
  let isTimeFault = false;
  let maxTimestamp = Number.NEGATIVE_INFINITY;
  let maxTimestampOffsetDelta = -1;
  for (let index = 0; cursor.next(); index++) {
    if (cursor.offsetDelta !== index) {
      return invalid(ErrorCode.INVALID_RECORD, `record ${index} has the offset delta ${cursor.offsetDelta}`);
    }
    const timestamp = baseTimestamp + cursor.timestampDelta;
    if (timestamp > maxTimestamp) {
      maxTimestamp = timestamp;
      maxTimestampOffsetDelta = index;
    }
    const isOutside = timestamp !== NO_TIMESTAMP && (timestamp < timestampMin || timestamp > timestampMax);
    const isKeyMissing = rules.isCompacted === true && !cursor.hasKey;
    if ((isOutside || isKeyMissing) && errors.length < RECORD_ERRORS_MAX) {
      isTimeFault ||= isOutside;
      const fault = isKeyMissing
        ? 'a compacted topic does not accept records without a key'
        : `timestamp ${timestamp} is out of bounds`;
      errors.push({ batchIndex: index, batchIndexErrorMessage: fault });
    }
  }
  if (errors.length > 0) {
    const errorCode = isTimeFault ? ErrorCode.INVALID_TIMESTAMP : ErrorCode.INVALID_RECORD;
    return { kind: 'invalid', errorCode, message: errors[0]!.batchIndexErrorMessage, recordErrors: errors };
  }
  return { kind: 'valid', maxTimestamp, maxTimestampOffsetDelta, decompressedBytes };
}

function invalid(errorCode: ErrorCode, message: string): RecordsVerdict {
  return { kind: 'invalid', errorCode, message, recordErrors: [] };
}
