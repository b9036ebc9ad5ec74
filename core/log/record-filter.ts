import { compress } from '../protocol/compression.ts';
import { Reader } from '../protocol/reader.ts';
import { recordDataOf } from '../protocol/record.ts';
import { RECORDS_OFFSET, type RecordBatch, writeBatchHeader } from '../protocol/record-batch.ts';
import { varintBytes, varlongBytes, writeVarint, writeVarlong } from '../protocol/varint.ts';
import { WireError } from '../protocol/wire-error.ts';

/**
 * Rewrites a batch with fewer records, for compaction. The base and last offset, sequence, epochs, codec and timestamp
 * type are kept. Retained records keep their offsets and timestamps, and are copied verbatim from the key on.
 *
 * The delete horizon (KIP-534) is the time after which tombstones and the markers of empty transactions may be removed.
 * It is stored in the base timestamp field, so setting it rewrites the timestamp deltas.
 */
type RetainRecord = (key: Buffer | null, offset: number, hasValue: boolean) => boolean;

interface FilterOptions {
  readonly retain: RetainRecord;
  /** The horizon to set if the batch has none and either retains a tombstone or has `needsHorizon`. */
  readonly deleteHorizonMs: number;
  readonly needsHorizon: boolean;
}

interface Kept {
  readonly offsetDelta: number;
  readonly timestamp: number;
  /** The byte range from the key length to the end of the record. */
  readonly start: number;
  readonly end: number;
}

/**
 * Returns null if no record is retained, and the original bytes if nothing changes. Throws WireError for a corrupt
 * batch.
 */
export function filterBatch(batch: RecordBatch, options: FilterOptions): Buffer | null {
  const data = recordDataOf(batch);
  const kept: Kept[] = [];
  let hasTombstone = false;
  const { baseOffset, baseTimestamp, recordCount } = batch;
  const appendTimeMs = batch.isLogAppendTime ? batch.maxTimestamp : null;
  const reader = new Reader(data);
  for (let index = 0; index < recordCount; index++) {
    const length = reader.varint();
    const end = reader.position + length;
    if (length < 0 || end > data.length) throw new WireError(`invalid record size ${length}`);
    reader.skip(1);
    const timestampDelta = reader.varlong();
    const offsetDelta = reader.varint();
    const start = reader.position;
    const keyBytes = reader.varint();
    const key = keyBytes < 0 ? null : reader.view(keyBytes);
    const hasValue = reader.varint() >= 0;
    if (end < reader.position)
      throw new WireError(`the record ends at ${end}, but its value starts at ${reader.position}`);
    reader.skip(end - reader.position);
    if (!options.retain(key, baseOffset + offsetDelta, hasValue)) continue;
    if (!hasValue) hasTombstone = true;
    kept.push({ offsetDelta, timestamp: appendTimeMs ?? baseTimestamp + timestampDelta, start, end });
  }
  if (kept.length === 0) return null;
  const setsHorizon = !batch.hasDeleteHorizon && (hasTombstone || options.needsHorizon);
  if (kept.length === recordCount && !setsHorizon) return batch.view;
  // The output gets a new CRC, which must not hide existing corruption.
  if (!batch.isCrcValid) throw new WireError(`the batch at offset ${baseOffset} has a CRC mismatch`);
  const hasDeleteHorizon = setsHorizon || batch.hasDeleteHorizon;
  const base = setsHorizon ? options.deleteHorizonMs : batch.hasDeleteHorizon ? baseTimestamp : kept[0]!.timestamp;
  return rewrite(batch, data, kept, base, hasDeleteHorizon);
}

function rewrite(
  batch: RecordBatch,
  data: Buffer,
  kept: readonly Kept[],
  baseTimestamp: number,
  hasDeleteHorizon: boolean,
): Buffer {
  let recordBytes = 0;
  let maxTimestamp = -1;
  for (const record of kept) {
    const body = bodyBytes(record, baseTimestamp);
    recordBytes += varintBytes(body) + body;
    maxTimestamp = Math.max(maxTimestamp, record.timestamp);
  }
  const plain = Buffer.allocUnsafe(recordBytes);
  let at = 0;
  for (const record of kept) {
    at = writeVarint(plain, at, bodyBytes(record, baseTimestamp));
    plain[at++] = 0;
    at = writeVarlong(plain, at, record.timestamp - baseTimestamp);
    at = writeVarint(plain, at, record.offsetDelta);
    at += data.copy(plain, at, record.start, record.end);
  }
  const compression = batch.compression!;
  const block = compress(compression, plain);
  const buffer = Buffer.allocUnsafe(RECORDS_OFFSET + block.length);
  buffer.set(block, RECORDS_OFFSET);
  return writeBatchHeader(buffer, 0, block.length, {
    ...headerOf(batch),
    compression,
    hasDeleteHorizon,
    baseTimestamp,
    maxTimestamp: batch.isLogAppendTime ? batch.maxTimestamp : maxTimestamp,
    recordCount: kept.length,
  }).view;
}

function bodyBytes(record: Kept, baseTimestamp: number): number {
  const delta = varlongBytes(record.timestamp - baseTimestamp);
  return 1 + delta + varintBytes(record.offsetDelta) + record.end - record.start;
}

/**
 * The batch without its records. It preserves a producer's last sequence, or the offset up to which the log was
 * cleaned.
 */
export function emptyBatch(batch: RecordBatch): Buffer {
  return writeBatchHeader(Buffer.allocUnsafe(RECORDS_OFFSET), 0, 0, {
    ...headerOf(batch),
    compression: 'none',
    baseTimestamp: -1,
    maxTimestamp: batch.maxTimestamp,
    recordCount: 0,
  }).view;
}

function headerOf(batch: RecordBatch) {
  return {
    baseOffset: batch.baseOffset,
    partitionLeaderEpoch: batch.partitionLeaderEpoch,
    isLogAppendTime: batch.isLogAppendTime,
    isTransactional: batch.isTransactional,
    isControl: batch.isControl,
    lastOffsetDelta: batch.lastOffsetDelta,
    producerId: batch.producerId,
    producerEpoch: batch.producerEpoch,
    baseSequence: batch.baseSequence,
  };
}
