import { isUtf8 } from 'node:buffer';
import { parseJavaProperties } from '../../security/java-properties.ts';
import { excessOfJson, readBounded } from './bounded-input.ts';
import { UsageError } from './usage-error.ts';

/**
 * Decodes a user's text file: UTF-8 or UTF-16, with or without a byte order mark. Falls back to Latin-1, the encoding
 * of Java's `.properties` files.
 */
export function decodeText(bytes: Uint8Array): string {
  const encoding = encodingOf(bytes);
  return encoding === 'latin1' ? Buffer.from(bytes).toString('latin1') : new TextDecoder(encoding).decode(bytes);
}

function encodingOf(bytes: Uint8Array): string {
  return markedEncoding(bytes) ?? unmarkedUtf16(bytes) ?? (isUtf8(Buffer.from(bytes)) ? 'utf-8' : 'latin1');
}

function markedEncoding([first, second]: Uint8Array): string | null {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  return null; // The UTF-8 decoder strips its own byte order mark.
}

/** Detects UTF-16 without a byte order mark. Settings start with ASCII, so every second byte is 0. */
function unmarkedUtf16(bytes: Uint8Array): string | null {
  if (bytes.length < 4 || bytes.length % 2 === 1) return null;
  if (bytes[1] === 0 && bytes[3] === 0 && bytes[0] !== 0) return 'utf-16le';
  if (bytes[0] === 0 && bytes[2] === 0 && bytes[1] !== 0) return 'utf-16be';
  return null;
}

/** Reads the text file given to a flag. Throws UsageError if it cannot be read, or is too large. */
export function readText(flag: string, path: string, bytesMax?: number): string {
  let bytes: Buffer;
  try {
    bytes = readBounded(path, bytesMax);
  } catch (error) {
    throw new UsageError(`${flag} ${path}: ${(error as Error).message}`);
  }
  const text = decodeText(bytes);
  const line = encodingOf(bytes) === 'latin1' ? lineOfMixedText(text) : null;
  if (line === null) return text;
  throw new UsageError(`${flag} ${path}, line ${line}: the file mixes UTF-8 with another encoding; save it as UTF-8`);
}

/** Finds UTF-8 sequences that were decoded as Latin-1 because other bytes of the file are not valid UTF-8. */
function lineOfMixedText(text: string): number | null {
  const at = text.search(/[\u00c3-\u00df][\u0080-\u00bf]|[\u00e1-\u00ef][\u0080-\u00bf]{2}/);
  return at < 0 ? null : text.slice(0, at).split('\n').length;
}

/** A properties file as Java reads it: `key=value`, `key: value`, `key value`. */
export function readProperties(flag: string, path: string): Map<string, string> {
  return parseJavaProperties(readText(flag, path));
}

export function readJson(flag: string, path: string): unknown {
  const text = readText(flag, path);
  const excess = excessOfJson(text);
  if (excess !== undefined) throw new UsageError(`${flag} ${path}: ${excess}`);
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new UsageError(`${flag} ${path}: invalid JSON: ${(error as Error).message}`);
  }
}
