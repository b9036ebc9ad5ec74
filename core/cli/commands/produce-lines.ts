import { accessSync, constants } from 'node:fs';
import type { ProducerRecord, RecordHeader } from '../../client/producer/record.ts';
import { FileLimitError, MIB } from '../../ports/real/file-limits.ts';
import { chunksOfUserFile } from '../../ports/real/user-files.ts';
import { UsageError } from '../../support/usage-error.ts';
import { flagProperty, unescaped } from '../kit/client-options.ts';
import { note } from '../kit/output.ts';

/** Splits the input into lines and parses each into a record. Follows Kafka's LineMessageReader, but works on bytes. */
export const PROPERTIES = [
  'parse.key',
  'key.separator',
  'parse.headers',
  'headers.delimiter',
  'headers.separator',
  'headers.key.separator',
  'null.marker',
  'ignore.error',
];
const LINE_FEED = 10;
const LINE_BYTES_MAX = 64 * MIB;
const BYTE_ORDER_MARK = Buffer.from([0xef, 0xbb, 0xbf]);

type Parsed = Pick<ProducerRecord, 'key' | 'value' | 'headers'>;

export function lineParser(given: Record<string, string>): (line: Buffer, lineNumber: number) => Parsed {
  const isSet = (name: string): boolean => flagProperty('--reader-property', given, name, false);
  const [parseKey, parseHeaders, ignoreError] = [isSet('parse.key'), isSet('parse.headers'), isSet('ignore.error')];
  const separators = {
    'key.separator': separator(given, 'key.separator', '\t'),
    'headers.delimiter': separator(given, 'headers.delimiter', '\t'),
    'headers.separator': separator(given, 'headers.separator', ','),
    'headers.key.separator': separator(given, 'headers.key.separator', ':'),
  };
  const nullMarker = given['null.marker'] === undefined ? null : Buffer.from(given['null.marker']);
  checkApart(separators, nullMarker, parseHeaders);
  const orNull = (bytes: Buffer) => (nullMarker !== null && bytes.equals(nullMarker) ? null : bytes);
  return (line, lineNumber) => {
    let rest = line;
    const cut = (delimiter: Buffer, what: string): Buffer | null => {
      const at = rest.indexOf(delimiter);
      if (at < 0) {
        if (ignoreError) return null;
        throw new UsageError(`line ${lineNumber}: no ${what} separator ${JSON.stringify(delimiter.toString())}`);
      }
      const head = rest.subarray(0, at);
      rest = rest.subarray(at + delimiter.length);
      return head;
    };
    const headerOf = (pair: Buffer): RecordHeader => {
      const delimiter = separators['headers.key.separator'];
      const at = pair.indexOf(delimiter);
      if (at >= 0) return { key: pair.toString('utf8', 0, at), value: orNull(pair.subarray(at + delimiter.length)) };
      if (ignoreError) return { key: pair.toString(), value: null };
      throw new UsageError(
        `line ${lineNumber}: header ${JSON.stringify(pair.toString())} has no separator ${JSON.stringify(delimiter.toString())}`,
      );
    };
    const head = parseHeaders ? cut(separators['headers.delimiter'], 'headers') : null;
    const hasHeaders = head !== null && head.length > 0 && orNull(head) !== null;
    const headers = hasHeaders ? split(head, separators['headers.separator']).map(headerOf) : undefined;
    const key = parseKey ? cut(separators['key.separator'], 'key') : null;
    return { key: key === null ? null : orNull(key), value: orNull(rest), headers };
  };
}

function separator(given: Record<string, string>, name: string, fallback: string): Buffer {
  const text = unescaped(given[name] ?? fallback);
  if (text === '') throw new UsageError(`--reader-property ${name} must not be empty`);
  return Buffer.from(text);
}

/** Rejects ambiguous separators: two equal header separators, or a separator equal to the null marker. */
function checkApart(
  separators: Readonly<Record<string, Buffer>>,
  nullMarker: Buffer | null,
  withHeaders: boolean,
): void {
  const names = Object.keys(separators).filter((name) => withHeaders || name === 'key.separator');
  const ofHeaders = names.filter((name) => name !== 'key.separator');
  for (const [i, name] of ofHeaders.entries()) {
    const same = ofHeaders.slice(i + 1).find((other) => separators[other]!.equals(separators[name]!));
    if (same !== undefined) throw new UsageError(`--reader-property ${name} and ${same} must differ`);
  }
  const marked = nullMarker === null ? undefined : names.find((name) => separators[name]!.equals(nullMarker));
  if (marked !== undefined) throw new UsageError(`--reader-property null.marker and ${marked} must differ`);
}

function split(bytes: Buffer, delimiter: Buffer): Buffer[] {
  const parts: Buffer[] = [];
  let start = 0;
  for (let at = bytes.indexOf(delimiter); at >= 0; at = bytes.indexOf(delimiter, start)) {
    parts.push(bytes.subarray(start, at));
    start = at + delimiter.length;
  }
  return [...parts, bytes.subarray(start)];
}

/** Checks that the file is readable before anything is sent. */
export function checkFile(file: string | undefined): void {
  if (file === undefined) return;
  try {
    accessSync(file, constants.R_OK);
  } catch (error) {
    throw new UsageError(`--file ${file}: ${(error as Error).message}`);
  }
}

/** Yields lines as bytes, without the line ending (`\n` or `\r\n`) and without a leading byte order mark. */
export async function* linesOf(file: string | undefined): AsyncGenerator<Buffer> {
  const input: AsyncIterable<Buffer> = file === undefined ? process.stdin : chunksOfUserFile(file, MIB);
  let rest: Buffer = Buffer.alloc(0);
  let isFirst = true;
  for await (const chunk of withLineEnds(input, file ?? 'stdin')) {
    let bytes = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    if (isFirst && bytes.length >= BYTE_ORDER_MARK.length) {
      isFirst = false;
      bytes = withoutMark(bytes);
    }
    let start = 0;
    for (let end = bytes.indexOf(LINE_FEED); end >= 0; end = bytes.indexOf(LINE_FEED, start)) {
      yield withoutReturn(bytes.subarray(start, end));
      start = end + 1;
    }
    rest = bytes.subarray(start);
  }
  if (rest.length > 0) yield withoutReturn(rest);
}

/** Joins the chunks of a long line once, because joining them one by one takes quadratic time. */
async function* withLineEnds(input: AsyncIterable<Buffer>, name: string): AsyncGenerator<Buffer> {
  const held: Buffer[] = [];
  let lineBytes = 0;
  for await (const chunk of input) {
    const end = chunk.lastIndexOf(LINE_FEED);
    lineBytes = end < 0 ? lineBytes + chunk.length : chunk.length - end - 1;
    if (lineBytes > LINE_BYTES_MAX)
      throw new FileLimitError(name, `a line is longer than the limit of ${LINE_BYTES_MAX / MIB} MiB`);
    if (end < 0) held.push(chunk);
    else yield held.length === 0 ? chunk : Buffer.concat([...held.splice(0), chunk]);
  }
  yield Buffer.concat(held);
}

function withoutMark(bytes: Buffer): Buffer {
  if (isUtf16(bytes))
    throw new UsageError('the input is UTF-16: save it as UTF-8, or convert it (iconv -f UTF-16 -t UTF-8)');
  if (!bytes.subarray(0, BYTE_ORDER_MARK.length).equals(BYTE_ORDER_MARK)) return bytes;
  note('skipping the byte order mark at the start of the input');
  return bytes.subarray(BYTE_ORDER_MARK.length);
}

/** Requires both a byte order mark and a two-byte line ending, because binary data can start with the same bytes. */
function isUtf16(bytes: Buffer): boolean {
  const mark = bytes.readUInt16BE(0);
  if (mark !== 0xfffe && mark !== 0xfeff) return false;
  const lineEnd = Buffer.from(mark === 0xfffe ? [10, 0] : [0, 10]);
  for (let at = bytes.indexOf(lineEnd); at >= 0; at = bytes.indexOf(lineEnd, at + 1)) if (at % 2 === 0) return true;
  return false;
}

function withoutReturn(line: Buffer): Buffer {
  return line.at(-1) === 13 ? line.subarray(0, -1) : line;
}
