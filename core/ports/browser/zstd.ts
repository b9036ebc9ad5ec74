/**
 * A Zstandard fallback for runtimes without one. It decompresses with `fzstd`, and writes valid but uncompressed
 * frames.
 */
import { Decompress } from 'fzstd';

const MAGIC = [0x28, 0xb5, 0x2f, 0xfd];
/** A single-segment frame with a four-byte content size. */
const DESCRIPTOR = 0xa0;
const BLOCK_BYTES_MAX = 128 * 1024;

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
  stream.push(bytes, true);
  if (!isWhole) throw new Error('unexpected end of the frame');
  return Buffer.concat(parts);
}
