/** Decodes text as editors on any system save it. */
import { isUtf8 } from 'node:buffer';

/**
 * UTF-8 or UTF-16, with or without a byte order mark.
 * @param fallback For other bytes. Latin-1 is the encoding of Java's `.properties` files.
 */
export function decodeText(bytes: Uint8Array, fallback: 'latin1' | 'windows-1252' = 'latin1'): string {
  const encoding = unicodeOf(bytes) ?? fallback;
  if (encoding === 'latin1') return Buffer.from(bytes).toString('latin1');
  return new TextDecoder(encoding).decode(bytes).replace(/^\uFEFF+/, '');
}

export function unicodeOf(bytes: Uint8Array): string | undefined {
  return utf16Of(bytes) ?? (isUtf8(bytes) ? 'utf-8' : undefined);
}

/** Settings start with ASCII. Without a byte order mark, every second byte of their start is therefore 0. */
export function utf16Of(bytes: Uint8Array): string | undefined {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  if (bytes.length % 2 === 1 || (first === 0) === (second === 0)) return undefined;
  return second === 0 ? 'utf-16le' : 'utf-16be';
}
