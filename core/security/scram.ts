import { hash } from 'node:crypto';
import { type Digest, hmacOf, stretched } from './hmac.ts';

/**
 * SCRAM (RFC 5802) keys and messages, for client and server. As in Kafka, passwords are not normalized with SASLprep.
 */
export interface ScramMechanism extends Digest {
  readonly mechanism: string;
  /** Kafka's mechanism id, used in requests and metadata records. */
  readonly type: number;
}

export const SCRAM_SHA_256: ScramMechanism = { mechanism: 'SCRAM-SHA-256', type: 1, name: 'sha256', blockBytes: 64 };
export const SCRAM_SHA_512: ScramMechanism = { mechanism: 'SCRAM-SHA-512', type: 2, name: 'sha512', blockBytes: 128 };
export const SCRAM: readonly ScramMechanism[] = [SCRAM_SHA_256, SCRAM_SHA_512];

export const SCRAM_ITERATIONS_MIN = 4096;
export const SCRAM_ITERATIONS_MAX = 16384;

/** What a server stores instead of the password. */
export interface ScramCredential {
  readonly salt: Buffer;
  readonly storedKey: Buffer;
  readonly serverKey: Buffer;
  readonly iterations: number;
}

export function scramCredential(
  digest: Digest,
  saltedPassword: Uint8Array,
  salt: Buffer,
  iterations: number,
): ScramCredential {
  return {
    salt,
    iterations,
    storedKey: hashed(digest, hmacOf(digest, saltedPassword, 'Client Key')),
    serverKey: hmacOf(digest, saltedPassword, 'Server Key'),
  };
}

export function saltedPasswordOf(digest: Digest, password: string, salt: Uint8Array, iterations: number): Buffer {
  return stretched(digest, Buffer.from(password), salt, iterations);
}

export const hashed = ({ name }: Digest, bytes: Uint8Array): Buffer => hash(name, bytes, 'buffer');

/** What both sides sign. */
export function authMessage(clientFirstBare: string, serverFirst: string, clientFinalBare: string): Buffer {
  return Buffer.from(`${clientFirstBare},${serverFirst},${clientFinalBare}`);
}

export function xored(a: Buffer, b: Buffer): Buffer {
  return Buffer.from(a.map((byte, at) => byte ^ b[at]!));
}

/** Parses `a=b,c=d`. A value may contain `=`. */
export function scramFields(message: string): ReadonlyMap<string, string> {
  const pairs = message.split(',').map((part): [string, string] => {
    const at = part.indexOf('=');
    return at < 0 ? [part, ''] : [part.slice(0, at), part.slice(at + 1)];
  });
  return new Map(pairs);
}

export const scramName = (name: string): string => name.replaceAll('=', '=3D').replaceAll(',', '=2C');

/** Decodes the `=2C` and `=3D` escapes. Returns null for any other `=`. */
export function nameOfScram(text: string): string | null {
  if (/=(?!2C|3D)/.test(text)) return null;
  return text.replaceAll('=2C', ',').replaceAll('=3D', '=');
}
