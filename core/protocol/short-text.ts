/**
 * Interns short strings from the wire, such as topic names, client ids and member ids, which most messages repeat.
 *
 * Comparing a few bytes is cheaper than calling the native decoder, and Map lookups are faster with a reused string.
 *
 * Invariant: the cache is bounded and never changes a result.
 */
const BYTES_MAX = 32;
const SLOTS = 1024;

/** The cache, indexed by a hash of the bytes. */
const texts: string[] = new Array(SLOTS).fill('');

/** `bytes` bytes of UTF-8 from `position` on. */
export function readText(buffer: Buffer, position: number, bytes: number): string {
  const end = position + bytes;
  if (bytes > BYTES_MAX) return buffer.toString('utf8', position, end);
  let hash = bytes;
  for (let at = position; at < end; at++) {
    const byte = buffer[at]!;
    if (byte > 0x7f) return buffer.toString('utf8', position, end);
    hash = (Math.imul(hash, 31) + byte) | 0;
  }
  const slot = (hash ^ (hash >>> 10) ^ (hash >>> 20)) & (SLOTS - 1);
  const known = texts[slot]!;
  if (isSame(known, buffer, position, bytes)) return known;
  const text = buffer.toString('latin1', position, end);
  texts[slot] = text;
  return text;
}

function isSame(text: string, buffer: Buffer, position: number, bytes: number): boolean {
  if (text.length !== bytes) return false;
  for (let at = 0; at < bytes; at++) if (text.charCodeAt(at) !== buffer[position + at]) return false;
  return true;
}
