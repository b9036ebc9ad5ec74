/**
 * Builds a compressed batch of JSON orders in the framing of Kafka's Java client. That client compresses as a stream,
 * so its frames do not say how large the content is, and a decoder cannot size its buffers from them.
 */
import { constants, zstdCompressSync } from 'node:zlib';
import { type CompressionType, compress } from '@mqlab/core/protocol/compression.ts';
import { RECORDS_OFFSET, RecordBatch, writeBatchHeader } from '@mqlab/core/protocol/record-batch.ts';
import { buildBatch } from '@mqlab/core/protocol/record-batch-builder.ts';
import { orderPayload } from '../../common/workload/orders.ts';
import { meanBytes, valuesOf } from '../../common/workload/payload.ts';
import type { PrebuiltBatch } from '../load/prebuilt-frames.ts';

const LZ4_BLOCK_BYTES = 64 * 1024;
const LZ4_HEADER_BYTES = 7;
const LZ4_END_MARK = Buffer.alloc(4);
const ZSTD_EMPTY_LAST_BLOCK = Buffer.from([1, 0, 0]);

/** `batchBytes` is the approximate size before compression. */
export function javaBatch(
  compression: CompressionType,
  batchBytes: number,
): PrebuiltBatch & { readonly uncompressedBytes: number } {
  const payload = orderPayload();
  const values = valuesOf(payload).slice(0, Math.max(1, Math.floor(batchBytes / meanBytes(payload))));
  const timestamp = Date.now();
  const plain = new RecordBatch(buildBatch({ records: values.map((value) => ({ timestamp, key: null, value })) }));
  const data = compressAsStream(compression, plain.recordBytes);
  const bytes = Buffer.concat([Buffer.alloc(RECORDS_OFFSET), data]);
  writeBatchHeader(bytes, 0, data.length, {
    baseOffset: 0,
    partitionLeaderEpoch: -1,
    compression,
    lastOffsetDelta: values.length - 1,
    baseTimestamp: timestamp,
    maxTimestamp: timestamp,
    producerId: -1,
    producerEpoch: -1,
    baseSequence: -1,
    recordCount: values.length,
  });
  return { bytes, records: values.length, uncompressedBytes: plain.bytes };
}

function compressAsStream(compression: CompressionType, data: Buffer): Buffer {
  if (compression === 'zstd')
    return Buffer.concat([zstdCompressSync(data, { finishFlush: constants.ZSTD_e_flush }), ZSTD_EMPTY_LAST_BLOCK]);
  if (compression !== 'lz4') return compress(compression, data);
  const parts: Buffer[] = [];
  for (let at = 0; at < data.length; at += LZ4_BLOCK_BYTES) {
    const frame = compress('lz4', data.subarray(at, at + LZ4_BLOCK_BYTES));
    parts.push(frame.subarray(at === 0 ? 0 : LZ4_HEADER_BYTES, -LZ4_END_MARK.length));
  }
  return Buffer.concat([...parts, LZ4_END_MARK]);
}
