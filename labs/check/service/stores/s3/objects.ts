/** Groups objects into collections by their keys, and splits an object into records. A path is `BUCKET/KEY`. */
import { gunzipSync } from 'node:zlib';
import { attempt } from '@mqlab/core/support/errors.ts';
import { isPrintable } from '../../protocols/text.ts';
import { type Entry, entryOf, type Lens, type Schema, structured } from '../collection.ts';
import { withoutNumber } from '../numbered.ts';

export const RECORDS: Schema = { unit: 'record', unique: [], keepsEntries: true };
/** For objects that each hold the state of one entity, as the rows of a table do. */
export const STATE: Schema = { ...RECORDS, primaryKey: ['$key'], unique: ['$key'] };

const CONTENT_BYTES_MAX = 64 * 1024 * 1024;
/** Such as a date, `partition=3`, or the start of a hash. */
const VARIABLE = /^(?!v\d$).*[\d=]|^[a-f]{1,4}$/;

/** `lake/orders/2026/01/part-7.json.gz` becomes `lake/orders/*.json.gz`. */
export function patternOf(path: string, entities?: Lens['entities']): string {
  const [bucket, ...directories] = path.split('/');
  const extension = /(\.[a-z]{2,8}){0,2}$/.exec(directories.pop() ?? '')![0];
  const general = directories.map((each) => (VARIABLE.test(each) || entities?.has(each) ? '*' : each));
  return `${withoutNumber(bucket!)}/${[...general, '*'].join('/').replace(/\*(\/\*)+/g, '*')}${extension}`;
}

/** Undefined if the object is not text, plain or with gzip. */
export function textOf(body: Buffer): string | undefined {
  const isGzip = body[0] === 0x1f && body[1] === 0x8b;
  const plain = isGzip ? attempt(() => gunzipSync(body, { maxOutputLength: CONTENT_BYTES_MAX })) : body;
  return plain !== undefined && isPrintable(plain) ? plain.toString().replace(/^\uFEFF/, '') : undefined;
}

/** Undefined if neither the content nor the key can be judged. */
export function entriesOf(path: string, body: Buffer, lens: Lens): Entry[] | undefined {
  const text = textOf(body);
  const records = text === undefined ? [] : recordsOf(text);
  const entries = records.map((each) => entryOf({ '': each }, lens));
  // The others are such as the header of a CSV file, whose number depends on the batches.
  if (entries.some(hasIds)) return entries.filter(hasIds);
  if (records.length === 1) return [entryOf({ $key: path, '': records[0] }, lens, STATE)];
  if (lens.find(path).length > 0) return [entryOf({ $key: path }, lens)];
  return text === undefined ? undefined : entries;
}

export function hasIds({ ids, arrays }: Entry): boolean {
  return ids.length > 0 || [...arrays.values()].some((elements) => elements.some(hasIds));
}

/** A JSON document, the elements of a JSON array, or the lines. Some sinks put nothing between their JSON objects. */
function recordsOf(text: string): unknown[] {
  const whole = structured(text);
  if (typeof whole === 'object')
    return Array.isArray(whole) && whole.every((each) => typeof each === 'object') ? whole : [whole];
  const lines = text.split(/\r?\n/).filter((line) => line.trim() !== '');
  return lines.flatMap((line) => (typeof structured(line) === 'object' ? line : line.split(/(?<=\})(?=\{")/)));
}
