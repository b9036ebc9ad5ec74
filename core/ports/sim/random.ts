/**
 * Seeded randomness. Each use has a separate named stream derived from the world's seed. An extra draw in one place
 * therefore changes nothing elsewhere, which keeps shrunk plans stable.
 */
import { uniformInt } from 'pure-rand/distribution/uniformInt';
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';
import type { Random } from '../random.ts';

export class SimRandom implements Random {
  readonly #generator;

  constructor(seed: number, stream: string) {
    this.#generator = xoroshiro128plus(deriveSeed(seed, stream));
  }

  integer(bound: number): number {
    if (!Number.isInteger(bound) || bound < 1 || bound > 2 ** 32) throw new RangeError(`random bound ${bound}`);
    return uniformInt(this.#generator, 0, bound - 1);
  }

  float(): number {
    const high = this.#generator.next() >>> 5;
    const low = this.#generator.next() >>> 6;
    return (high * 2 ** 26 + low) / 2 ** 53;
  }

  bytes(length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    let at = 0;
    for (; at + 4 <= length; at += 4) bytes.writeInt32LE(this.#generator.next() | 0, at);
    for (; at < length; at += 1) bytes[at] = this.#generator.next() & 0xff;
    return bytes;
  }

  uuid(): Buffer {
    const bytes = this.bytes(16);
    bytes[6] = (bytes[6]! & 0x0f) | 0x40;
    bytes[8] = (bytes[8]! & 0x3f) | 0x80;
    return bytes;
  }

  /** Returns true with the given probability. Draws nothing for 0 and 1. */
  chance(probability: number): boolean {
    if (probability <= 0) return false;
    if (probability >= 1) return true;
    return this.float() < probability;
  }

  /** Returns a float from `min` to `max`. */
  between(min: number, max: number): number {
    return max > min ? min + this.float() * (max - min) : min;
  }
}

/** Hashes the stream name and seed with FNV-1a and a final mix, so that adjacent seeds give unrelated streams. */
export function deriveSeed(seed: number, stream: string): number {
  let hash = Math.imul(seed ^ 0x811c9dc5, 0x9e3779b1) ^ Math.floor(seed / 2 ** 32);
  for (let index = 0; index < stream.length; index += 1) hash = Math.imul(hash ^ stream.charCodeAt(index), 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}
