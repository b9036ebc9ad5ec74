/**
 * Divides a large table into the buckets of a `Mirror`. A data part never changes, so each is checksummed only once.
 *
 * - The buckets of a plain MergeTree are pages of its parts. A read fetches only the new parts.
 * - With FINAL, the rows of a key can be in any part, so buckets go by its hash. A read fetches the keys of new parts.
 * - A table without parts is scanned for each read.
 */

import { groupBy, sum } from '@mqlab/core/support/lists.ts';
import type { Client } from './client.ts';
import { lineOf, quoteAll } from './literal.ts';

export interface Part {
  readonly name: string;
  /** Also changes if the name is reused, or if a lightweight update patches its rows. */
  readonly version: string;
  readonly rows: number;
  /** Uncompressed. */
  readonly bytes: number;
}

/** In SQL. */
export interface Selection {
  readonly table: string;
  /** The names of its columns, and the expressions for their values. */
  readonly stored: string;
  readonly columns: string;
  /** The sorting key, if the table is read with FINAL. */
  readonly mergedBy: string | undefined;
  /** Every version can hash that key without printing it first, which is slower. */
  readonly isKeyPlain: boolean;
}

/** A part was merged after it had been listed. The read has to start again. */
export class MergedError extends Error {
  constructor() {
    super('its parts are merged faster than they can be read');
  }
}

/** A sum of checksums does not depend on how the rows are spread over parts. */
type Sums = Map<string, number>;
type Lines = AsyncIterable<[name: string, lines: string]>;

export interface Buckets {
  list(parts: readonly Part[] | undefined): Promise<[name: string, checksum: string][]>;
  linesOf(names: readonly string[]): Lines;
}

const HASH_BUCKETS = 4096;
/** The bounds of one response. */
const PAGE = { rows: 500_000, bytes: 40 * 1024 * 1024 };
const PAGES_WITHOUT_PARTS = 8;
/** A new part up to this size has a sum for each key, and this many keys are looked up at once. */
const KEYS_MAX = 5000;

/** Small enough that the sum over a table is exact in a double. */
export function checksumOf(columns: string): string {
  return `cityHash64(${lineOf(columns)}) % ${2 ** 29} + 1`;
}

export class PagedBuckets implements Buckets {
  readonly #client: Client;
  readonly #selection: Selection;
  #byPart = new Map<string, Sums>();
  #listed: Sums = new Map();

  constructor(client: Client, selection: Selection) {
    this.#client = client;
    this.#selection = selection;
  }

  /** The name of a bucket is the condition for its rows. */
  async list(parts: readonly Part[] = []): Promise<[string, string][]> {
    const fresh = parts.filter(({ version }) => !this.#byPart.has(version));
    for (const part of fresh) {
      const page = `(${checksumOf(this.#selection.columns)}) % ${pagesIn([part])}`;
      const sums = [...(await sumsOf(this.#client, this.#selection, page, part))];
      this.#byPart.set(part.version, new Map(sums.map(([at, sum]) => [`${isIn([part])} AND ${page} = ${at}`, sum])));
    }
    this.#byPart = new Map(parts.map(({ version }) => [version, this.#byPart.get(version)!]));
    // A part can also be empty after a lightweight delete. The next attempt then lists it again.
    if (fresh.some(({ version }) => this.#byPart.get(version)!.size === 0)) throw new MergedError();
    const sums = new Map([...this.#byPart.values()].flatMap((each) => [...each]));
    // A merge alone renames pages, which must not look like a write.
    if (sum([...sums.values()]) !== sum([...this.#listed.values()])) this.#listed = sums;
    return checksumsOf(this.#listed);
  }

  async *linesOf(names: readonly string[]): Lines {
    const { table, columns } = this.#selection;
    for (const name of names) {
      const lines = await this.#client.lines(columns, `${table} WHERE ${name}`);
      if (lines.length === 0) {
        this.#listed = new Map();
        throw new MergedError();
      }
      yield [name, lines.join('\n')];
    }
  }
}

/** A line ends with the hash of its key, which no column reads. */
export class HashedBuckets implements Buckets {
  readonly #client: Client;
  readonly #selection: Selection;
  readonly #hash: string;
  #parts: readonly Part[] | undefined;
  /** By bucket, or by the hash of a key, which is larger than any bucket. */
  readonly #byPart = new Map<string, { readonly part: Part; readonly sums: Sums; readonly hasKeys: boolean }>();
  readonly #totals: Sums = new Map();
  /** The lines of each bucket. They are current, except for those of the changed keys. */
  readonly #cache = new Map<string, string>();
  readonly #changedKeys = new Set<string>();

  constructor(client: Client, selection: Selection) {
    const { mergedBy, columns, isKeyPlain } = selection;
    this.#client = client;
    this.#selection = selection;
    this.#hash = `(cityHash64(${isKeyPlain ? mergedBy : lineOf(mergedBy ?? columns)}) % ${2 ** 52} + ${HASH_BUCKETS})`;
  }

  async list(parts: readonly Part[] | undefined): Promise<[string, string][]> {
    const bucket = `${this.#hash} % ${HASH_BUCKETS}`;
    const isFirst = this.#parts === undefined;
    this.#parts = parts;
    if (parts === undefined) {
      this.#cache.clear();
      return checksumsOf(await sumsOf(this.#client, this.#selection, bucket));
    }
    const fresh = [];
    for (const part of parts.filter(({ version }) => !this.#byPart.has(version))) {
      const hasKeys = !isFirst && part.rows <= KEYS_MAX;
      fresh.push({
        part,
        hasKeys,
        sums: await sumsOf(this.#client, this.#selection, hasKeys ? this.#hash : bucket, part),
      });
    }
    const [changes, versions] = [new Map<string, number>(), new Set(parts.map(({ version }) => version))];
    for (const [version, { sums }] of this.#byPart) {
      if (versions.has(version)) continue;
      this.#byPart.delete(version);
      for (const [name, sum] of sums) add(changes, name, -sum);
    }
    for (const each of fresh) {
      this.#byPart.set(each.part.version, each);
      for (const [name, sum] of each.sums) add(changes, name, sum);
    }
    for (const [name, change] of changes) {
      add(this.#totals, bucketOf(name), change);
      if (name === bucketOf(name)) this.#cache.delete(name);
      else if (this.#cache.has(bucketOf(name))) this.#changedKeys.add(name);
    }
    if (fresh.some(({ sums }) => sums.size === 0)) throw new MergedError();
    return checksumsOf(this.#totals);
  }

  async *linesOf(names: readonly string[]): Lines {
    await this.#updateKeys();
    const missing = names.filter((name) => !this.#cache.has(name));
    for (const name of names) if (this.#cache.has(name)) yield [name, this.#cache.get(name)!];
    const step = Math.ceil(HASH_BUCKETS / (this.#parts ? pagesIn(this.#parts) : PAGES_WITHOUT_PARTS));
    // PREWHERE filters before FINAL merges. That is sound, because it keeps all rows of a key or none.
    const filter = this.#selection.mergedBy ? 'FINAL PREWHERE' : 'WHERE';
    for (let at = 0; at < missing.length; at += step) {
      const wanted = missing.slice(at, at + step);
      const lines = await this.#select(`${filter} ${this.#hash} % ${HASH_BUCKETS} IN (${wanted})`);
      const found = groupBy(lines, (line) => bucketOf(keyOf(line)));
      for (const name of wanted) {
        this.#cache.set(name, found.get(name)?.join('\n') ?? '');
        yield [name, this.#cache.get(name)!];
      }
    }
  }

  /** Looks the changed keys up in the primary index. The bucket of one that is not found is fetched whole. */
  async #updateKeys(): Promise<void> {
    const { table, mergedBy } = this.#selection;
    const keys = [...this.#changedKeys];
    if (keys.length === 0) return;
    const old = [...this.#byPart.values()].flatMap(({ part, hasKeys }) => (hasKeys ? [] : part.name));
    const changed = `${table} WHERE _part NOT IN ${quoteAll(old)} AND ${this.#hash} IN (${keys.slice(0, KEYS_MAX)})`;
    const found = groupBy(
      await this.#select(`FINAL WHERE (${mergedBy}) IN (SELECT ${mergedBy} FROM ${changed})`),
      keyOf,
    );
    for (const key of keys) {
      const others = this.#cache
        .get(bucketOf(key))
        ?.split('\n')
        .filter((line) => line !== '' && keyOf(line) !== key);
      if (others && found.has(key)) this.#cache.set(bucketOf(key), [...others, ...found.get(key)!].join('\n'));
      else this.#cache.delete(bucketOf(key));
    }
    this.#changedKeys.clear();
  }

  /** Without the subquery, a SummingMergeTree of version 18 would also add up the hash of its filter. */
  #select(filter: string): Promise<string[]> {
    const { table, stored, columns } = this.#selection;
    return this.#client.lines(`${columns}, ${this.#hash}`, `(SELECT ${stored} FROM ${table} ${filter})`);
  }
}

function keyOf(line: string): string {
  return line.slice(line.lastIndexOf(',') + 1, -1);
}

function bucketOf(hash: string): string {
  return String(Number(hash) % HASH_BUCKETS);
}

async function sumsOf(client: Client, { table, columns }: Selection, group: string, part?: Part): Promise<Sums> {
  const rows = await client.rows<[string, string]>(
    'mqlab_group, sum(mqlab_hash)',
    `(SELECT ${group} AS mqlab_group, ${checksumOf(columns)} AS mqlab_hash FROM ${table}
      ${part ? `WHERE ${isIn([part])}` : ''}) GROUP BY mqlab_group`,
  );
  return new Map(rows.map(([name, sum]) => [name, Number(sum)]));
}

function isIn(parts: readonly Part[]): string {
  return `_part IN ${quoteAll(parts.map(({ name }) => name))}`;
}

/** A sum of zero is not listed. */
function add(sums: Sums, name: string, amount: number): void {
  const sum = (sums.get(name) ?? 0) + amount;
  if (sum === 0) sums.delete(name);
  else sums.set(name, sum);
}

function checksumsOf(sums: Sums): [string, string][] {
  return [...sums].map(([name, sum]) => [name, String(sum)]);
}

export function pagesIn(parts: readonly Part[]): number {
  return Math.ceil(Math.max(1, rowsIn(parts) / PAGE.rows, sum(parts.map(({ bytes }) => bytes)) / PAGE.bytes));
}

export function rowsIn(parts: readonly Part[]): number {
  return sum(parts.map(({ rows }) => rows));
}
