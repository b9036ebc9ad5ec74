import { decompress, decompressBorrowed } from './compression.ts';
import { BATCH_HEADER_BYTES, batchBytesAt, MAGIC_V2, type RecordBatch } from './record-batch.ts';
import { RecordCursor, type RecordHeader } from './record-cursor.ts';
import { WireError } from './wire-error.ts';

/** A decoded record, for clients, coordinators and tests. The broker's produce and fetch paths create none. */
export interface Record {
  readonly offset: number;
  /** Milliseconds since the epoch; the batch's largest timestamp where the batch has log append time. */
  readonly timestamp: number;
  /** Key and value are views of the batch, or of its decompressed data. */
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: readonly RecordHeader[];
}

/** The default limit on a batch's decompressed size. */
export const DECOMPRESSED_BYTES_MAX = 256 * 1024 * 1024;

/** The decompressed record data of a batch. Throws WireError. */
export function recordDataOf(batch: RecordBatch, bytesMax = DECOMPRESSED_BYTES_MAX): Buffer {
  return dataOf(batch, bytesMax, decompress);
}

/** Like `recordDataOf`, but without allocating. The result is valid only until the next decompression. */
export function borrowRecordData(batch: RecordBatch, bytesMax = DECOMPRESSED_BYTES_MAX): Buffer {
  return dataOf(batch, bytesMax, decompressBorrowed);
}

function dataOf(batch: RecordBatch, bytesMax: number, decode: typeof decompress): Buffer {
  checkFrame(batch);
  const compression = batch.compression;
  if (compression === undefined) throw new WireError(`unknown compression type ${batch.attributes & 7}`);
  const stored = batch.recordBytes;
  return stored.length === 0 ? stored : decode(compression, stored, bytesMax);
}

function checkFrame(batch: RecordBatch): void {
  const left = batch.buffer.length - batch.position;
  if (left < BATCH_HEADER_BYTES) throw new WireError(`incomplete batch header of ${left} bytes`);
  const bytes = batchBytesAt(batch.buffer, batch.position);
  if (bytes < BATCH_HEADER_BYTES || bytes > left)
    throw new WireError(`invalid batch size ${bytes} with ${left} bytes remaining`);
  if (batch.magic !== MAGIC_V2) throw new WireError(`unsupported magic ${batch.magic}`);
}

/**
 * Decodes the records of a batch, including control records. It does not check the CRC, so check `isCrcValid` first for
 * untrusted data. Throws WireError for inconsistent lengths, counts or offsets, and for trailing bytes.
 */
export function* recordsOf(batch: RecordBatch, bytesMax = DECOMPRESSED_BYTES_MAX): Generator<Record, void, undefined> {
  const cursor = new RecordCursor(recordDataOf(batch, bytesMax), batch.recordCount);
  const { baseOffset, baseTimestamp, lastOffsetDelta } = batch;
  const appendTime = batch.isLogAppendTime ? batch.maxTimestamp : undefined;
  let previous = -1;
  while (cursor.next()) {
    const { offsetDelta } = cursor;
    if (offsetDelta <= previous || offsetDelta > lastOffsetDelta) {
      throw new WireError(
        `invalid offset delta ${offsetDelta} after ${previous}; the last offset delta is ${lastOffsetDelta}`,
      );
    }
    previous = offsetDelta;
    yield {
      offset: baseOffset + offsetDelta,
      timestamp: appendTime ?? baseTimestamp + cursor.timestampDelta,
      key: cursor.key,
      value: cursor.value,
      headers: cursor.headers(),
    };
  }
}
