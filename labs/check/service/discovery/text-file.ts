/** Decodes text files as editors on any system save them. */
import { isUtf8 } from 'node:buffer';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { attempt } from '../attempt.ts';

/** UTF-8, UTF-16 or Windows-1252, with or without a byte order mark. Line ends become `\n`. */
export function decodeText(bytes: Uint8Array): string {
  const [first, second] = bytes;
  let encoding = isUtf8(bytes) ? 'utf-8' : 'windows-1252';
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) encoding = 'utf-16le';
  else if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) encoding = 'utf-16be';
  return new TextDecoder(encoding)
    .decode(bytes)
    .replace(/^\uFEFF+/, '')
    .replace(/\r\n?/g, '\n');
}

/** Undefined if there is no readable file. `.env`, for example, is often the directory of a Python environment. */
export function readTextIfAny(path: string): string | undefined {
  return attempt(() => (statSync(path).isFile() ? decodeText(readFileSync(path)) : undefined));
}

/** Empty if the directory cannot be read. */
export function namesIn(directory: string): string[] {
  return attempt(() => readdirSync(directory).sort()) ?? [];
}
