/** The ids of a fixed length: `hex32` for a trace id, `hex24` for an ObjectId, any other `hexN`, and `ulid`. */
import type { Random } from '@mqlab/core/ports/random.ts';

/** A shorter id could occur by chance in a hash. */
const HEX_DIGITS_MIN = 16;
const HEX_DIGITS_MAX = 128;
const BASE32 = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const ULID = new RegExp(`^[0-7][${BASE32}]{25}$`, 'i');

export const FIXED_FORMATS = `ulid, hex${HEX_DIGITS_MIN} to hex${HEX_DIGITS_MAX}`;

export function isFixedFormat(format: string): boolean {
  const digits = Number(/^hex([1-9]\d*)$/.exec(format)?.[1]);
  return format === 'ulid' || (digits >= HEX_DIGITS_MIN && digits <= HEX_DIGITS_MAX);
}

/** An id without a letter is a number. */
export function fixedFormatOf(id: string): string | undefined {
  if (/^\d*$/.test(id)) return undefined;
  if (/^[\da-f]+$/i.test(id) && isFixedFormat(`hex${id.length}`)) return `hex${id.length}`;
  return ULID.test(id) ? 'ulid' : undefined;
}

/** @param number Orders the ULIDs of one millisecond. */
export function newFixedId(format: string, random: Random, number: number): string {
  const digits = (count: number, base: number): string =>
    Array.from({ length: count }, () => BASE32[random.integer(base)]).join('');
  if (format === 'ulid') return base32Of(Date.now(), 10) + base32Of(number, 7) + digits(9, 32);
  // Programs drop a leading zero, and may parse the id as a signed integer. The letter keeps it from being a number.
  return `${1 + random.integer(7)}a${digits(Number(format.slice('hex'.length)) - 2, 16)}`.toLowerCase();
}

/** How else a store keeps the same bits: a ULID as a UUID, here without dashes, and 64 bits as an integer. */
export function otherSpellingOf(id: string): string | undefined {
  const format = fixedFormatOf(id);
  if (format === 'hex16') return String(BigInt(`0x${id}`));
  if (format !== 'ulid') return undefined;
  const bits = [...id.toUpperCase()].reduce((sum, digit) => 32n * sum + BigInt(BASE32.indexOf(digit)), 0n);
  return bits.toString(16).padStart(32, '0');
}

function base32Of(number: number, length: number): string {
  return [...number.toString(32).padStart(length, '0')].map((digit) => BASE32[Number.parseInt(digit, 32)]).join('');
}
