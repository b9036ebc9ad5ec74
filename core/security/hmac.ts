import { hash } from 'node:crypto';

/**
 * HMAC (RFC 2104) and PBKDF2 (RFC 8018), built on only a hash function so that they also run in the browser and the
 * simulator.
 */
export interface Digest {
  /** The algorithm name in node:crypto. */
  readonly name: string;
  readonly blockBytes: number;
}

/** Returns an HMAC function for a fixed key. Each call returns a new Buffer. */
function hmacWith({ name, blockBytes }: Digest, key: Uint8Array): (text: Uint8Array) => Buffer {
  const block = Buffer.alloc(blockBytes);
  block.set(key.length > blockBytes ? hash(name, key, 'buffer') : key);
  const [inner, outer] = [0x36, 0x5c].map((pad) => Buffer.from(block.map((byte) => byte ^ pad))) as [Buffer, Buffer];
  return (text) => {
    const hashed = hash(name, Buffer.concat([inner, text]), 'buffer');
    return hash(name, Buffer.concat([outer, hashed]), 'buffer');
  };
}

export function hmacOf(digest: Digest, key: Uint8Array, text: Uint8Array | string): Buffer {
  return hmacWith(digest, key)(typeof text === 'string' ? Buffer.from(text) : text);
}

/** One block of PBKDF2: as long as the hash. RFC 5802 calls it Hi. */
export function stretched(digest: Digest, password: Uint8Array, salt: Uint8Array, iterations: number): Buffer {
  const hmac = hmacWith(digest, password);
  let round = hmac(Buffer.concat([salt, Buffer.from([0, 0, 0, 1])]));
  const result = Buffer.from(round);
  for (let count = 1; count < iterations; count++) {
    round = hmac(round);
    for (let at = 0; at < result.length; at++) result[at]! ^= round[at]!;
  }
  return result;
}

/** Compares in constant time. */
export function isSameSecret(a: Uint8Array, b: Uint8Array): boolean {
  const [left, right] = [hash('sha256', a, 'buffer'), hash('sha256', b, 'buffer')];
  let difference = 0;
  for (let at = 0; at < left.length; at++) difference |= left[at]! ^ right[at]!;
  return difference === 0;
}
