import type { File } from '../ports/files.ts';
import { BATCH_HEADER_BYTES, batchBytesAt, MAGIC_V2, RecordBatch } from '../protocol/record-batch.ts';

/**
 * Iterates over the batches of a segment file. `scanHeaders` reads only headers. `scanBatches` reads and validates
 * everything, and reports where the valid data ends. Both pass views of their own buffer, which are valid only during
 * the callback.
 */
/** A file, or a segment whose handle may change between reads (`Segment.reader`). */
export type BatchSource = Pick<File, 'path' | 'size' | 'readInto'>;

const HEADER_CHUNK_BYTES = 4096;
const CHUNK_BYTES = 1024 * 1024;

/**
 * The scan buffer, reused between scans and null while in use. Without it, a thousand recoveries would allocate and
 * zero a gigabyte.
 */
let spareChunk: Buffer | null = null;

/**
 * Calls `visit` for each batch from `position` (a batch start) to `limit`, until it returns false. Batch sizes were
 * validated on append or recovery, so an invalid size throws.
 */
export function scanHeaders(
  file: BatchSource,
  position: number,
  limit: number,
  visit: (batch: RecordBatch, position: number, bytes: number) => boolean,
): void {
  if (limit - position < BATCH_HEADER_BYTES) return;
  const buffer = Buffer.allocUnsafe(HEADER_CHUNK_BYTES);
  let at = position;
  let chunkStart = position;
  let chunkEnd = position;
  while (limit - at >= BATCH_HEADER_BYTES) {
    if (at + BATCH_HEADER_BYTES > chunkEnd) {
      const read = file.readInto(buffer.subarray(0, Math.min(HEADER_CHUNK_BYTES, limit - at)), at);
      if (read < BATCH_HEADER_BYTES)
        throw new Error(`${file.path}: expected a batch header at position ${at}, read only ${read} bytes`);
      chunkStart = at;
      chunkEnd = at + read;
    }
    const batch = new RecordBatch(buffer, at - chunkStart);
    const bytes = batch.bytes;
    if (bytes < BATCH_HEADER_BYTES || batch.magic !== MAGIC_V2) {
      throw new Error(`${file.path}: no batch at position ${at}`);
    }
    if (!visit(batch, at, bytes)) return;
    at += bytes;
  }
}

const headerBuffer = Buffer.allocUnsafe(BATCH_HEADER_BYTES);

/**
 * Returns the header of the batch at `position`, or null if there is no valid header. It is valid until the next call.
 */
export function headerAt(file: BatchSource, position: number): RecordBatch | null {
  if (position < 0 || file.size - position < BATCH_HEADER_BYTES) return null;
  if (file.readInto(headerBuffer, position) < BATCH_HEADER_BYTES) return null;
  const batch = new RecordBatch(headerBuffer);
  const { bytes } = batch;
  return batch.magic === MAGIC_V2 && bytes >= BATCH_HEADER_BYTES && bytes <= file.size - position ? batch : null;
}

/**
 * Checks an index entry: whether a batch with a base offset of at most `offsetMax` starts at `position`. Index files
 * have no checksum, and a position that is too high would silently skip records.
 */
export function isBatchStart(file: BatchSource, position: number, offsetMax: number): boolean {
  if (position === 0) return true;
  const header = headerAt(file, position);
  return header !== null && header.baseOffset <= offsetMax;
}

/** Reads the whole batch at `position` into a new buffer. */
export function readBatch(file: BatchSource, position: number, bytes: number): RecordBatch {
  const buffer = Buffer.allocUnsafe(bytes);
  const read = file.readInto(buffer, position);
  if (read < bytes) throw new Error(`${file.path}: expected ${bytes} bytes at position ${position}, read ${read}`);
  return new RecordBatch(buffer);
}

interface ScanResult {
  /** The length of the file's prefix of complete, valid batches. */
  readonly validBytes: number;
  /** Why the scan stopped early, or null. */
  readonly problem: string | null;
}

/**
 * Validates every batch from `position` (size, magic, CRC, offsets increasing from `offsetMin`) and calls `visit` for
 * each valid one.
 */
export function scanBatches(
  file: BatchSource,
  position: number,
  offsetMin: number,
  visit: (batch: RecordBatch, position: number, bytes: number) => void,
): ScanResult {
  if (file.size === position) return { validBytes: position, problem: null };
  const chunk = spareChunk ?? Buffer.allocUnsafeSlow(CHUNK_BYTES);
  spareChunk = null;
  try {
    return scanInto(chunk, file, position, offsetMin, visit);
  } finally {
    spareChunk = chunk;
  }
}

/** Switches to a larger buffer if a batch does not fit. */
function scanInto(
  buffer: Buffer,
  file: BatchSource,
  position: number,
  offsetMin: number,
  visit: (batch: RecordBatch, position: number, bytes: number) => void,
): ScanResult {
  const size = file.size;
  let chunkStart = position;
  let chunkEnd = position;
  let at = position;
  let nextOffset = offsetMin;
  const fill = (bytes: number): boolean => {
    if (at + bytes <= chunkEnd) return true;
    if (bytes > buffer.length) buffer = Buffer.allocUnsafeSlow(bytes);
    chunkStart = at;
    chunkEnd = at + file.readInto(buffer.subarray(0, Math.min(buffer.length, size - at)), at);
    return at + bytes <= chunkEnd;
  };
  while (at < size) {
    if (!fill(BATCH_HEADER_BYTES)) return { validBytes: at, problem: `incomplete batch header of ${size - at} bytes` };
    const bytes = batchBytesAt(buffer, at - chunkStart);
    if (bytes < BATCH_HEADER_BYTES) return { validBytes: at, problem: `invalid batch size ${bytes}` };
    if (bytes > size - at)
      return { validBytes: at, problem: `incomplete batch: expected ${bytes} bytes, found ${size - at}` };
    if (!fill(bytes)) return { validBytes: at, problem: 'the file is shorter than its reported size' };
    const batch = new RecordBatch(buffer, at - chunkStart);
    if (batch.magic !== MAGIC_V2) return { validBytes: at, problem: `unsupported magic ${batch.magic}` };
    if (!batch.isCrcValid) return { validBytes: at, problem: 'CRC mismatch' };
    if (batch.baseOffset < nextOffset || batch.lastOffsetDelta < 0) {
      return { validBytes: at, problem: `base offset ${batch.baseOffset}, expected at least ${nextOffset}` };
    }
    visit(batch, at, bytes);
    nextOffset = batch.nextOffset;
    at += bytes;
  }
  return { validBytes: at, problem: null };
}
