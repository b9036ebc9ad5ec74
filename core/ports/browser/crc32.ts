/** Browser shim for `crc32` of `node:zlib`, based on `crc-32`. It is unsigned, and can continue an earlier value. */
import ieee from 'crc-32/crc32.js';
import castagnoli from 'crc-32/crc32c.js';

function checksum(table: typeof ieee, data: string | Uint8Array, from: number): number {
  return (typeof data === 'string' ? table.str(data, from) : table.buf(data, from)) >>> 0;
}

export function crc32(data: string | Uint8Array, from = 0): number {
  return checksum(ieee, data, from);
}

/** @deprecated Use `crc32c` of `core/addons/crc32c.ts`, which also runs in a browser. */
export function crc32c(data: string | Uint8Array, from = 0): number {
  return checksum(castagnoli, data, from);
}
