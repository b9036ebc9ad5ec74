/** Reads a private copy of a SQLite database. The pages that changed say which tables, and which rowids, to read. */
import { DatabaseSync } from 'node:sqlite';
import type { Collection, Row, Schema } from '../collection.ts';
import type { Census } from '../existing/census.ts';
import type { LargeTable } from '../mirror.ts';
import type { Scope, Store } from '../store.ts';
import { type Table, Tables } from '../tables.ts';
import { SqliteCopy } from './copy.ts';
import { overflowOf, pagesOfTree, type TreePage } from './pages.ts';

type Query = (sql: string) => Row[];

/** A bucket ends at a leaf whose number is a multiple of this, so that a page split moves no other bucket. */
const LEAVES_PER_BUCKET = 16;

export async function open(name: string, path: string): Promise<Store> {
  return new SqliteStore(name, path);
}

class SqliteStore implements Store {
  readonly #copy: SqliteCopy;
  readonly #tables: Tables;
  #last: { readonly generation: number; readonly collections: Collection[] } | undefined;

  constructor(name: string, path: string) {
    this.#copy = new SqliteCopy(path);
    this.#tables = new Tables(name);
  }

  async read(scope: Scope): Promise<Collection[]> {
    await this.#copy.refresh();
    const { generation, path } = this.#copy;
    if (this.#last?.generation === generation) return this.#last.collections;
    const database = new DatabaseSync(path);
    try {
      const tables = this.#list((sql) => database.prepare(sql).all() as Row[]);
      this.#last = { generation, collections: await this.#tables.read(tables, scope) };
      return this.#last.collections;
    } finally {
      database.close();
    }
  }

  #list(query: Query): Table[] {
    const { pages, generations } = this.#copy;
    if (pages.length === 0) return [];
    const objects = query('SELECT type, name, rootpage, sql FROM sqlite_master ORDER BY name');
    const trees = new Map(
      objects.filter((each) => each.rootpage).map((each) => [each, pagesOfTree(pages, Number(each.rootpage))]),
    );
    // The overflow pages of a long row can change without its leaf.
    const outside = generations.with(0, 0);
    for (const tree of trees.values()) for (const { index } of tree) outside[index] = 0;
    const overflow = outside.reduce((a, b) => Math.max(a, b), 0);
    const virtual = objects.filter(({ type, rootpage }) => type === 'table' && !rootpage).map(({ name }) => `${name}_`);
    const isInternal = (name: string): boolean =>
      name.startsWith('sqlite_') ||
      virtual.some(
        (prefix) =>
          name.startsWith(prefix) &&
          /^(data|idx|docsize|config|seg\w+|stat|node|parent)$/.test(name.slice(prefix.length)),
      );
    return [...trees]
      .filter(([{ type, name }]) => type === 'table' && !isInternal(String(name)))
      .map(([{ name, sql }, tree]) => this.#tableOf(query, String(name), String(sql), tree, overflow));
  }

  #tableOf(query: Query, name: string, sql: string, tree: readonly TreePage[], overflow: number): Table {
    const quoted = quote(name);
    const literal = `'${name.replaceAll("'", "''")}'`;
    const hasRowid = !/\)[^)]*\bwithout\s+rowid\b[^)]*$/i.test(sql);
    const columns = query(`SELECT name, type, pk FROM pragma_table_info(${literal})`) as {
      name: string;
      type: string;
      pk: number;
    }[];
    const namesOf = (select: string): string[] => query(select).map((each) => String(each.name));
    const references = namesOf(`SELECT "from" AS name FROM pragma_foreign_key_list(${literal})`);
    const indexed = namesOf(
      `SELECT i.name FROM pragma_index_list(${literal}) l, pragma_index_info(l.name) i WHERE l."unique"`,
    );
    const primaryKey = columns.filter(({ pk }) => pk > 0).map((each) => each.name);
    const typeOf = ({ name, type, pk }: (typeof columns)[number]): NonNullable<Schema['types']>[string] => {
      if (pk > 0 && primaryKey.length === 1 && hasRowid && /^integer$/i.test(type)) return 'serial';
      return references.includes(name) ? 'reference' : /date|time/i.test(type) ? 'time' : undefined;
    };
    const unique = [...primaryKey, ...indexed];
    const types = Object.fromEntries(columns.map((each) => [each.name, typeOf(each)]));
    // Integers are read as text, because they have 64 bits. The WebAssembly build would end text at a NUL.
    const exact = (value: string): string =>
      `CASE typeof(${value}) WHEN 'integer' THEN CAST(${value} AS TEXT)
        WHEN 'text' THEN iif(instr(${value}, char(0)), CAST(${value} AS BLOB), ${value}) ELSE ${value} END`;
    const list = columns.map((each) => `${exact(quote(each.name))} AS ${quote(each.name)}`).join();
    const versionOf = (pages: readonly Pick<TreePage, 'index'>[]): string =>
      `${pages.length} ${pages.reduce((newest, { index }) => Math.max(newest, this.#copy.generations[index]!), 0)}`;

    const checksumOf = (leaves: readonly TreePage[]): string =>
      hasRowid
        ? versionOf(leaves.flatMap((leaf) => [leaf, ...overflowOf(this.#copy.pages, leaf)]))
        : `${versionOf(leaves)} ${overflow}`;
    const line = columns.map((each) => `json_quote(quote(${quote(each.name)}))`).join(" || ',' || ");
    const large = async (): Promise<LargeTable> => ({
      stamp: `${versionOf(tree)} ${overflow}`,
      activity: `${versionOf(tree)} ${overflow}`,
      mayBeWritten: false,
      boundary: async () => undefined,
      tail: async () => '',
      buckets: async () =>
        (hasRowid ? rangesOf(tree) : [['1', tree] as const]).map(([range, leaves]) => [range, checksumOf(leaves)]),
      async *linesOf(ranges) {
        for (const range of ranges) {
          const [row] = query(`SELECT group_concat(${line}, char(10)) AS lines FROM ${quoted} WHERE ${range}`);
          yield [range, String(row!.lines ?? '')];
        }
      },
      parse(text) {
        const literals: string[] = JSON.parse(`[${text}]`);
        return Object.fromEntries(columns.map((each, at) => [each.name, parseLiteral(literals[at]!)]));
      },
    });
    return {
      name,
      schema: { primaryKey, unique, types, isOrdered: unique.length === 0 },
      async checksum(limit) {
        const [row] = query(`SELECT count(*) AS n FROM (SELECT 1 FROM ${quoted} LIMIT ${limit + 1})`);
        return Number(row!.n) > limit ? null : `${versionOf(tree)} ${overflow}`;
      },
      rows: async () => query(`SELECT ${list} FROM ${quoted}${hasRowid ? ' ORDER BY _rowid_' : ''}`),
      large,
    };
  }

  async survey(census: Census): Promise<void> {
    this.#tables.survey(census);
  }

  async close(): Promise<void> {
    this.#copy.close();
  }
}

/** Groups the leaves of a table, each group with the condition that selects its rows. */
function rangesOf(tree: readonly TreePage[]): (readonly [string, TreePage[]])[] {
  const ranges: [string, TreePage[]][] = [];
  let [above, leaves]: [string, TreePage[]] = ['1', []];
  for (const leaf of tree.filter(({ isLeaf }) => isLeaf)) {
    leaves.push(leaf);
    if (leaf.highest !== undefined && leaf.index % LEAVES_PER_BUCKET !== 0) continue;
    ranges.push([leaf.highest === undefined ? above : `${above} AND _rowid_ <= ${leaf.highest}`, leaves]);
    [above, leaves] = [`_rowid_ > ${leaf.highest}`, []];
  }
  return ranges;
}

/** The inverse of SQLite's `quote`. */
function parseLiteral(literal: string): unknown {
  if (literal.startsWith("X'")) return Buffer.from(literal.slice(2, -1), 'hex');
  if (literal.startsWith("'")) return literal.slice(1, -1).replaceAll("''", "'");
  return literal === 'NULL' ? null : literal.includes('.') ? Number(literal) : literal;
}

function quote(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}
