/**
 * Browser shim for `node:buffer`: the `buffer` package, plus the `base64url` encoding and Node's handling of invalid
 * UTF-8.
 *
 * Invariant: it behaves like Node's Buffer for every call that the broker and client make.
 */
import { Buffer } from 'buffer/index.js';

type Encoding = Parameters<Buffer['toString']>[0];

const toBase64 = (text: string): string => text.replaceAll('-', '+').replaceAll('_', '/');

const from = Buffer.from.bind(Buffer) as (...given: unknown[]) => Buffer;
Buffer.from = ((value: unknown, encoding?: unknown, length?: unknown): Buffer =>
  encoding === 'base64url'
    ? from(toBase64(value as string), 'base64')
    : from(value, encoding, length)) as typeof Buffer.from;

const { toString: textOf, write } = Buffer.prototype as {
  toString(encoding?: string, start?: number, end?: number): string;
  write(text: string, ...rest: unknown[]): number;
};
/** The package replaces invalid UTF-8 differently from Node. TextDecoder matches Node. */
const utf8 = new TextDecoder('utf-8', { ignoreBOM: true });
Buffer.prototype.toString = function (encoding: Encoding = 'utf8', start?: number, end?: number): string {
  if (encoding === 'utf8' || encoding === 'utf-8') return utf8.decode(this.subarray(start, end));
  if (encoding !== 'base64url') return textOf.call(this, encoding, start, end);
  return textOf.call(this, 'base64', start, end).replaceAll('+', '-').replaceAll('/', '_').replace(/=+$/, '');
};
Buffer.prototype.write = function (this: Buffer, text: string, ...rest: unknown[]): number {
  if (rest.at(-1) !== 'base64url') return write.call(this, text, ...rest);
  return write.call(this, toBase64(text), ...rest.slice(0, -1), 'base64');
} as typeof Buffer.prototype.write;

export function isUtf8(bytes: Uint8Array): boolean {
  try {
    new TextDecoder('utf-8', { fatal: true }).decode(bytes);
    return true;
  } catch {
    return false;
  }
}

export const constants = { MAX_LENGTH: 2 ** 31 - 1, MAX_STRING_LENGTH: 2 ** 29 - 24 };
export { Buffer };
export default { Buffer, constants, isUtf8 };
