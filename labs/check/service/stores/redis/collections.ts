/**
 * Arranges Redis keys as collections.
 *
 * Strings, JSON documents and the hashes of single entities are grouped by the pattern of their keys, with one entry
 * per key. In any other hash, and in a set, sorted set, list or stream, each element is an entry.
 */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { textOfBytes } from '../../protocols/text.ts';
import { assemble, type Collection, type Entry, EntryCache, type Lens, type Row, type Schema } from '../collection.ts';
import { patternOf } from '../wire.ts';

export interface RedisValue {
  readonly key: string;
  readonly type: string;
  /** The response to the command that reads it whole, or only the number of its elements. */
  readonly content: unknown;
  readonly isShortLived: boolean;
  /** Its value before the service first wrote it is unknown. */
  readonly isLate: boolean;
  /** For a key whose elements are only counted: how often it was seen to be written. */
  readonly writes: number;
  /** For a large hash or sorted set: its first contents, in latin1. Only the differences from them are listed. */
  readonly original?: ReadonlyMap<string, string> | undefined;
}

/** The share of one key in its collection. */
interface Part {
  readonly name: string;
  readonly pattern: string;
  readonly kind: string;
  readonly value: RedisValue;
  readonly entries: readonly Entry[];
  readonly replaced: readonly Entry[];
}

const SCHEMAS: Readonly<Record<string, Schema>> = {
  key: { unit: 'key', primaryKey: ['$key'], hasNamedEntries: true },
  hash: { unit: 'field', primaryKey: ['$key'], hasNamedEntries: true },
  zset: { unit: 'member', primaryKey: ['$key'], hasNamedEntries: true },
  set: { unit: 'member', unique: [] },
  list: { unit: 'element', unique: [], isOrdered: true },
  stream: { unit: 'entry', unique: [], isOrdered: true, primaryKey: ['$key'] },
};

export class RedisCollections {
  readonly #store: string;
  readonly #parts = new WeakMap<RedisValue, Part>();
  /** For the keys that are a collection of their own. */
  readonly #caches = new Map<string, EntryCache>();
  /** By name: the kind that it first had. */
  readonly #kinds = new Map<string, string>();

  constructor(store: string) {
    this.#store = store;
  }

  /** @param earlier The original values of keys that were not listed from the start. */
  of(values: readonly RedisValue[], earlier: readonly RedisValue[], lens: Lens): Collection[] {
    const [current, replaced] = [values, earlier].map((all) =>
      groupBy(
        all.map((value) => this.#partOf(value, lens)),
        ({ name }) => name,
      ),
    );
    return [...new Set([...current!.keys(), ...replaced!.keys()])].map((name) => {
      const [parts, old] = [current!.get(name) ?? [], replaced!.get(name) ?? []];
      const all = [...parts, ...old];
      const sum = (of: (value: RedisValue) => number): number =>
        parts.reduce((total, { value }) => total + of(value), 0);
      const schema = {
        ...SCHEMAS[all[0]!.kind],
        // The order of elements says nothing across several keys.
        ...(parts.length > 1 ? { isOrdered: false } : {}),
        isShortLived: all.every(({ value }) => value.isShortLived),
        coverage: sum(({ isLate }) => Number(isLate)),
      };
      const removed = [...parts.flatMap((each) => each.replaced), ...old.flatMap(({ entries }) => entries)];
      const entries = parts.flatMap((each) => each.entries);
      const collection = assemble(this.#store, name, schema, entries, removed);
      const unlisted = sum(({ content }) => (typeof content === 'number' ? content : 0));
      const digest =
        unlisted === 0 ? collection.digest : `${collection.digest} ${unlisted} ${sum(({ writes }) => writes)}`;
      return { ...collection, unlisted, digest, aliases: [...new Set(all.map(({ pattern }) => pattern))] };
    });
  }

  #partOf(value: RedisValue, lens: Lens): Part {
    if (this.#parts.has(value)) return this.#parts.get(value)!;
    const { key, type, content, original } = value;
    const pattern = patternOf(key, lens);
    const hasId = pattern.includes('{id}');
    const isEntity = type === 'hash' && pattern !== key && typeof content !== 'number' && original === undefined;
    const kind = isEntity || SCHEMAS[type] === undefined ? 'key' : type;
    let name = collectionNameOf(pattern, type);
    if (value.isShortLived && !hasId && name !== key) name += ' (expiring)';
    if (!this.#kinds.has(name)) this.#kinds.set(name, kind);
    if (this.#kinds.get(name) !== kind) name += ` (${type})`;
    if (name === key && !this.#caches.has(key)) this.#caches.set(key, new EntryCache());
    const owner = name === key ? '' : `${key} `;
    const entriesOf = (part: unknown, cache = new EntryCache()): Entry[] => {
      if (typeof part === 'number') return [];
      return cache.entriesOf(rowsOf({ ...value, content: part }, kind, owner), lens, SCHEMAS[kind]!);
    };
    const [added, removed] = original ? differenceOf(content as Buffer[], original) : [content, 0];
    const part = {
      name,
      pattern,
      kind,
      value,
      entries: entriesOf(added, this.#caches.get(key)),
      replaced: entriesOf(removed),
    };
    this.#parts.set(value, part);
    return part;
  }
}

/** Counters such as `sales:ann` and `sales:bob` grow in proportion only together. */
export function collectionNameOf(pattern: string, type: string): string {
  return type === 'string' && !pattern.includes('{id}') ? pattern.replace(/(?<=:)[^:]+$/, '*') : pattern;
}

/** @param flat Names and values in turn. */
export function fieldsWithoutId(flat: readonly Buffer[], lens: Lens): Map<string, string> {
  const fields = new Map<string, string>();
  for (let at = 0; at < flat.length; at += 2) {
    if (lens.find(`${textOfBytes(flat[at]!)}\n${textOfBytes(flat[at + 1]!)}`).length === 0)
      fields.set(flat[at]!.toString('latin1'), flat[at + 1]!.toString('latin1'));
  }
  return fields;
}

function differenceOf(
  flat: readonly Buffer[],
  original: ReadonlyMap<string, string>,
): [added: Buffer[], removed: Buffer[]] {
  const removed = new Map(original);
  const added: Buffer[] = [];
  for (let at = 0; at < flat.length; at += 2) {
    const name = flat[at]!.toString('latin1');
    if (removed.get(name) === flat[at + 1]!.toString('latin1')) removed.delete(name);
    else added.push(flat[at]!, flat[at + 1]!);
  }
  return [added, [...removed].flat().map((text) => Buffer.from(text, 'latin1'))];
}

/** @param owner The key, if the collection has several. */
function rowsOf({ key, type, content }: RedisValue, kind: string, owner: string): Row[] {
  const all = content as Buffer[];
  if (kind === 'key')
    return [{ $key: key, '': type === 'hash' ? Object.fromEntries(pairsOf(all).sort(byName)) : content }];
  if (kind === 'hash' || kind === 'zset')
    return pairsOf(all).map(([name, value]) => ({ $key: owner + name, '': value }));
  if (kind !== 'stream') return all.map((value) => ({ $key: owner, '': value }));
  return (content as [Buffer, Buffer[]][]).map(([id, fields]) => ({
    $key: `${owner}${id}`,
    '': Object.fromEntries(pairsOf(fields)),
  }));
}

function pairsOf(flat: readonly Buffer[]): [string, Buffer][] {
  return Array.from({ length: flat.length / 2 }, (_, index) => [textOfBytes(flat[2 * index]!), flat[2 * index + 1]!]);
}

function byName([a]: [string, unknown], [b]: [string, unknown]): number {
  return a < b ? -1 : 1;
}
