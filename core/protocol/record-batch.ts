import { crc32c } from '../addons/crc32c.ts';
import { readInt16, readInt32, readInt64, writeInt16, writeInt32, writeInt64 } from './big-endian.ts';
import type { CompressionType } from './compression.ts';
import { WireError } from './wire-error.ts';

/**
 * A format v2 record batch, as a view of received or stored bytes. Fields are decoded on access.
 *
 *     offset  field                 type   inside the CRC
 *      0      baseOffset            i64    no
 *      8      batchLength           i32    no   bytes after this field
 *     12      partitionLeaderEpoch  i32    no
 *     16      magic                 i8     no   2
 *     17      crc                   u32    –    CRC-32C of 21..end
 *     21      attributes            i16    yes  0–2 codec, 3 timestamp type, 4 transactional, 5 control,
 *                                               6 delete horizon
 *     23      lastOffsetDelta       i32    yes
 *     27      baseTimestamp         i64    yes
 *     35      maxTimestamp          i64    yes
 *     43      producerId            i64    yes
 *     51      producerEpoch         i16    yes
 *     53      baseSequence          i32    yes
 *     57      recordCount           i32    yes
 *     61      records                      yes  compressed as one block
 *
 * The CRC does not cover the base offset and leader epoch, so the leader sets them in the received bytes. See Kafka's
 * "Message Format" documentation, KIP-98 and KIP-101.
 */
const BATCH_LENGTH_OFFSET = 8;
const PARTITION_LEADER_EPOCH_OFFSET = BATCH_LENGTH_OFFSET + 4;
const MAGIC_OFFSET = PARTITION_LEADER_EPOCH_OFFSET + 4;
const CRC_OFFSET = MAGIC_OFFSET + 1;
const ATTRIBUTES_OFFSET = CRC_OFFSET + 4;
const LAST_OFFSET_DELTA_OFFSET = ATTRIBUTES_OFFSET + 2;
const BASE_TIMESTAMP_OFFSET = LAST_OFFSET_DELTA_OFFSET + 4;
const MAX_TIMESTAMP_OFFSET = BASE_TIMESTAMP_OFFSET + 8;
const PRODUCER_ID_OFFSET = MAX_TIMESTAMP_OFFSET + 8;
const PRODUCER_EPOCH_OFFSET = PRODUCER_ID_OFFSET + 8;
const BASE_SEQUENCE_OFFSET = PRODUCER_EPOCH_OFFSET + 2;
const RECORD_COUNT_OFFSET = BASE_SEQUENCE_OFFSET + 4;
export const RECORDS_OFFSET = RECORD_COUNT_OFFSET + 4;

/** The bytes that `batchLength` does not count. */
export const LOG_OVERHEAD_BYTES = BATCH_LENGTH_OFFSET + 4;
/** The size of a batch without records; reading this many bytes is enough for every header field. */
export const BATCH_HEADER_BYTES = RECORDS_OFFSET;
export const MAGIC_V2 = 2;

const CODEC_MASK = 0x07;
const LOG_APPEND_TIME_FLAG = 0x08;
const TRANSACTIONAL_FLAG = 0x10;
const CONTROL_FLAG = 0x20;
const DELETE_HORIZON_FLAG = 0x40;

export const CODECS: readonly CompressionType[] = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];
export const NO_PRODUCER_ID = -1;
export const NO_SEQUENCE = -1;

/** The total size of the batch at `position`. Only its first 12 bytes need to be present. */
export function batchBytesAt(buffer: Buffer, position: number): number {
  return LOG_OVERHEAD_BYTES + readInt32(buffer, position + BATCH_LENGTH_OFFSET);
}

/**
 * An i64 from untrusted input may exceed 53 bits and is then rounded. That is safe, because any such value fails the
 * callers' range checks.
 */
export class RecordBatch {
  /** The buffer that holds the batch. It is shared, not copied. */
  readonly buffer: Buffer;
  /** Where the batch begins in `buffer`. */
  readonly position: number;

  constructor(buffer: Buffer, position = 0) {
    this.buffer = buffer;
    this.position = position;
  }

  /** The whole batch with its header. */
  get bytes(): number {
    return batchBytesAt(this.buffer, this.position);
  }

  get baseOffset(): number {
    return readInt64(this.buffer, this.position);
  }

  set baseOffset(value: number) {
    writeInt64(this.buffer, value, this.position);
  }

  get partitionLeaderEpoch(): number {
    return readInt32(this.buffer, this.position + PARTITION_LEADER_EPOCH_OFFSET);
  }

  set partitionLeaderEpoch(value: number) {
    writeInt32(this.buffer, value, this.position + PARTITION_LEADER_EPOCH_OFFSET);
  }

  get magic(): number {
    return this.buffer.readInt8(this.position + MAGIC_OFFSET);
  }

  get crc(): number {
    return this.buffer.readUInt32BE(this.position + CRC_OFFSET);
  }

  get attributes(): number {
    return readInt16(this.buffer, this.position + ATTRIBUTES_OFFSET);
  }

  /** Undefined for an unknown codec. */
  get compression(): CompressionType | undefined {
    return CODECS[this.attributes & CODEC_MASK];
  }

  get isLogAppendTime(): boolean {
    return (this.attributes & LOG_APPEND_TIME_FLAG) !== 0;
  }

  get isTransactional(): boolean {
    return (this.attributes & TRANSACTIONAL_FLAG) !== 0;
  }

  get isControl(): boolean {
    return (this.attributes & CONTROL_FLAG) !== 0;
  }

  get hasDeleteHorizon(): boolean {
    return (this.attributes & DELETE_HORIZON_FLAG) !== 0;
  }

  get lastOffsetDelta(): number {
    return readInt32(this.buffer, this.position + LAST_OFFSET_DELTA_OFFSET);
  }

  get lastOffset(): number {
    return this.baseOffset + this.lastOffsetDelta;
  }

  get nextOffset(): number {
    return this.lastOffset + 1;
  }

  /** Milliseconds since the epoch; the delete horizon when `hasDeleteHorizon`. */
  get baseTimestamp(): number {
    return readInt64(this.buffer, this.position + BASE_TIMESTAMP_OFFSET);
  }

  get maxTimestamp(): number {
    return readInt64(this.buffer, this.position + MAX_TIMESTAMP_OFFSET);
  }

  get producerId(): number {
    return readInt64(this.buffer, this.position + PRODUCER_ID_OFFSET);
  }

  get producerEpoch(): number {
    return readInt16(this.buffer, this.position + PRODUCER_EPOCH_OFFSET);
  }

  get baseSequence(): number {
    return readInt32(this.buffer, this.position + BASE_SEQUENCE_OFFSET);
  }

  /** Wraps from 2^31−1 to 0. */
  get lastSequence(): number {
    const base = this.baseSequence;
    return base === NO_SEQUENCE ? NO_SEQUENCE : (base + this.lastOffsetDelta) % 0x8000_0000;
  }

  get recordCount(): number {
    return readInt32(this.buffer, this.position + RECORD_COUNT_OFFSET);
  }

  get hasProducerId(): boolean {
    return this.producerId > NO_PRODUCER_ID;
  }

  /** The records as stored: compressed where the batch is. */
  get recordBytes(): Buffer {
    return this.buffer.subarray(this.position + RECORDS_OFFSET, this.position + this.bytes);
  }

  /** The batch as a Buffer over the same memory. */
  get view(): Buffer {
    const { buffer, position, bytes } = this;
    return position === 0 && bytes === buffer.length ? buffer : buffer.subarray(position, position + bytes);
  }

  computeCrc(): number {
    return crc32c(this.buffer.subarray(this.position + ATTRIBUTES_OFFSET, this.position + this.bytes));
  }

  get isCrcValid(): boolean {
    return this.computeCrc() === this.crc;
  }

  /** Sets the max timestamp and recomputes the CRC. */
  setMaxTimestamp(timestampMs: number): void {
    writeInt64(this.buffer, timestampMs, this.position + MAX_TIMESTAMP_OFFSET);
    this.buffer.writeUInt32BE(this.computeCrc(), this.position + CRC_OFFSET);
  }

  /** Sets the timestamp type to LogAppendTime and the max timestamp, and recomputes the CRC. */
  setLogAppendTime(timestampMs: number): void {
    writeInt16(this.buffer, this.attributes | LOG_APPEND_TIME_FLAG, this.position + ATTRIBUTES_OFFSET);
    writeInt64(this.buffer, timestampMs, this.position + MAX_TIMESTAMP_OFFSET);
    this.buffer.writeUInt32BE(this.computeCrc(), this.position + CRC_OFFSET);
  }
}

/** The fields of a batch header. */
interface BatchHeader {
  readonly baseOffset: number;
  readonly partitionLeaderEpoch: number;
  readonly compression: CompressionType;
  readonly isLogAppendTime?: boolean;
  readonly isTransactional?: boolean;
  readonly isControl?: boolean;
  readonly hasDeleteHorizon?: boolean;
  readonly lastOffsetDelta: number;
  readonly baseTimestamp: number;
  readonly maxTimestamp: number;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly baseSequence: number;
  readonly recordCount: number;
}

/** Writes the header and CRC for `recordBytes` of records that are already at `position + RECORDS_OFFSET`. */
export function writeBatchHeader(
  buffer: Buffer,
  position: number,
  recordBytes: number,
  header: BatchHeader,
): RecordBatch {
  writeInt64(buffer, header.baseOffset, position);
  writeInt32(buffer, RECORDS_OFFSET - LOG_OVERHEAD_BYTES + recordBytes, position + BATCH_LENGTH_OFFSET);
  writeInt32(buffer, header.partitionLeaderEpoch, position + PARTITION_LEADER_EPOCH_OFFSET);
  buffer.writeInt8(MAGIC_V2, position + MAGIC_OFFSET);
  const attributes =
    CODECS.indexOf(header.compression) |
    (header.isLogAppendTime ? LOG_APPEND_TIME_FLAG : 0) |
    (header.isTransactional ? TRANSACTIONAL_FLAG : 0) |
    (header.isControl ? CONTROL_FLAG : 0) |
    (header.hasDeleteHorizon ? DELETE_HORIZON_FLAG : 0);
  writeInt16(buffer, attributes, position + ATTRIBUTES_OFFSET);
  writeInt32(buffer, header.lastOffsetDelta, position + LAST_OFFSET_DELTA_OFFSET);
  writeInt64(buffer, header.baseTimestamp, position + BASE_TIMESTAMP_OFFSET);
  writeInt64(buffer, header.maxTimestamp, position + MAX_TIMESTAMP_OFFSET);
  writeInt64(buffer, header.producerId, position + PRODUCER_ID_OFFSET);
  writeInt16(buffer, header.producerEpoch, position + PRODUCER_EPOCH_OFFSET);
  writeInt32(buffer, header.baseSequence, position + BASE_SEQUENCE_OFFSET);
  writeInt32(buffer, header.recordCount, position + RECORD_COUNT_OFFSET);
  const batch = new RecordBatch(buffer, position);
  buffer.writeUInt32BE(batch.computeCrc(), position + CRC_OFFSET);
  return batch;
}

/**
 * Iterates over the consecutive batches in `buffer`. Stops before a truncated batch, with which a fetch response may
 * end. Throws WireError for an invalid size.
 */
export function* batchesIn(buffer: Buffer, position = 0, limit = buffer.length): Generator<RecordBatch> {
  let at = position;
  while (limit - at >= BATCH_HEADER_BYTES) {
    const bytes = batchBytesAt(buffer, at);
    if (bytes < BATCH_HEADER_BYTES) throw new WireError(`invalid batch size ${bytes} at position ${at}`);
    if (bytes > limit - at) return;
    yield new RecordBatch(buffer, at);
    at += bytes;
  }
}
