import { readInt32, writeInt32 } from './big-endian.ts';

/**
 * Ids as text and as bytes: 16 bytes on the wire, 22 characters of base64url in memory, the form in which Kafka prints them and in which Maps can hold them.
 *
 * Nearly every request names topics or members whose ids came a moment ago, so both ways remember some: a look here costs a tenth of a conversion.
 *
 * Invariant: what is remembered is bounded and changes no result.
 */
const SLOTS = 1024;
const WORDS = 4;

/** Of the id in each slot, which its bytes choose. */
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

/** Throws a RangeError for a text that is no id. */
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
