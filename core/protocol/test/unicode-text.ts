import fc from 'fast-check';

/** The code points that take one to four bytes in UTF-8, without the surrogates. */
const RANGES = [
  { min: 0, max: 0x7f },
  { min: 0x80, max: 0x7ff },
  { min: 0x800, max: 0xd7ff },
  { min: 0xe000, max: 0xffff },
  { min: 0x1_0000, max: 0x10_ffff },
];

const character = fc.oneof(...RANGES.map((range) => fc.integer(range))).map(String.fromCodePoint, codePointOf);

/** With this inverse, fast-check also tries its own awkward strings, such as `__proto__`. */
function codePointOf(text: unknown): number {
  if (typeof text !== 'string' || [...text].length !== 1) throw new Error('Not one code point');
  return text.codePointAt(0)!;
}

/**
 * Any well-formed string. With fast-check's `unit: 'binary'`, most characters take four bytes, and each process first
 * builds a map of all code points.
 */
export function unicodeText(maxLength: number): fc.Arbitrary<string> {
  return fc.string({ unit: character, maxLength });
}
