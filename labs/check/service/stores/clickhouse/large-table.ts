/**
 * Divides a large table into the buckets of a `Mirror`. A data part never changes, so each is checksummed only once.
 *
 * - The buckets of a plain MergeTree are pages of its parts. A read fetches only the new parts.
 * - With FINAL, the rows of a key can be in any part, so a bucket has the keys with one hash.
 * - A table without parts is scanned for each read.
 */
import type { Client } from './client.ts';
import { lineOf, quoteAll } from './literal.ts';

export interface Part {
  readonly name: string;
  /** Also changes if the name is reused, or if a lightweight update patches its rows. */
  readonly version: string;
  readonly rows: number;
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

/** By bucket. A sum does not depend on how the rows are spread over parts. */
type Sums = Map<string, number>;

const HASH_BUCKETS = 8192;
const PAGE_ROWS = 200_000;

/** Small enough that the sum over a table is exact in a double. */
export function checksumOf(columns: string): string {
  return `cityHash64(${lineOf(columns)}) % ${2 ** 29} + 1`;
}

export class Buckets {
  readonly #client: Client;
  readonly #selection: Selection;
  #byPart = new Map<string, Sums>();
  #listed: Sums = new Map();
  #parts: readonly Part[] | undefined;

  constructor(client: Client, selection: Selection) {
    this.#client = client;
    this.#selection = selection;
  }

  get #isPaged(): boolean {
    return this.#parts !== undefined && this.#selection.mergedBy === undefined;
  }

  /** The expression for the bucket of a row, or for its page in this part. */
  #bucketIn(part?: Part): string {
    const { mergedBy, columns, isKeyPlain } = this.#selection;
    const count = this.#isPaged ? Math.ceil(part!.rows / PAGE_ROWS) || 1 : HASH_BUCKETS;
    return `cityHash64(${isKeyPlain ? mergedBy : lineOf(mergedBy ?? columns)}) % ${count}`;
  }

  async list(parts: readonly Part[] | undefined): Promise<[name: string, checksum: string][]> {
    this.#parts = parts;
    const sums: Sums = parts === undefined ? await this.#sumsOf() : new Map();
    const fresh = parts?.filter(({ version }) => !this.#byPart.has(version)) ?? [];
    for (const part of parts ?? []) {
      if (fresh.includes(part)) this.#byPart.set(part.version, await this.#sumsOf(part));
      for (const [name, sum] of this.#byPart.get(part.version)!) sums.set(name, (sums.get(name) ?? 0) + sum);
    }
    this.#byPart = new Map(parts?.map(({ version }) => [version, this.#byPart.get(version)!]));
    // A part can also be empty after a lightweight delete. The next attempt then lists it again.
    if (fresh.some(({ version }) => this.#byPart.get(version)!.size === 0)) throw new MergedError();
    // A merge alone renames pages, which must not look like a write.
    if (!this.#isPaged || totalOf(sums) !== totalOf(this.#listed)) this.#listed = sums;
    return [...this.#listed].map(([name, sum]) => [name, String(sum)]);
  }

  async #sumsOf(part?: Part): Promise<Sums> {
    const { table, columns } = this.#selection;
    const rows = await this.#client.rows<[string, string]>(
      'mqlab_bucket, sum(mqlab_hash)',
      `(SELECT ${this.#bucketIn(part)} AS mqlab_bucket, ${checksumOf(columns)} AS mqlab_hash FROM ${table}
        ${part ? `WHERE _part IN ${quoteAll([part.name])}` : ''}) GROUP BY mqlab_bucket`,
    );
    return new Map(rows.map(([name, sum]) => [this.#isPaged ? `${part!.name}/${name}` : name, Number(sum)]));
  }

  async *linesOf(names: readonly string[]): AsyncIterable<[name: string, lines: string]> {
    if (this.#isPaged) {
      for (const name of names) yield [name, await this.#page(name)];
      return;
    }
    const { table, stored, columns, mergedBy } = this.#selection;
    const step = Math.ceil((HASH_BUCKETS * PAGE_ROWS) / (this.#parts ? rowsIn(this.#parts) + 1 : 8 * PAGE_ROWS));
    // PREWHERE filters before FINAL merges. That is sound, because it keeps all rows of a key or none.
    const source = `${table} ${mergedBy ? 'FINAL PREWHERE' : 'WHERE'} ${this.#bucketIn()} IN`;
    for (let at = 0; at < names.length; at += step) {
      const wanted = new Map(names.slice(at, at + step).map((name): [string, string[]] => [name, []]));
      // Without the subquery, a SummingMergeTree of version 18 would also add up the bucket of its filter.
      const rows = `(SELECT ${stored} FROM ${source} (${[...wanted.keys()]}))`;
      // The bucket is a last value, which no column reads.
      for (const line of await this.#client.lines(`${columns}, ${this.#bucketIn()}`, rows))
        wanted.get(line.slice(line.lastIndexOf(',') + 1, -1))!.push(line);
      for (const [name, lines] of wanted) yield [name, lines.join('\n')];
    }
  }

  async #page(name: string): Promise<string> {
    const { table, columns } = this.#selection;
    const [partName, page] = name.split('/') as [string, string];
    const part = this.#parts!.find((each) => each.name === partName);
    const lines =
      part &&
      (await this.#client.lines(
        columns,
        `${table} WHERE _part IN ${quoteAll([partName])} AND ${this.#bucketIn(part)} = ${page}`,
      ));
    if (lines?.length) return lines.join('\n');
    this.#listed = new Map();
    throw new MergedError();
  }
}

export function rowsIn(parts: readonly Part[]): number {
  return parts.reduce((sum, { rows }) => sum + rows, 0);
}

function totalOf(sums: Sums): number {
  return [...sums.values()].reduce((total, sum) => total + sum, 0);
}
