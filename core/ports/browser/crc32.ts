/** Browser shim for `crc32` of `node:zlib`, based on `crc-32`. It is unsigned, and can continue an earlier value. */
import ieee from 'crc-32/crc32.js';

export function crc32(data: string | Uint8Array, from = 0): number {
  return (typeof data === 'string' ? ieee.str(data, from) : ieee.buf(data, from)) >>> 0;
}
