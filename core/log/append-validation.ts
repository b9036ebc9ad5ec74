import { compress, decompress } from '../protocol/compression.ts';
import { ErrorCode } from '../protocol/errors.ts';
import {
  BATCH_HEADER_BYTES,
  batchBytesAt,
  LOG_OVERHEAD_BYTES,
  MAGIC_V2,
  RECORDS_OFFSET,
  RecordBatch,
  writeBatchHeader,
} from '../protocol/record-batch.ts';
import { validateRecords } from '../protocol/record-validation.ts';
import { WireError } from '../protocol/wire-error.ts';
import { type AppendOrigin, type RecordError, type Rejected, rejected } from './append-result.ts';
import { isCompacted, type LogConfig } from './log-config.ts';

/**
 * Validates and adjusts a batch on the leader before offsets are assigned, like Kafka's LogValidator. Only magic 2 is
 * supported.
 *
 * Every record of a client batch is checked, decompressed if necessary, without allocating record objects. A valid CRC
 * only proves that the bytes arrived intact. Coordinator batches are trusted.
 *
 * The received bytes are modified in place: the timestamp type under LogAppendTime, an incorrect max timestamp, and the
 * CRC.
 */
interface ValidBatch {
  readonly kind: 'valid';
  /** The view given, or one over new bytes when the batch was recompressed. */
  readonly batch: RecordBatch;
  readonly logAppendTimeMs: number;
}

const NO_TIMESTAMP = -1;
/** The largest decompressed batch size. It equals the default of socket.request.max.bytes. */
const DECOMPRESSED_BYTES_MAX = 100 * 1024 * 1024;

export function validateBatch(
  records: Buffer,
  origin: AppendOrigin,
  config: LogConfig,
  nowMs: number,
): ValidBatch | Rejected {
  try {
    return validate(records, origin, config, nowMs);
  } catch (error) {
    if (error instanceof WireError) return invalid(`Cannot decode the records of the batch: ${error.message}.`);
    throw error;
  }
}

function validate(records: Buffer, origin: AppendOrigin, config: LogConfig, nowMs: number): ValidBatch | Rejected {
  const framing = checkFraming(records);
  if (framing !== null) return framing;
  let batch = new RecordBatch(records);
  const refused = checkHeader(batch, records.length, origin, config);
  if (refused !== null) return refused;
  const isClient = origin === 'client';
  if (isClient) {
    const content = checkRecords(batch, config, nowMs);
    if (content !== null) return content;
  }
  let logAppendTimeMs = NO_TIMESTAMP;
  const wanted = config.compressionType === 'uncompressed' ? 'none' : config.compressionType;
  if (wanted !== 'producer' && wanted !== batch.compression && !batch.isControl) {
    batch = recompress(batch, wanted, config);
    if (batch.bytes > config.maxMessageBytes) return tooLarge(batch.bytes, config.maxMessageBytes);
  }
  if (config.messageTimestampType === 'LogAppendTime') {
    batch.setLogAppendTime(nowMs);
    logAppendTimeMs = nowMs;
  }
  if (batch.bytes > config.segmentBytes) {
    return rejected(
      ErrorCode.RECORD_LIST_TOO_LARGE,
      `The batch is ${batch.bytes} bytes, which exceeds segment.bytes (${config.segmentBytes}).`,
    );
  }
  return { kind: 'valid', batch, logAppendTimeMs };
}

function invalid(message: string, recordErrors?: readonly RecordError[]): Rejected {
  return rejected(ErrorCode.INVALID_RECORD, message, recordErrors);
}

function tooLarge(bytes: number, bytesMax: number): Rejected {
  return rejected(
    ErrorCode.MESSAGE_TOO_LARGE,
    `The batch is ${bytes} bytes, which exceeds max.message.bytes (${bytesMax}).`,
  );
}

/** Requires exactly one complete batch with magic 2. */
function checkFraming(records: Buffer): Rejected | null {
  if (records.length < LOG_OVERHEAD_BYTES + 5) {
    return invalid(`Exactly one record batch is expected; ${records.length} bytes are too few for a batch.`);
  }
  const bytes = batchBytesAt(records, 0);
  const magic = new RecordBatch(records).magic;
  if (magic !== MAGIC_V2) return invalid(`The batch has magic ${magic}; only magic ${MAGIC_V2} is supported.`);
  if (bytes < BATCH_HEADER_BYTES || bytes > records.length) {
    return invalid(
      `Exactly one record batch is expected; the first declares ${bytes} bytes, but ${records.length} were received.`,
    );
  }
  if (bytes < records.length) return invalid('Exactly one record batch is expected; found more data after the first.');
  return null;
}

function checkHeader(batch: RecordBatch, bytes: number, origin: AppendOrigin, config: LogConfig): Rejected | null {
  if (bytes > config.maxMessageBytes) return tooLarge(bytes, config.maxMessageBytes);
  if (!batch.isCrcValid) {
    return rejected(ErrorCode.CORRUPT_MESSAGE, `The batch's CRC ${batch.crc} does not match its contents.`);
  }
  const count = batch.recordCount;
  if (batch.lastOffsetDelta < 0 || count <= 0 || count !== batch.lastOffsetDelta + 1) {
    return invalid(`The record count ${count} does not match the last offset delta ${batch.lastOffsetDelta}.`);
  }
  if (batch.compression === undefined)
    return invalid(`The batch's attributes ${batch.attributes} specify an unknown compression type.`);
  if (origin === 'client') {
    if (batch.baseOffset !== 0) return invalid(`The base offset should be 0, not ${batch.baseOffset}.`);
    if (batch.isControl) return invalid('Clients may not write control records.');
    if (batch.hasProducerId && batch.baseSequence < 0) {
      return invalid(`The batch has a producer id but an invalid base sequence ${batch.baseSequence}.`);
    }
  }
  return null;
}

/**
 * Checks that every record can be decoded, so that consumers, the cleaner and the indexes never meet one that cannot.
 * Corrects the batch's max timestamp, on which retention and the time index depend.
 */
function checkRecords(batch: RecordBatch, config: LogConfig, nowMs: number): Rejected | null {
  const hasCreateTime = config.messageTimestampType === 'CreateTime';
  if (hasCreateTime && batch.isLogAppendTime) {
    return rejected(ErrorCode.INVALID_TIMESTAMP, 'A producer may not set the timestamp type to LogAppendTime.');
  }
  const verdict = validateRecords(batch, {
    isCompacted: isCompacted(config),
    timestampMin: hasCreateTime ? nowMs - config.messageTimestampBeforeMaxMs : undefined,
    timestampMax: hasCreateTime ? nowMs + config.messageTimestampAfterMaxMs : undefined,
    decompressedBytesMax: DECOMPRESSED_BYTES_MAX,
  });
  if (verdict.kind === 'valid') {
    if (hasCreateTime && verdict.maxTimestamp !== batch.maxTimestamp) batch.setMaxTimestamp(verdict.maxTimestamp);
    return null;
  }
  const recordErrors = verdict.recordErrors.map(({ batchIndex, batchIndexErrorMessage: message }) => ({
    batchIndex,
    message,
  }));
  if (verdict.errorCode === ErrorCode.INVALID_TIMESTAMP) {
    const message = 'One or more records have been rejected due to invalid timestamp.';
    return rejected(ErrorCode.INVALID_TIMESTAMP, message, recordErrors);
  }
  const message =
    recordErrors.length > 0 ? 'One or more records have no key.' : `Invalid records in the batch: ${verdict.message}.`;
  return rejected(ErrorCode.INVALID_RECORD, message, recordErrors);
}

/** Recompresses the records with another codec, and keeps the other header fields. */
function recompress(
  batch: RecordBatch,
  compression: 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd',
  config: LogConfig,
): RecordBatch {
  const plain = decompress(batch.compression!, batch.recordBytes, DECOMPRESSED_BYTES_MAX);
  const block = compression === 'none' ? plain : compress(compression, plain, config.compressionLevel);
  const buffer = Buffer.allocUnsafe(RECORDS_OFFSET + block.length);
  buffer.set(block, RECORDS_OFFSET);
  return writeBatchHeader(buffer, 0, block.length, {
    baseOffset: batch.baseOffset,
    partitionLeaderEpoch: batch.partitionLeaderEpoch,
    compression,
    isLogAppendTime: batch.isLogAppendTime,
    isTransactional: batch.isTransactional,
    isControl: batch.isControl,
    hasDeleteHorizon: batch.hasDeleteHorizon,
    lastOffsetDelta: batch.lastOffsetDelta,
    baseTimestamp: batch.baseTimestamp,
    maxTimestamp: batch.maxTimestamp,
    producerId: batch.producerId,
    producerEpoch: batch.producerEpoch,
    baseSequence: batch.baseSequence,
    recordCount: batch.recordCount,
  });
}
