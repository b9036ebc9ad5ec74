/**
 * The input records of the labs: the flights of vega-datasets keyed by origin airport, or the user's file.
 *
 * Invariant: at most `recordsMax` records and `INPUT_CHARACTERS_MAX` characters are read, and `notes` reports a
 * truncation. An error names the file, the line and the cause.
 */
import { createHash } from 'node:crypto';
import { basename, join } from 'node:path';
import { stringify } from 'lossless-json';
import { packageFolder } from '../programs/package-folder.ts';
import { InputError } from './input-error.ts';
import { jsonRows } from './json-rows.ts';
import { RECORD_CHARACTERS_MAX, type Row } from './row.ts';
import { tableRows } from './table-rows.ts';
import { textOf } from './text.ts';

export interface InputRecord {
  readonly key: string;
  /** The record as one line of JSON, unless `isVerbatim` is set. */
  readonly value: string;
}

export interface InputOptions {
  /** NDJSON, a JSON array, or a table with a header line: CSV, semicolons, tabs. */
  readonly file?: string;
  readonly key?: string;
  /** Required if the file is not UTF-8, and has no byte order mark. */
  readonly encoding?: string;
  readonly recordsMax?: number;
  /** Reads each value as the file spells it, without a key. Converting it would change its size and compression. */
  readonly isVerbatim?: boolean;
}

interface Input {
  readonly records: readonly InputRecord[];
  /** Messages for the user about how the file was read. */
  readonly notes: readonly string[];
  /** Names the first record that is too large to produce as it is. Some commands use only a part of each record. */
  readonly oversized?: string | undefined;
}

const RECORDS_MAX = 20_000;
/** The limit for all records together. Every worker thread holds a copy. */
export const INPUT_CHARACTERS_MAX = 16 * 1024 * 1024;
/** Empty rows and cells count toward no record. This leaves room for what a parser reads ahead. */
const GAP_CHARACTERS_MAX = 6 * RECORD_CHARACTERS_MAX;
/** Kafka's default `max.request.size`, less room for the batch header and a lab's record headers. */
const PRODUCED_BYTES_MAX = 1024 * 1024 - 1024;
const LINES_SHOWN_MAX = 10;
const FIELDS_SHOWN_CHARACTERS_MAX = 1000;
const DEFAULT_FILE = 'data/flights-20k.json';
const DEFAULT_KEY = 'origin';

const read = new Map<string, Promise<Input>>();

/** The records that a lab produces. Reads the input once per thread. */
export async function sharedInput(options: InputOptions = {}): Promise<readonly InputRecord[]> {
  const { records, oversized } = await sharedInputWithNotes(options);
  if (oversized !== undefined) throw new InputError(oversized);
  return records;
}

export function sharedInputWithNotes(options: InputOptions): Promise<Input> {
  const name = JSON.stringify([options.file, options.key, options.encoding, options.recordsMax, options.isVerbatim]);
  let input = read.get(name);
  if (input === undefined) read.set(name, (input = readInputWithNotes(options)));
  return input;
}

export async function readInput(options: InputOptions = {}): Promise<InputRecord[]> {
  return [...(await readInputWithNotes(options)).records];
}

async function readInputWithNotes(options: InputOptions): Promise<Input> {
  const file = options.file ?? join(packageFolder('vega-datasets'), DEFAULT_FILE);
  const givenKey = options.key ?? (options.file === undefined ? DEFAULT_KEY : undefined);
  const recordsMax = options.recordsMax ?? RECORDS_MAX;
  const name = basename(file);
  const records: InputRecord[] = [];
  const notes: string[] = [];
  let characters = 0;
  const linesWithoutKey: number[] = [];
  let key = givenKey;
  let oversized: string | undefined;
  for await (const row of rowsOf(file, options.encoding, (text) => notes.push(text))) {
    key = fieldOf(row, key);
    const record = options.isVerbatim
      ? { key: '', value: row.source }
      : { key: keyOf(name, row, key), value: row.text };
    characters += record.key.length + record.value.length;
    if (records.length === recordsMax || (characters > INPUT_CHARACTERS_MAX && records.length > 0)) {
      const limit = records.length === recordsMax ? '' : ` (${INPUT_CHARACTERS_MAX / 1024 / 1024} Mi characters)`;
      notes.push(`only the first ${records.length} records${limit} are used`);
      break;
    }
    if (record.key.trim() === '' || row.fields[key ?? ''] === null) linesWithoutKey.push(row.line);
    const bytes = Buffer.byteLength(record.key) + Buffer.byteLength(record.value);
    if (bytes > PRODUCED_BYTES_MAX)
      oversized ??= `${name} line ${row.line}: the key and the value have ${bytes} bytes. A lab produces records of at most ${PRODUCED_BYTES_MAX} bytes`;
    records.push(record);
  }
  if (records.length === 0) throw new InputError(`${name} line 1: no records`);
  if (linesWithoutKey.length > 0 && !options.isVerbatim) notes.push(withoutKeyNote(linesWithoutKey, key));
  if (givenKey === undefined && !options.isVerbatim)
    notes.push(`the key is the first field, "${shortened(key!)}"; use --key to choose another`);
  return { records, notes: notes.map((text) => `${name}: ${text}`), oversized };
}

function shortened(names: string): string {
  return names.length > FIELDS_SHOWN_CHARACTERS_MAX ? `${names.slice(0, FIELDS_SHOWN_CHARACTERS_MAX)}…` : names;
}

function withoutKeyNote(lines: readonly number[], key: string | undefined): string {
  if (lines.length === 1) return `warning: the record on line ${lines[0]} has no key: "${key}" is empty`;
  const where = lines.length > LINES_SHOWN_MAX ? '' : ` (lines ${lines.join(', ')})`;
  return `${lines.length} records have an empty "${key}"${where} and share one key`;
}

/** The format is detected from the file name, or else from the first character. */
async function* rowsOf(file: string, encoding: string | undefined, note: (text: string) => void): AsyncGenerator<Row> {
  const name = basename(file);
  const text = textOf(file, encoding);
  const first = await text.next();
  const begin = first.done ? '' : first.value;
  let gapCharacters = 0;
  async function* all(): AsyncGenerator<string> {
    yield begin;
    for await (const piece of text) {
      gapCharacters += piece.length;
      if (gapCharacters > GAP_CHARACTERS_MAX)
        throw new InputError(`${name}: no record ends within the limit of ${GAP_CHARACTERS_MAX} characters`);
      yield piece;
    }
  }
  const isJson = /\.(json|jsonl|ndjson)$/i.test(file) || (!/\.(csv|tsv|tab)$/i.test(file) && /^\s*[[{]/.test(begin));
  for await (const row of isJson ? jsonRows(name, all()) : tableRows(name, all(), note)) {
    gapCharacters = 0;
    yield row;
  }
}

/** Finds the key field, ignoring case. Without `key`, returns the first field. */
function fieldOf({ fields }: Row, key: string | undefined): string | undefined {
  if (key !== undefined && Object.hasOwn(fields, key)) return key;
  const names = Object.keys(fields);
  if (key === undefined) return names[0];
  const alike = names.filter((name) => name.toLowerCase() === key.trim().toLowerCase());
  return alike.length === 1 ? alike[0] : key;
}

function keyOf(name: string, { line, fields }: Row, key: string | undefined): string {
  const value = key === undefined || !Object.hasOwn(fields, key) ? undefined : fields[key];
  if (value === undefined) {
    const known = shortened(Object.keys(fields).join(', ')) || '(none)';
    throw new InputError(
      `${name} line ${line}: the key field "${key ?? ''}" is missing. Fields in this record: ${known}`,
    );
  }
  return typeof value === 'string' ? value : stringify(value)!;
}

/** A short identifier of the input records, used in replay tokens. */
export function nameInput(input: readonly InputRecord[]): string {
  const text = input.map(({ key, value }) => `${key}\n${value}\n`).join('');
  return createHash('sha256').update(text).digest('hex').slice(0, 8);
}
