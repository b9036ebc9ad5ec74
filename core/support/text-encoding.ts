/**
 * Turns the bytes of a user's file into text. A byte order mark decides the encoding, then `--encoding`, then UTF-8.
 *
 * Invariant: no encoding is guessed. Invalid bytes are an error, and so is a NUL, because UTF-16 without a byte order
 * mark is often valid UTF-8.
 */
import { UsageError } from './usage-error.ts';

/** Given by the commands that have `--encoding`, so that an error can name the flag. */
interface EncodingFlag {
  readonly encoding: string | undefined;
}

/** Binary formats that users take for tables, by their magic numbers. */
const NOT_TEXT: readonly (readonly [start: RegExp, reason: string])[] = [
  [/^(504b0304|d0cf11e0)/, 'it is a workbook or another archive. Save the sheet as "CSV UTF-8"'],
  [/^1f8b/, 'it is compressed with gzip. Decompress it first'],
  [/^28b52ffd/, 'it is compressed with zstd. Decompress it first'],
  [/^50415231/, 'it is a Parquet file. Export it as CSV or NDJSON'],
];
const NUL = 'contains a NUL byte, so the file is binary, or UTF-16 without a byte order mark';

export class EncodingError extends UsageError {
  /** The message without the file. */
  readonly reason: string;

  constructor(file: string, reason: string) {
    super(`${file}: ${reason}`);
    this.reason = reason;
  }
}

/** Decodes one file in chunks. Every method throws EncodingError. */
export class FileDecoder {
  readonly #file: string;
  readonly #flag: EncodingFlag | undefined;
  #decoder: TextDecoder | undefined;
  #start = '';
  #line = 1;

  constructor(file: string, flag?: EncodingFlag) {
    this.#file = file;
    this.#flag = flag;
  }

  decode(bytes: Uint8Array): string {
    const isFirst = this.#decoder === undefined;
    if (isFirst) this.#start = startOf(bytes);
    this.#decoder ??= this.#decoderOf(markedEncoding(bytes) ?? this.#flag?.encoding ?? 'utf-8');
    const { encoding } = this.#decoder;
    let text: string;
    try {
      // Without `stream`, some releases of Node.js 20 and 22 decode windows-1252 as ISO 8859-1.
      text = this.#decoder.decode(bytes, { stream: true });
    } catch {
      // A later chunk can start with the rest of a valid character.
      const [valid] = /^\ufffd{0,3}[^\ufffd]*/.exec((isFirst ? '   ' : '') + new TextDecoder(encoding).decode(bytes))!;
      this.#requireNoNul(valid);
      throw this.#error(
        valid,
        `is not ${encoding.toUpperCase()}`,
        'windows-1252 (Excel\'s plain "CSV"), gb18030 or utf-16le',
      );
    }
    this.#requireNoNul(text);
    this.#line += lineBreaksIn(text);
    // A tool that does not know the mark may have added a second one.
    return isFirst ? text.replace(/^\ufeff+/, '') : text;
  }

  end(): void {
    try {
      this.#decoder?.decode();
    } catch {
      throw this.#error('', `ends inside a character of ${this.#decoder!.encoding.toUpperCase()}`, 'windows-1252');
    }
  }

  #decoderOf(encoding: string): TextDecoder {
    try {
      return new TextDecoder(encoding, { fatal: true });
    } catch {
      const allowed = 'utf-8, utf-16le, windows-1252, gb18030, shift_jis …';
      throw new EncodingError(this.#file, `unknown encoding "${encoding}"; allowed: ${allowed}`);
    }
  }

  #requireNoNul(text: string): void {
    if (text.includes('\0')) throw this.#error(text.slice(0, text.indexOf('\0')), NUL, 'utf-16le or utf-16be');
  }

  /** It quotes nothing, because the file may hold secrets. */
  #error(before: string, problem: string, example: string): EncodingError {
    const orFlag = this.#flag === undefined ? '' : `, or name its encoding, such as --encoding ${example}`;
    const reason = `line ${this.#line + lineBreaksIn(before)} ${problem}. Save the file as UTF-8${orFlag}`;
    return new EncodingError(this.#file, NOT_TEXT.find(([start]) => start.test(this.#start))?.[1] ?? reason);
  }
}

/**
 * @param file How an error names the file.
 * @throws EncodingError
 */
export function decodeText(file: string, bytes: Uint8Array, flag?: EncodingFlag): string {
  const decoder = new FileDecoder(file, flag);
  const text = decoder.decode(bytes);
  decoder.end();
  return text;
}

/**
 * For Java's properties, which are ISO 8859-1, and for PEM, which is ASCII among any bytes.
 * @throws EncodingError
 */
export function decodeLatin1(file: string, bytes: Buffer): string {
  // To the Encoding Standard, "iso-8859-1" means windows-1252.
  return decodeText(file, markedEncoding(bytes) === undefined ? Buffer.from(bytes.toString('latin1')) : bytes);
}

/** Replaces invalid bytes, as the Encoding Standard's decode does. Only for a file that need not be text. */
export function decodeLossily(bytes: Uint8Array): string {
  return new TextDecoder(markedEncoding(bytes)).decode(bytes);
}

/** The encoding that a byte order mark declares. */
export function markedEncoding(bytes: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' | undefined {
  const start = startOf(bytes);
  if (start.startsWith('efbbbf')) return 'utf-8';
  if (start.startsWith('fffe')) return 'utf-16le';
  return start.startsWith('feff') ? 'utf-16be' : undefined;
}

function startOf(bytes: Uint8Array): string {
  return Buffer.from(bytes.subarray(0, 4)).toString('hex');
}

function lineBreaksIn(text: string): number {
  let count = 0;
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) count++;
  return count;
}
