/**
 * Browser shim for the hashes of `node:crypto`, based on `@noble/hashes`. It has no keys and no real randomness, which
 * would bypass the simulator's seed.
 */
import { sha1 } from '@noble/hashes/legacy.js';
import { sha256, sha512 } from '@noble/hashes/sha2.js';
import { Buffer } from './buffer.ts';

const ALGORITHMS = { sha1, sha256, sha512 };
type Text = 'hex' | 'base64' | 'base64url';

function algorithmOf(name: string): (typeof ALGORITHMS)['sha256'] {
  const found = ALGORITHMS[name.toLowerCase() as 'sha256'];
  if (found === undefined)
    throw new Error(`unsupported hash ${name}; expected one of ${Object.keys(ALGORITHMS).join(', ')}`);
  return found;
}

/** The package accepts only plain byte arrays. */
function bytesOf(data: string | Uint8Array): Uint8Array {
  const bytes = typeof data === 'string' ? Buffer.from(data) : data;
  return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

function shown(digest: Uint8Array, encoding?: Text | 'buffer'): string | Buffer {
  const bytes = Buffer.from(digest);
  return encoding === undefined || encoding === 'buffer' ? bytes : bytes.toString(encoding);
}

/** Returns the same bytes every time, so that runs stay deterministic. */
export function randomFillSync<T extends Uint8Array>(bytes: T): T {
  return bytes.fill(0);
}

class Hash {
  readonly #hash: ReturnType<(typeof sha256)['create']>;

  constructor(algorithm: string) {
    this.#hash = algorithmOf(algorithm).create();
  }

  update(data: string | Uint8Array): this {
    this.#hash.update(bytesOf(data));
    return this;
  }

  digest(encoding?: Text): string | Buffer {
    return shown(this.#hash.digest(), encoding);
  }
}

export function createHash(algorithm: string): Hash {
  return new Hash(algorithm);
}

export function hash(algorithm: string, data: string | Uint8Array, encoding: Text | 'buffer' = 'hex'): string | Buffer {
  return shown(algorithmOf(algorithm)(bytesOf(data)), encoding);
}
