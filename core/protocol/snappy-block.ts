import { snappyCodec } from '../addons/codecs.ts';
import { WireError } from './wire-error.ts';

/**
 * Snappy as Kafka clients use it: blocks in the xerial framing or, from some clients, one raw block.
 *
 *     8 bytes  82 53 4e 41 50 50 59 00   magic
 *     i32      1                         version
 *     i32      1                         oldest version that can read this
 *     then for each block: i32 length, a snappy block of that length
 *
 * A block starts with its decompressed length, which the library allocates without checking. That length is therefore
 * checked against the limit and against the block's maximum expansion (64 bytes from 3).
 */
const MAGIC = Buffer.from([0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0x00]);
const VERSION = 1;
export const HEADER_BYTES = MAGIC.length + 8;
/** The block size of the Java client. Readers allocate memory per block. */
const BLOCK_BYTES = 32 * 1024;
const EXPANSION_MAX = 22;

export function compressSnappy(bytes: Buffer): Buffer {
  const header = Buffer.alloc(HEADER_BYTES);
  MAGIC.copy(header);
  header.writeInt32BE(VERSION, MAGIC.length);
  header.writeInt32BE(VERSION, MAGIC.length + 4);
  const parts: Buffer[] = [header];
  for (let at = 0; at < bytes.length; at += BLOCK_BYTES) {
    const block = snappyCodec().compress(bytes.subarray(at, at + BLOCK_BYTES));
    const length = Buffer.allocUnsafe(4);
    length.writeInt32BE(block.length);
    parts.push(length, block);
  }
  return Buffer.concat(parts);
}

/** Throws WireError, or the library's error for a corrupt block. */
export function decompressSnappy(bytes: Buffer, bytesMax: number): Buffer {
  if (!isXerial(bytes)) return decompressBlock(bytes, bytesMax);
  const parts: Buffer[] = [];
  let total = 0;
  let at = HEADER_BYTES;
  while (at < bytes.length) {
    if (bytes.length - at < 4) throw new WireError('snappy: truncated block header');
    const length = bytes.readInt32BE(at);
    at += 4;
    if (length < 1 || length > bytes.length - at) throw new WireError(`snappy: invalid block size ${length}`);
    const part = decompressBlock(bytes.subarray(at, at + length), bytesMax - total);
    parts.push(part);
    total += part.length;
    at += length;
  }
  return parts.length === 1 ? parts[0]! : Buffer.concat(parts, total);
}

export function isXerial(bytes: Buffer): boolean {
  return bytes.length >= HEADER_BYTES && MAGIC.compare(bytes, 0, MAGIC.length) === 0;
}

function decompressBlock(block: Buffer, bytesMax: number): Buffer {
  const length = declaredBytes(block);
  if (length > bytesMax) throw new WireError(`snappy: ${length} bytes, at most ${bytesMax} allowed`);
  if (length > block.length * EXPANSION_MAX)
    throw new WireError(`snappy: a block of ${block.length} bytes cannot expand to ${length}`);
  return snappyCodec().decompress(block);
}

function declaredBytes(block: Buffer): number {
  let value = 0;
  for (let i = 0; i < 5 && i < block.length; i++) {
    const byte = block[i]!;
    value += (byte & 0x7f) * 2 ** (7 * i);
    if (byte < 0x80) return value;
  }
  throw new WireError('snappy: block has no valid length');
}
