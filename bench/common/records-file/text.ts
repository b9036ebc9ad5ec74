/**
 * Decodes a file in chunks. UTF-8 and UTF-16 are detected from the byte order mark or zero bytes. Other encodings must
 * be named.
 *
 * Invariant: no character is guessed or replaced. Invalid bytes are an error that names the line.
 */

import { isUtf8 } from 'node:buffer';
import { basename } from 'node:path';
import { chunksOfUserFile } from '@mqlab/core/ports/real/user-files.ts';
import { InputError } from './input-error.ts';

/** Magic numbers of binary formats. */
const NO_TEXT: readonly (readonly [start: string, what: string])[] = [
  ['504b0304', 'a workbook or another zip file: save the sheet as "CSV UTF-8" first'],
  ['d0cf11e0', 'an old Excel workbook: save the sheet as "CSV UTF-8" first'],
  ['1f8b', 'compressed with gzip: decompress it first'],
  ['28b52ffd', 'compressed with zstd: decompress it first'],
  ['50415231', 'a Parquet file: export it as CSV or NDJSON first'],
];

export function textOf(file: string, encoding?: string): AsyncGenerator<string> {
  return decoded(basename(file), bytesOf(file), encoding);
}

export async function* decoded(name: string, bytes: AsyncIterable<Buffer>, encoding?: string): AsyncGenerator<string> {
  let decoder: TextDecoder | undefined;
  let line = 1;
  for await (const piece of bytes) {
    decoder ??= decoderFor(name, piece, encoding);
    let text: string;
    try {
      text = decoder.decode(piece, { stream: true });
    } catch {
      throw notDecoded(name, line, piece, decoder.encoding);
    }
    if (text.includes('\0'))
      throw new InputError(`${name} line ${line + linesIn(text, '\0')}: contains a NUL byte, so it is not a text file`);
    line += linesIn(text);
    yield text;
  }
  try {
    decoder?.decode();
  } catch {
    throw new InputError(`${name} line ${line}: the file ends inside a character (${decoder?.encoding})`);
  }
}

async function* bytesOf(file: string): AsyncGenerator<Buffer> {
  try {
    yield* chunksOfUserFile(file);
  } catch (error) {
    throw new InputError(`${file}: cannot be read (${(error as NodeJS.ErrnoException).code ?? String(error)})`);
  }
}

function decoderFor(name: string, start: Buffer, encoding: string | undefined): TextDecoder {
  const hex = start.toString('hex', 0, 4);
  const other = NO_TEXT.find(([begin]) => hex.startsWith(begin));
  if (other !== undefined) throw new InputError(`${name}: ${other[1]}`);
  if (hex === 'fffe0000' || hex === '0000feff') throw new InputError(`${name}: UTF-32: save it as UTF-8 first`);
  const marked = hex.startsWith('fffe') ? 'utf-16le' : hex.startsWith('feff') ? 'utf-16be' : unmarked(start);
  try {
    return new TextDecoder(marked ?? (hex.startsWith('efbbbf') ? 'utf-8' : (encoding ?? 'utf-8')), { fatal: true });
  } catch {
    throw new InputError(
      `unknown encoding "${encoding}"; allowed: utf-8, utf-16le, windows-1252, gb18030, shift_jis …`,
    );
  }
}

/**
 * Detects UTF-16 without a byte order mark. The first character of a table or JSON is ASCII, so one of its bytes is
 * zero.
 */
function unmarked([first, second]: Buffer): string | undefined {
  if (first === undefined || second === undefined || (first === 0) === (second === 0)) return undefined;
  return second === 0 ? 'utf-16le' : 'utf-16be';
}

/** An error that names the line, shows it in the most likely other encoding, and says what to do. */
function notDecoded(name: string, firstLine: number, piece: Buffer, encoding: string): InputError {
  if (encoding !== 'utf-8') return new InputError(`${name} from line ${firstLine}: not ${encoding}`);
  const lines = piece.toString('latin1').split('\n');
  // A chunk can start and end in the middle of a valid character.
  const found = lines.findIndex((line, at) => at < lines.length - 1 && !isUtf8(Buffer.from(line, 'latin1')));
  const at = found < 0 ? lines.length - 1 : found;
  const shown = new TextDecoder('windows-1252').decode(Buffer.from(lines[at]!, 'latin1')).trim().slice(0, 60);
  return new InputError(
    `${name} line ${firstLine + at}: not UTF-8. Save it as "CSV UTF-8", or pass --encoding. With --encoding windows-1252 (Excel's plain "CSV" in Western locales), this line reads "${shown}". Chinese files are usually gb18030`,
  );
}

/** Counts the line breaks in the text, or those before the character `before`. */
function linesIn(text: string, before?: string): number {
  const end = before === undefined ? text.length : text.indexOf(before);
  let lines = 0;
  for (let at = text.indexOf('\n'); at >= 0 && at < end; at = text.indexOf('\n', at + 1)) lines++;
  return lines;
}
