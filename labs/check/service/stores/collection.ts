/**
 * The form in which every store is compared: collections of entries with flat cells.
 *
 * A table, a MongoDB collection and a pattern of Redis keys are collections. Nested objects and JSON text become
 * cells such as `payload.total`. The elements of arrays form a collection of their own, such as `orders.items`.
 */

import { attempt } from '@mqlab/core/support/errors.ts';
import { DAY_MS } from '@mqlab/core/support/units.ts';
import { parse } from 'lossless-json';
import { fixedFormatOf } from '../id-formats.ts';
import type { Access } from '../protocols/protocol.ts';
import { textOfBytes } from '../protocols/text.ts';
import { type Decimal, parseDecimal, toNumber } from './decimal.ts';

export interface Lens {
  /** The ids of the check's messages that occur in a text. */
  find(text: string): string[];
  /** Replaces the ids in a text by `{id}`. */
  generalize(text: string): string;
  /** The values of the fields that differ between the input records, such as the names of customers. */
  readonly entities: ReadonlySet<string>;
}

export type Row = Readonly<Record<string, unknown>>;

/** A null has no cell. The text of a cell has `{id}` in place of ids. */
export interface Cell {
  readonly kind: 'number' | 'text' | 'id' | 'time';
  readonly text: string;
  /** A number, the seconds of a time, or the only number in a text such as `105.00 USD`. */
  readonly value?: Decimal | undefined;
}

export interface Entry {
  /** The messages that it belongs to. An array element without an id belongs to those of its parent. */
  readonly ids: readonly string[];
  /** The primary key, or else a hash of the content. */
  readonly key: string;
  readonly hash: number;
  /** The plain value of a Redis key or an array element is the cell with the empty name. */
  readonly cells: ReadonlyMap<string, Cell>;
  readonly arrays: ReadonlyMap<string, readonly Entry[]>;
}

/** What the store says about a collection. */
export interface Schema {
  /** The word for an entry. Default: `row`. */
  readonly unit?: string;
  readonly primaryKey?: readonly string[];
  /** The columns of all unique keys. Undefined if that is unknown. */
  readonly unique?: readonly string[];
  /** `serial` is assigned by the store in insertion order. `float` has single precision. */
  readonly types?: Readonly<Record<string, 'serial' | 'reference' | 'time' | 'float' | undefined>>;
  /** The store merges an inserted entry into the one with the same key, and adds up these columns. */
  readonly upserts?: { readonly increments: readonly string[] };
  /** The entries are listed in insertion order, or in its reverse. */
  readonly isOrdered?: boolean;
  /** The primary key is a name that users know, such as a Redis key. */
  readonly hasNamedEntries?: boolean;
  /** The store evicts nothing, so an entry that disappears is lost. */
  readonly keepsEntries?: boolean;
  /** The entries expire within 15 minutes. */
  readonly isShortLived?: boolean;
  /** Changes when older entries come into view. Totals cannot be compared across such a change. */
  readonly coverage?: number;
}

/**
 * Of a large collection, only the difference from its original contents is listed: `entries` were added, and `replaced`
 * were removed. An update is both. Any count or sum therefore changes as it does in the whole collection.
 */
export interface Collection {
  readonly name: string;
  /** The name of the dependency. */
  readonly store: string;
  readonly schema: Schema;
  readonly entries: readonly Entry[];
  readonly replaced: readonly Entry[];
  /** For a large table: whether `replaced` has every row that has changed since the check began. */
  readonly originals?: 'known' | 'unknown';
  /** The number of further entries, which are only counted. */
  readonly unlisted?: number;
  readonly digest: string;
  /** Its other names in requests, such as those of its partitions. */
  readonly aliases?: readonly string[];
  /** Why its entries cannot be read. Its digest may still show a change. */
  readonly problem?: string;
  /** With a problem: something other than the service's requests, such as a trigger, may write to it. */
  readonly mayBeWritten?: boolean;
  readonly isView?: boolean;
}

/** The requests for one collection, up to a snapshot. */
export interface Usage {
  readonly store: string;
  readonly name: string;
  readonly kinds: ReadonlySet<Access['kind']>;
  readonly increments: ReadonlySet<string>;
  readonly writes: number;
  /** The reader would see a change to it. */
  readonly isVisible: boolean;
}

export interface Snapshot {
  readonly collections: readonly Collection[];
  /** What the service's requests have written so far. */
  readonly usages?: readonly Usage[];
}

export const SHORT_TTL_SECONDS = 15 * 60;
const DEPTH_MAX = 8;
const ID_BYTES_MAX = 64;
const EMPTY_DIGEST = '0:0';
const TIMESTAMP = /^\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d[\d:.,]*(?:Z| ?[+-][\d:]+| UTC)?)?$/;

const KEY_OF_ENTITY = /^\d+$|[\da-f]{8}-[\da-f]{4}-/i;

/** @param rows Values may be JSON text, nested objects, Buffers, Dates, bigints and numbers as text. */
export function collectionOf(name: string, rows: readonly Row[], lens: Lens, schema: Schema = {}): Collection {
  const entries = rows.map((row) => entryOf(row, lens, schema));
  return assemble('', name, schema, entries);
}

/** The collection, followed by those of its arrays. */
export function withArrays(collection: Collection): Collection[] {
  let result = expanded.get(collection);
  if (result === undefined) {
    const elementsOf = (entries: readonly Entry[]): Map<string, Entry[]> => {
      const arrays = new Map<string, Entry[]>();
      for (const entry of entries) {
        for (const [path, elements] of entry.arrays) for (const each of elements) append(arrays, path, each);
      }
      return arrays;
    };
    const [current, replaced] = [elementsOf(collection.entries), elementsOf(collection.replaced)];
    const { store, name, schema } = collection;
    const inner = {
      unit: 'element',
      unique: [],
      isOrdered: true,
      isShortLived: schema.isShortLived,
      keepsEntries: schema.keepsEntries && schema.primaryKey === undefined,
      coverage: schema.coverage,
    };
    const nested = [...new Set([...current.keys(), ...replaced.keys()])].map((path) =>
      assemble(store, path ? `${name}.${path}` : `${name}[]`, inner, current.get(path) ?? [], replaced.get(path)),
    );
    expanded.set(collection, (result = [collection, ...nested.flatMap(withArrays)]));
  }
  return result;
}
const expanded = new WeakMap<Collection, Collection[]>();

/** The names of the collections that differ. An empty collection equals a missing one. */
export function changedBetween(a: Snapshot, b: Snapshot): string[] {
  const keys = ({ collections }: Snapshot): Map<string, string> =>
    new Map(
      collections
        .filter(({ digest }) => digest !== EMPTY_DIGEST)
        .map((each) => [`${each.store}\0${each.name}\0${each.digest}`, each.name]),
    );
  const [before, after] = [keys(a), keys(b)];
  const changed = [...before, ...after].filter(([key]) => before.has(key) !== after.has(key));
  return [...new Set(changed.map(([, name]) => name))];
}

export function assemble(
  store: string,
  name: string,
  schema: Schema,
  entries: readonly Entry[],
  replaced: readonly Entry[] = [],
): Collection {
  const sum = (all: readonly Entry[]): number => all.reduce((total, { hash }) => (total + hash) % 2 ** 52, 0);
  const digest = `${entries.length - replaced.length}:${sum(entries) - sum(replaced)}${schema.coverage ? ` ${schema.coverage}` : ''}`;
  return { store, name, schema, entries, replaced, digest };
}

export function append<K, V>(map: Map<K, V[]>, key: K, value: V): void {
  if (map.get(key)?.push(value) === undefined) map.set(key, [value]);
}

/** Converts only the rows that were not in the previous call. So a row gains a newer id only when it changes. */
export class EntryCache {
  #entries = new Map<string, Entry>();

  entriesOf(rows: readonly Row[], lens: Lens, schema: Schema): Entry[] {
    const previous = this.#entries;
    this.#entries = new Map();
    return rows.map((row) => {
      const text = textOfRow(row);
      const entry = previous.get(text) ?? entryOf(row, lens, schema);
      this.#entries.set(text, entry);
      return entry;
    });
  }
}

export function textOfRow(row: Row): string {
  let text = '';
  for (const column in row) text += `${column}\0${textOf(row[column])}\0`;
  return text;
}

function textOf(value: unknown): string {
  if (typeof value !== 'object' || value === null) return value === null ? '\0' : String(value);
  if (value instanceof Uint8Array)
    return `${textOfBytes(Buffer.from(value))}\0${Buffer.from(value).toString('base64')}`;
  return value instanceof Date ? `${value.getTime()}ms` : `{${textOfRow(value as Row)}}`;
}

export function entryOf(
  row: Row,
  lens: Lens,
  schema: Schema = {},
  depth = 0,
  parentIds: readonly string[] = [],
): Entry {
  const ids = new Set<string>();
  const cells = new Map<string, Cell>();
  const lists = new Map<string, readonly unknown[]>();
  const visit = (path: string, raw: unknown, level: number): void => {
    const value = level < DEPTH_MAX ? (binaryIdIn(raw, lens) ?? structured(raw)) : textOf(raw);
    if (value === null || value === undefined) return;
    if (value instanceof Date || schema.types?.[path] === 'time')
      cells.set(path, { kind: 'time', text: textOf(value), value: secondsOf(value) });
    else if (Array.isArray(value)) lists.set(path, value);
    else if (typeof value === 'object') {
      const fields = Object.entries(value);
      // An object whose keys are ids or entities is a list of entries.
      const isEntity = ([key]: [string, unknown]): boolean => lens.entities.has(key) || KEY_OF_ENTITY.test(key);
      if (fields.some(([key]) => lens.find(key).length > 0) || fields.every(isEntity))
        lists.set(
          path,
          fields.map(([key, each]) => ({ $key: key, '': each })),
        );
      else for (const [key, each] of fields) visit([path, key].filter(Boolean).join('.'), each, level + 1);
    } else {
      const text = String(value);
      const found = TIMESTAMP.test(text) ? [] : lens.find(text);
      const words = new Set(found).size > 1 ? text.split(/[\s,;|]+/).filter(Boolean) : [];
      // Text to which each message appends its id is a list too.
      if (words.length > 1) return void lists.set(path, words);
      for (const id of found) ids.add(id);
      cells.set(path, found.length > 0 ? { kind: 'id', text: lens.generalize(text) } : cellOf(text));
    }
  };
  for (const [column, value] of Object.entries(row)) visit(column, value, depth);
  const owners = ids.size > 0 ? [...ids] : parentIds;
  const element = (value: unknown): Entry => entryOf({ '': value }, lens, {}, depth + 1, owners);
  const hash = hashOf(textOfRow(row));
  const key = schema.primaryKey?.map((column) => textOf(row[column]).split('\0')[0]).join(', ') || `#${hash}`;
  return { ids: owners, key, hash, cells, arrays: new Map([...lists].map(([path, all]) => [path, all.map(element)])) };
}

/** The hexadecimal id whose bytes a value is. */
function binaryIdIn(raw: unknown, lens: Lens): string | undefined {
  if (!(raw instanceof Uint8Array) || raw.length > ID_BYTES_MAX) return undefined;
  const hex = Buffer.from(raw).toString('hex');
  return fixedFormatOf(hex) && lens.generalize(hex) === '{id}' ? hex : undefined;
}

/** Decodes bytes, and parses JSON text without rounding its numbers. */
export function structured(raw: unknown): unknown {
  const value = raw instanceof Uint8Array ? textOfBytes(Buffer.from(raw)) : raw;
  if (typeof value !== 'string' || !/^\s*[{[]/.test(value)) return value;
  return attempt(() => parse(value, null, (number) => number)) ?? value;
}

function cellOf(text: string): Cell {
  const value = parseDecimal(text);
  if (value !== undefined) return { kind: isEpoch(toNumber(value)) ? 'time' : 'number', text, value };
  if (TIMESTAMP.test(text)) return { kind: 'time', text, value: secondsOf(text) };
  const [, sign, digits] = /^\D{0,200}?(-?)0{0,40}(\d{1,40}(?:,\d{3})*(?:\.\d+)?)\D*$/.exec(text) ?? [];
  return {
    kind: 'text',
    text,
    value: digits === undefined ? undefined : parseDecimal(sign + digits.replaceAll(',', '')),
  };
}

function secondsOf(time: unknown): Decimal | undefined {
  if (time instanceof Date) return parseDecimal(`${time.getTime()}e-3`);
  const text = String(time);
  if (/^\d+:\d\d:[\d.]+$/.test(text))
    return parseDecimal(String(text.split(':').reduce((seconds, each) => 60 * seconds + Number(each), 0)));
  // Local time would make a day longer or shorter than 24 hours.
  return parseDecimal(text) ?? parseDecimal(`${Date.parse(text.replace(/(?<=[T ][\d:.]+)$/, 'Z'))}e-3`);
}

/** Seconds, milliseconds, microseconds or nanoseconds since 1970, from two days ago to an expiry in a month. */
function isEpoch(number: number): boolean {
  if (number < 1e9) return false;
  return [1e3, 1, 1e-3, 1e-6].some((toMs) => {
    const aheadMs = number * toMs - Date.now();
    return aheadMs > -2 * DAY_MS && aheadMs < 32 * DAY_MS;
  });
}

/** 52 bits from two multiplicative hashes. */
function hashOf(text: string): number {
  let [high, low] = [0x811c9dc5, 0x9e3779b9];
  for (let at = 0; at < text.length; at++) {
    high = Math.imul(high ^ text.charCodeAt(at), 0x01000193);
    low = Math.imul(low ^ text.charCodeAt(at), 0x85ebca6b);
    low ^= low >>> 15;
  }
  return (high >>> 12) * 2 ** 32 + (low >>> 0);
}
