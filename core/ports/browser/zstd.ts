/**
 * A Zstandard fallback for runtimes without one. It decompresses with `fzstd`, and writes valid but uncompressed
 * frames.
 */
import { Decompress } from 'fzstd';

const MAGIC = [0x28, 0xb5, 0x2f, 0xfd];
/** A single-segment frame with a four-byte content size. */
const DESCRIPTOR = 0xa0;
const BLOCK_BYTES_MAX = 128 * 1024;
const DESCRIPTOR_AT = 4;
const WINDOW_AT = 5;
/** The bits of a descriptor for a single segment and for a dictionary id. */
const NO_PLAIN_WINDOW = 0x23;
const CONTENT_SIZE_BYTES = [0, 2, 4, 8];
const WINDOW_LOG_MIN = 10;
const BLOCK_HEADER_BYTES = 3;
const RLE_BLOCK = 1;

export function frameOf(bytes: Uint8Array): Buffer {
  const head = Buffer.from([...MAGIC, DESCRIPTOR, 0, 0, 0, 0]);
  head.writeUInt32LE(bytes.length, 5);
  const parts: Uint8Array[] = [head];
  let from = 0;
  do {
    const block = bytes.subarray(from, from + BLOCK_BYTES_MAX);
    from += block.length;
    const isLast = from >= bytes.length ? 1 : 0;
    const header = Buffer.alloc(3);
    header.writeUIntLE(block.length * 8 + isLast, 0, 3);
    parts.push(header, block);
  } while (from < bytes.length);
  return Buffer.concat(parts);
}

/**
 * `fzstd` allocates the declared window for each frame, and shifts it after each block. Kafka's Java producer declares
 * 2 MiB for any batch. No match reaches further back than the content is long, so this declares only that much.
 */
export function withSmallWindow(bytes: Uint8Array): Uint8Array {
  const descriptor = bytes[DESCRIPTOR_AT] ?? NO_PLAIN_WINDOW;
  if (MAGIC.some((byte, at) => bytes[at] !== byte) || (descriptor & NO_PLAIN_WINDOW) !== 0) return bytes;
  let blocks = 0;
  for (let at = WINDOW_AT + 1 + CONTENT_SIZE_BYTES[descriptor >> 6]!, isLast = false; !isLast;) {
    if (at + BLOCK_HEADER_BYTES > bytes.length) return bytes;
    const header = bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16);
    const size = header >> 3;
    isLast = (header & 1) === 1;
    at += BLOCK_HEADER_BYTES + (((header >> 1) & 3) === RLE_BLOCK ? 1 : size);
    if (size > 0) blocks++;
  }
  const window = (Math.ceil(Math.log2(Math.max(1, blocks) * BLOCK_BYTES_MAX)) - WINDOW_LOG_MIN) << 3;
  if (window >= bytes[WINDOW_AT]!) return bytes;
  const copy = Buffer.from(bytes);
  copy[WINDOW_AT] = window;
  return copy;
}

export function contentOf(bytes: Uint8Array, { maxOutputLength = Number.POSITIVE_INFINITY } = {}): Buffer {
  const parts: Uint8Array[] = [];
  let length = 0;
  let isWhole = false;
  const stream = new Decompress((part, isLast) => {
    length += part.length;
    if (length > maxOutputLength) throw new RangeError(`Cannot create a Buffer larger than ${maxOutputLength} bytes`);
    parts.push(part);
    isWhole ||= isLast === true;
  });
  stream.push(withSmallWindow(bytes), true);
  if (!isWhole) throw new Error('unexpected end of the frame');
  return Buffer.concat(parts);
}
