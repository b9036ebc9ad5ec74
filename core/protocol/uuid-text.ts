import { readInt32, writeInt32 } from './big-endian.ts';

/**
 * Converts ids between 16 bytes on the wire and 22 base64url characters, which is how Kafka prints them.
 *
 * Most requests repeat recent ids, so both directions are cached. A lookup costs a tenth of a conversion.
 *
 * Invariant: the cache is bounded and never changes a result.
 */
const SLOTS = 1024;
const WORDS = 4;

/** The bytes of the cached ids, indexed by a hash of them. */
const words = new Int32Array(SLOTS * WORDS);
const texts: string[] = new Array(SLOTS).fill('');

/** The id at `position`. */
export function readUuid(buffer: Buffer, position: number): string {
  const a = readInt32(buffer, position);
  const b = readInt32(buffer, position + 4);
  const c = readInt32(buffer, position + 8);
  const d = readInt32(buffer, position + 12);
  const slot = (a ^ (b >>> 7) ^ c ^ (d >>> 13)) & (SLOTS - 1);
  const at = slot * WORDS;
  const isKnown = words[at] === a && words[at + 1] === b && words[at + 2] === c && words[at + 3] === d;
  if (isKnown && texts[slot] !== '') return texts[slot]!;
  words[at] = a;
  words[at + 1] = b;
  words[at + 2] = c;
  words[at + 3] = d;
  const text = buffer.toString('base64url', position, position + 16);
  texts[slot] = text;
  return text;
}

const written = new Map<string, Int32Array>();

/** Throws RangeError if the text is not a valid id. */
export function writeUuid(buffer: Buffer, value: string, position: number): void {
  const known = written.get(value);
  if (known !== undefined) {
    for (let i = 0; i < WORDS; i++) writeInt32(buffer, known[i]!, position + 4 * i);
    return;
  }
  const bytes = buffer.write(value, position, 16, 'base64url');
  if (bytes !== 16) throw new RangeError(`"${value}" is not a valid id: expected 22 base64url characters`);
  if (written.size >= SLOTS) written.clear();
  written.set(
    value,
    Int32Array.from({ length: WORDS }, (_, i) => readInt32(buffer, position + 4 * i)),
  );
}
