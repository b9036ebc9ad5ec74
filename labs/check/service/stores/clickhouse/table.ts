/**
 * One table. An engine that merges the rows of a sorting key is read with FINAL, so that no verdict depends on whether
 * a merge has happened.
 */
import type { Row, Schema } from '../collection.ts';
import type { Table } from '../tables.ts';
import { argumentsOf } from './block.ts';
import { type Listed, unquoted } from './catalog.ts';
import type { Client } from './client.ts';
import {
  type Buckets,
  checksumOf,
  HashedBuckets,
  PagedBuckets,
  type Part,
  rowsIn,
  type Selection,
} from './large-table.ts';
import { parseLine, quoteName } from './literal.ts';

interface Column {
  readonly name: string;
  readonly type: string;
  readonly isKey: boolean;
}

const MERGING = /(Replacing|Summing|Aggregating|Collapsing|Coalescing|Graphite)MergeTree$/;
const HASHABLE = /^(LowCardinality\()?(String|FixedString|U?Int|Date|Enum)/;
const NUMBER = /^(\w+\()*(U?Int|Float|Decimal)/;
/** The aggregate functions for which a repeated row changes nothing. */
const IDEMPOTENT = /^\w+\((min|max|any|arg|uniq|groupUniq|groupBit(Or|And|map))/;

export class StoredTable {
  readonly #client: Client;
  readonly #columns: readonly Column[];
  readonly #selection: Selection;
  readonly #schema: Schema;
  readonly #paged: Buckets;
  readonly #hashed: Buckets;
  readonly #definition: string;

  constructor(client: Client, listed: Listed, columns: readonly Column[]) {
    const isFinal = MERGING.test(listed.engine);
    const expressions = columns.map(({ name, type }) =>
      type.startsWith('AggregateFunction') ? `finalizeAggregation(${quoteName(name)})` : quoteName(name),
    );
    const table = `${quoteName(listed.database)}.${quoteName(listed.table)}`;
    this.#client = client;
    this.#columns = columns;
    this.#definition = listed.definition;
    this.#selection = {
      table,
      stored: columns.map(({ name }) => quoteName(name)).join(),
      columns: expressions.join(),
      mergedBy: isFinal ? listed.sortingKey || '0' : undefined,
      isKeyPlain: isFinal && columns.every(({ isKey, type }) => !isKey || HASHABLE.test(type)),
    };
    this.#schema = schemaOf(listed, columns);
    this.#paged = new PagedBuckets(client, this.#selection);
    this.#hashed = new HashedBuckets(client, this.#selection);
  }

  /** Rejects if the user may not read it. */
  async probe(): Promise<void> {
    await this.#client.lines(this.#selection.columns, `${this.#selection.table} LIMIT 1`);
  }

  /** @param parts Undefined if it has none, or the user may not list them. */
  at(parts: readonly Part[] | undefined, isCopiedAtStart: boolean): Omit<Table, 'name'> {
    const { table, columns, mergedBy } = this.#selection;
    const client = this.#client;
    const buckets = parts === undefined || mergedBy ? this.#hashed : this.#paged;
    const stamp = parts && `${this.#definition} ${parts.map(({ version }) => version)}`;
    const parse = (line: string): Row => {
      const values = parseLine(line);
      return Object.fromEntries(this.#columns.map(({ name }, at) => [name, values[at]]));
    };
    return {
      schema: this.#schema,
      async checksum(limit) {
        if (parts !== undefined) return rowsIn(parts) > limit ? null : stamp!;
        const [[count, sum] = []] = await client.rows<string[]>(
          'count(), sum(mqlab_hash)',
          `(SELECT ${checksumOf(columns)} AS mqlab_hash FROM ${table} LIMIT ${limit + 1})`,
        );
        return Number(count) > limit ? null : `${count} ${sum}`;
      },
      rows: async () => (await client.lines(columns, mergedBy ? `${table} FINAL` : table)).map(parse),
      large: async () => ({
        stamp: stamp ?? String(performance.now()),
        activity: stamp ?? String(performance.now()),
        mayBeWritten: false,
        isCopiedAtStart,
        boundary: async () => undefined,
        tail: async () => '',
        buckets: () => buckets.list(parts),
        linesOf: (names) => buckets.linesOf(names),
        parse,
      }),
    };
  }
}

function schemaOf({ engine, parameters }: Listed, columns: readonly Column[]): Schema {
  const names = (is: (column: Column) => boolean): string[] => columns.filter(is).map(({ name }) => name);
  const types = Object.fromEntries(columns.map(({ name, type }) => [name, typeOf(type)]));
  if (engine === 'EmbeddedRocksDB') return { types, upserts: { increments: [] } };
  // The sorting key of a plain MergeTree is not unique. Neither is that of a VersionedCollapsingMergeTree.
  if (!MERGING.test(engine) || engine.includes('Versioned')) return { types, unique: [] };
  const key = names(({ isKey }) => isKey);
  const listed = argumentsOf(
    (parameters[/^(Replicated|Shared)/.test(engine) ? 2 : 0] ?? '').replace(/^(tuple)?[([]|\]$/g, ''),
  );
  const isSummed = ({ name, type }: Column): boolean =>
    engine.includes('Summing') && NUMBER.test(type) && (listed[0] === '' || listed.map(unquoted).includes(name));
  const isAggregated = ({ type }: Column): boolean =>
    /Summing|Aggregating/.test(engine) && type.includes('AggregateFunction') && !IDEMPOTENT.test(type);
  const increments = names((each) => !each.isKey && (isSummed(each) || isAggregated(each)));
  return { types, primaryKey: key, unique: key, upserts: { increments } };
}

function typeOf(type: string): NonNullable<Schema['types']>[string] {
  const plain = type.replace(/^((Nullable|LowCardinality)\(|SimpleAggregateFunction\(\w+, )+/, '');
  return plain.startsWith('Date') ? 'time' : plain.startsWith('Float32') ? 'float' : undefined;
}
