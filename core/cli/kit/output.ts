import { once } from 'node:events';
import { visible } from '../../support/visible.ts';

/**
 * All command output goes through this module. Writes respect backpressure, so long output needs little memory. A
 * closed pipe (`| head`) is not an error. Control characters in user data are escaped.
 */
const CHUNK_CHARACTERS = 1 << 16;

let isGone = false;

/** Ignores a closed pipe, which would otherwise be an uncaught error. The program calls this once. */
export function endQuietly(): void {
  for (const stream of [process.stdout, process.stderr]) {
    stream.on('error', (error: NodeJS.ErrnoException) => {
      // EIO: the terminal was closed.
      if (error.code !== 'EPIPE' && error.code !== 'EIO') throw error;
      if (stream === process.stdout) isGone = true;
    });
  }
}

/** Resolves to false once the reader has closed stdout, so that the caller can stop. */
export async function write(bytes: string | Uint8Array): Promise<boolean> {
  if (isGone || process.stdout.destroyed) return false;
  if (!process.stdout.write(bytes)) await once(process.stdout, 'drain').catch(() => {});
  return !isGone;
}

/** Prints a line to stdout. Control characters other than tab and newline are escaped. */
export function say(line: string): void {
  if (!isGone) process.stdout.write(`${visible(line)}\n`);
}

/** Like `say`, for stderr. */
export function note(line: string): void {
  process.stderr.write(`${visible(line)}\n`);
}

/** Prints a value as one line of JSON. Control characters become JSON escapes. */
export function sayJson(value: unknown): void {
  if (!isGone) process.stdout.write(`${jsonLine(value)}\n`);
}

export function jsonLine(value: unknown, replacer?: (this: never, name: string, value: unknown) => unknown): string {
  return escaped(JSON.stringify(value, replacer as never));
}

const HIDDEN_IN_JSON = /[\u007f-\u009f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069\ufeff]/g;

function escaped(json: string): string {
  return json.replace(HIDDEN_IN_JSON, (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/**
 * Prints lines in bounded memory, pulling more as stdout drains. Resolves to false once the reader has closed stdout.
 */
export async function sayAll(lines: Iterable<string>): Promise<boolean> {
  let chunk = '';
  for (const line of lines) {
    chunk += `${line}\n`;
    if (chunk.length < CHUNK_CHARACTERS) continue;
    const goesOn = await write(chunk);
    chunk = '';
    if (!goesOn) return false;
  }
  return chunk === '' ? !isGone : write(chunk);
}
