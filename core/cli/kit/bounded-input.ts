/** Limits the memory that a user's file can take. V8 ends the process when it runs out, so the limits come first. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';

export const MIB = 1024 * 1024;
/** For settings, schemas and results. */
export const FILE_BYTES_MAX = 64 * MIB;
const CHUNK_BYTES = 64 * 1024;
const JSON_DEPTH_MAX = 256;
const JSON_VALUES_MAX = 8_000_000;

/**
 * Reads a file, a pipe or a device to its end.
 *
 * @throws An error with the code `EFBIG` if it has more than `bytesMax`.
 */
export function readBounded(path: string | URL, bytesMax = FILE_BYTES_MAX): Buffer {
  const tooLarge = (): Error =>
    Object.assign(new Error(`it is larger than the limit of ${bytesMax / MIB} MiB`), { code: 'EFBIG' });
  const fd = openSync(path, 'r');
  try {
    const { size } = fstatSync(fd);
    if (size > bytesMax) throw tooLarge();
    // A pipe has no size, and a file may grow.
    let buffer = Buffer.allocUnsafe(size + CHUNK_BYTES);
    for (let bytes = 0; ; ) {
      if (bytes === buffer.length) buffer = Buffer.concat([buffer], Math.min(2 * bytes, bytesMax + 1));
      const count = readSync(fd, buffer, bytes, buffer.length - bytes, null);
      if (count === 0) return buffer.subarray(0, bytes);
      bytes += count;
      if (bytes > bytesMax) throw tooLarge();
    }
  } finally {
    closeSync(fd);
  }
}

/** Why a JSON text is too complex to parse and to walk, or undefined. The text need not be valid. */
export function excessOfJson(text: string): string | undefined {
  let [depth, values, isInString] = [0, 0, false];
  for (let at = 0; at < text.length; at++) {
    const character = text[at];
    if (character === '"') isInString = !isInString;
    else if (isInString) at += character === '\\' ? 1 : 0;
    else if (character === ']' || character === '}') depth--;
    else if (character === '[' || character === '{' || character === ',') {
      if (character !== ',' && ++depth > JSON_DEPTH_MAX) return `it is nested more than ${JSON_DEPTH_MAX} levels deep`;
      if (++values > JSON_VALUES_MAX) return `it has more than ${JSON_VALUES_MAX / 1e6} million values`;
    }
  }
  return undefined;
}
