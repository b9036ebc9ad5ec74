/**
 * Browser shim for `@node-rs/crc32`, based on `crc-32`. Checksums are unsigned and can continue from a previous value.
 */

import ieee from 'crc-32/crc32.js';
import castagnoli from 'crc-32/crc32c.js';

type Bytes = string | Uint8Array;

function summed(table: typeof ieee, data: Bytes, from: number): number {
  return (typeof data === 'string' ? table.str(data, from) : table.buf(data, from)) >>> 0;
}

export function crc32c(data: Bytes, from = 0): number {
  return summed(castagnoli, data, from);
}

export function crc32(data: Bytes, from = 0): number {
  return summed(ieee, data, from);
}
