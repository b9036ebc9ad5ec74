import { crc32c as libraryCrc } from '@node-rs/crc32';
import { LANE_BYTES, type XorLoop, xorLoop } from './xor-loop.ts';

/**
 * CRC-32C. Long input is first folded, by XOR alone, into 3,344 bytes with the same checksum; the library does the rest.
 *
 * A CRC is a remainder, so adding a multiple of its polynomial changes nothing. x^209 + x^144 + x^54 + x^39 + x^14 + 1 is one, and stays one when x stands for a lane of
 * 128 bits (squaring doubles each exponent). So a lane may be dropped once it is XORed into those 65, 155, 170, 195 and 209 lanes further on; the last 209 are left.
 *
 *     memory   │ zeros │ body, padded in front to whole lanes │ zeros │ tail │
 *
 * Each lane takes in the five before it. The tail does so as if it lay in the zeros behind the body: its own lanes are not dropped, and give nothing on.
 *
 * Invariant: the result is the library's, which does it all where the engine has no WebAssembly with SIMD.
 */
const LAGS = [65, 155, 170, 195, 209].map((lanes) => lanes * LANE_BYTES);
const TAIL_BYTES = Math.max(...LAGS);
/** Below this the copy and the calls cost what the folding saves. */
const FOLD_BYTES_MIN = 24 * 1024;
/** Folded at a time: it stays in the processor's cache. */
const PIECE_BYTES_MAX = 96 * 1024;
/** Given as the checksum so far, it begins with an empty register: the library inverts it. */
const EMPTY_REGISTER = 0xffff_ffff;

/** Made for the first long input. */
let loop: XorLoop | null | undefined;

export function crc32c(bytes: Uint8Array): number {
  if (bytes.length < FOLD_BYTES_MIN) return libraryCrc(bytes);
  if (loop === undefined) loop = xorLoop(LAGS, PIECE_BYTES_MAX + 2 * TAIL_BYTES);
  if (loop === null) return libraryCrc(bytes);
  if (bytes.length <= PIECE_BYTES_MAX) return foldedCrc(loop, bytes, 0);
  let crc = 0;
  for (let at = 0; at < bytes.length; at += PIECE_BYTES_MAX) {
    const piece = bytes.subarray(at, at + PIECE_BYTES_MAX);
    crc = piece.length < FOLD_BYTES_MIN ? libraryCrc(piece, crc) : foldedCrc(loop, piece, crc);
  }
  return crc;
}

function foldedCrc({ memory, run }: XorLoop, piece: Uint8Array, crcSoFar: number): number {
  const body = TAIL_BYTES;
  const first = body + (-piece.length & (LANE_BYTES - 1));
  const tail = first + piece.length;
  const bodyEnd = tail - TAIL_BYTES;
  for (let at = body; at < first; at++) memory[at] = 0;
  memory.set(piece, first);
  // The register's start value goes into the first four bytes; zeros before them then change nothing.
  for (let i = 0; i < 4; i++) memory[first + i]! ^= ~crcSoFar >>> (8 * i);
  memory.copyWithin(tail, bodyEnd, tail).fill(0, bodyEnd, tail);
  run(body, bodyEnd, body);
  run(bodyEnd, tail, tail);
  return libraryCrc(memory.subarray(tail, tail + TAIL_BYTES), EMPTY_REGISTER);
}
