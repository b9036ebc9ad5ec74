/**
 * An index of every eight consecutive characters of the secrets. One pass over a text finds whatever is left of a
 * secret after a cut, a line break or an unknown escape.
 *
 * It ignores the case of ASCII letters. A rolling hash and a bitmap rule out most positions without a lookup.
 */

export const FRAGMENT_CHARACTERS = 8;

/** How sure it is that a fragment belongs to a secret. Ordinary text can contain the lower two. */
export const WEIGHT = { word: 0, phrase: 1, random: 2 } as const;

export interface Match {
  readonly start: number;
  end: number;
  /** That of its heaviest fragment. */
  weight: number;
}

/** A character has left the hash after eight shifts. */
const SHIFT_BITS = 32 / FRAGMENT_CHARACTERS;
const BITMAP_BITS = 22;

export class Fragments {
  readonly #weights = new Map<string, number>();
  readonly #bitmap = new Uint8Array(2 ** (BITMAP_BITS - 3));

  /** @param weightOf Gets the position of a fragment in the text. */
  add(text: string, weightOf: (start: number) => number): void {
    const folded = fold(text);
    let hash = 0;
    for (let at = 0; at < text.length; at++) {
      hash = rolled(hash, text.charCodeAt(at));
      const start = at + 1 - FRAGMENT_CHARACTERS;
      if (start < 0) continue;
      const bit = bitOf(hash);
      this.#bitmap[bit >>> 3]! |= 1 << (bit & 7);
      const fragment = folded.slice(start, at + 1);
      this.#weights.set(fragment, Math.max(weightOf(start), this.#weights.get(fragment) ?? 0));
    }
  }

  /** Indexes an eighth of the fragments. They still cover the whole text, but up to seven characters at a cut remain. */
  addSparse(text: string, weight: number): void {
    for (let at = 0; at < text.length; at += FRAGMENT_CHARACTERS)
      this.add(text.slice(0, at + FRAGMENT_CHARACTERS).slice(-FRAGMENT_CHARACTERS), () => weight);
  }

  get size(): number {
    return this.#weights.size;
  }

  /** Gives the lowest weight to the fragments that this text has too. */
  discount(text: string): void {
    const folded = fold(text);
    for (let at = 0; at + FRAGMENT_CHARACTERS <= text.length; at++) {
      const fragment = folded.slice(at, at + FRAGMENT_CHARACTERS);
      if (this.#weights.has(fragment)) this.#weights.set(fragment, WEIGHT.word);
    }
  }

  /** The runs of overlapping or adjacent fragments, in order. */
  find(text: string): Match[] {
    const matches: Match[] = [];
    let hash = 0;
    for (let at = 0; at < text.length; at++) {
      hash = rolled(hash, text.charCodeAt(at));
      const bit = bitOf(hash);
      if ((this.#bitmap[bit >>> 3]! & (1 << (bit & 7))) === 0) continue;
      const start = at + 1 - FRAGMENT_CHARACTERS;
      const weight = start < 0 ? undefined : this.#weights.get(fold(text.slice(start, at + 1)));
      if (weight === undefined) continue;
      const last = matches.at(-1);
      if (last === undefined || start > last.end) matches.push({ start, end: at + 1, weight });
      else [last.end, last.weight] = [at + 1, Math.max(last.weight, weight)];
    }
    return matches;
  }
}

function rolled(hash: number, code: number): number {
  return (hash << SHIFT_BITS) ^ Math.imul(code | 0x20, 0x9e3779b1);
}

function bitOf(hash: number): number {
  return Math.imul(hash, 0x85ebca6b) >>> (32 - BITMAP_BITS);
}

/** Keeps the length, which `toLowerCase` does not for every letter. */
function fold(text: string): string {
  return /^[ -~]*$/.test(text) ? text.toLowerCase() : text.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
}
