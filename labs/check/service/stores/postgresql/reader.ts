/** Reads PostgreSQL in read-only REPEATABLE READ transactions. A row's `xmin` says whether it has changed. */
import { userInfo } from 'node:os';
import { groupBy } from '@mqlab/core/support/lists.ts';
import pg from 'pg';
import type { Collection, Row, Schema } from '../collection.ts';
import type { Census } from '../existing/census.ts';
import type { LargeTable } from '../mirror.ts';
import { CONNECT_TIMEOUT_MS, type Login, READ_TIMEOUT_MS, type Scope, type Store } from '../store.ts';
import { NO_SELECT, type Table, Tables, type UnreadTable } from '../tables.ts';

interface Column {
  readonly name: string;
  readonly number: number;
  readonly type: string;
  /** `pg_type.typcategory`. */
  readonly category: string;
  readonly isSerial: boolean;
  readonly isReference: boolean;
  readonly isPrimary: boolean;
  readonly isUnique: boolean;
}

interface Relation {
  readonly oid: string;
  readonly name: string;
  readonly quoted: string;
  readonly isReadable: boolean;
  readonly isFiltered: boolean;
  readonly columns: string | null;
  /** `pg_class.relkind`. */
  readonly kind: string;
  /** Set if it is read through its parent: a partition, or a child without a column of its own. */
  readonly parent: string | null;
}

/** One read-only transaction. */
interface Session {
  query(text: string, values?: unknown[]): Promise<Row[]>;
  /** Changes when a transaction ends on the server. */
  readonly version: string;
  /** PostgreSQL 14 and later can scan a range of pages. */
  readonly scansRanges: boolean;
  readonly isBlind: boolean;
}

const OID = { bool: 16, bytea: 17 } as const;
const PAGES_PER_BUCKET = 8;
const PAGES_PER_QUERY = 512;
const BUCKETS_WITHOUT_RANGE_SCANS = 8;
const LOCK_TIMEOUT_MS = 10_000;
const RELATIONS = `
  SELECT c.oid, format('%I.%I', n.nspname, c.relname) AS quoted, c.relkind AS kind,
    (SELECT min(inhparent) FROM pg_inherits WHERE inhrelid = c.oid HAVING count(*) = 1 AND NOT EXISTS
      (SELECT FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attinhcount = 0)) AS parent,
    CASE WHEN n.nspname = 'public' THEN '' ELSE n.nspname || '.' END || c.relname AS name,
    has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT') AS "isReadable",
    row_security_active(c.oid) AS "isFiltered",
    (SELECT json_agg(json_build_object('name', a.attname, 'type', t.typname, 'category', t.typcategory,
        'number', a.attnum,
        'isSerial', a.attidentity <> '' OR EXISTS (SELECT FROM pg_attrdef d WHERE d.adrelid = c.oid
          AND d.adnum = a.attnum AND pg_get_expr(d.adbin, c.oid) LIKE 'nextval(%'),
        'isReference', EXISTS (SELECT FROM pg_constraint k WHERE k.conrelid = c.oid AND k.contype = 'f'
          AND a.attnum = ANY (k.conkey)),
        'isPrimary', EXISTS (SELECT FROM pg_index i WHERE i.indrelid = c.oid AND i.indisprimary
          AND a.attnum = ANY (i.indkey)),
        'isUnique', EXISTS (SELECT FROM pg_index i WHERE i.indrelid = c.oid AND i.indisunique
          AND a.attnum = ANY (i.indkey))) ORDER BY a.attnum)
      FROM pg_attribute a JOIN pg_type own ON own.oid = a.atttypid
        JOIN pg_type t ON t.oid = coalesce(nullif(own.typbasetype, 0), own.oid)
      WHERE a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped) AS columns
  FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
  WHERE c.relkind IN ('r', 'p', 'v', 'f') AND n.nspname !~ '^(pg_|information_schema$)'
    AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e')
  ORDER BY name`;
/** The statistics arrive seconds late, so a table that a function, a view or a cascade can reach counts as written. */
const WRITES = `
  SELECT sum(pg_stat_get_tuples_inserted(part) + pg_stat_get_tuples_updated(part) + pg_stat_get_tuples_deleted(part))
      AS stamp, max(pg_relation_size(part)) / current_setting('block_size')::int AS pages,
    EXISTS (SELECT FROM pg_proc p, pg_class c WHERE c.oid = ANY ($1::oid[]) AND p.oid >= 16384 AND strpos(lower(p.prosrc), lower(c.relname)) > 0)
    OR EXISTS (SELECT FROM pg_depend WHERE refobjid = ANY ($1) AND classid IN ('pg_rewrite'::regclass, 'pg_proc'::regclass))
    OR EXISTS (SELECT FROM pg_constraint WHERE conrelid = ANY ($1) AND contype = 'f' AND confdeltype IN ('c', 'n', 'd'))
    AS "mayBeWritten"
  FROM unnest($1::oid[]) part`;

export async function open(login: Login): Promise<Store> {
  const store = new PostgresStore(login);
  await store.connect();
  return store;
}

class PostgresStore implements Store {
  readonly #login: Login;
  readonly #tables: Tables;
  #client: pg.Client | undefined;
  #last: { readonly version: string; readonly collections: Collection[] } | undefined;

  constructor(login: Login) {
    this.#login = login;
    this.#tables = new Tables(login.name);
  }

  async connect(): Promise<pg.Client> {
    const { host, port, user = userInfo().username, password, database = user, tls } = this.#login;
    const client = new pg.Client({
      ...{ host, port, user, password, database, ssl: tls ?? false },
      application_name: 'mqlab',
      connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
      query_timeout: READ_TIMEOUT_MS,
      types: { getTypeParser: parserOf } as pg.CustomTypesConfig,
    });
    client.on('error', () => (this.#client = undefined));
    await client.connect().catch(async (error: unknown) => {
      await client.end();
      throw error;
    });
    return (this.#client = client);
  }

  async read(scope: Scope): Promise<Collection[]> {
    const client = this.#client ?? (await this.connect());
    try {
      const results = await client.query(
        `BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SET LOCAL lock_timeout = ${LOCK_TIMEOUT_MS};
        SET LOCAL bytea_output = hex; SET LOCAL jit = off; SET LOCAL extra_float_digits = 3;
        SELECT txid_current_snapshot()::text AS version, current_setting('server_version_num')::int >= 140000 AS "scansRanges"`,
      );
      const { version, scansRanges } = (results as unknown as pg.QueryResult[]).at(-1)!.rows[0] as Session;
      if (this.#last?.version === version && !scope.isThorough && !this.#tables.isDue) return this.#last.collections;
      const query: Session['query'] = async (text, values) => (await client.query(text, values)).rows;
      const session = { query, version, scansRanges, isBlind: scope.isBlind };
      const { rows } = await client.query<Relation>(RELATIONS);
      const children = groupBy(rows, ({ parent }) => parent);
      const partsOf = (relation: Relation): Relation[] => [
        relation,
        ...(children.get(relation.oid) ?? []).flatMap(partsOf),
      ];
      const tables: (Table | UnreadTable)[] = [];
      for (const root of children.get(null) ?? []) tables.push(await tableOf(session, partsOf(root)));
      this.#last = { version, collections: await this.#tables.read(tables, scope) };
      return this.#last.collections;
    } finally {
      await client.query('ROLLBACK').catch(() => this.close());
    }
  }

  async survey(census: Census): Promise<void> {
    this.#tables.survey(census);
  }

  async otherDatabases(): Promise<string[]> {
    const { rows } = await this.#client!.query(
      "SELECT datname FROM pg_database WHERE NOT datistemplate AND datname NOT IN (current_database(), 'postgres')",
    );
    return rows.map(({ datname }) => datname);
  }

  async close(): Promise<void> {
    const client = this.#client;
    this.#client = undefined;
    await client?.end();
  }
}

/** @param parts A table, followed by those that are read through it. */
async function tableOf(session: Session, parts: readonly Relation[]): Promise<Table | UnreadTable> {
  const { query } = session;
  const [relation] = parts as [Relation];
  const { name, quoted } = relation;
  const oids = parts.map(({ oid }) => oid);
  const aliases = parts.slice(1).map((each) => each.name);
  if (relation.kind === 'v') return { name, isView: true };
  const problem = problemOf(relation);
  if (problem !== undefined) {
    const [writes] = await query(WRITES, [oids]);
    return { name, aliases, problem, mayBeWritten: session.isBlind || writes!.mayBeWritten === true };
  }
  const columns: Column[] = JSON.parse(relation.columns ?? '[]');
  const names = (is: (column: Column) => boolean): string[] => columns.filter(is).map((each) => each.name);
  const types = Object.fromEntries(columns.map((column) => [column.name, typeOf(column)]));
  const source = parts.length === 1 ? `ONLY ${quoted} t WHERE true` : `${quoted} t WHERE tableoid IN (${oids})`;
  const selected = columns.map((each) => `${expressionOf(each)} AS ${quote(each.name)}`).join();
  return {
    name,
    aliases,
    schema: { primaryKey: names((each) => each.isPrimary), unique: names((each) => each.isUnique), types },
    layout: columns.map(({ number }) => number).join(),
    async checksum(limit) {
      const [row] = await query(
        `SELECT count(*), sum(hashtext(xmin::text)) FROM (SELECT xmin FROM ${source} LIMIT ${limit + 1}) t`,
      );
      return Number(row!.count) > limit ? null : `${row!.count} ${row!.sum}`;
    },
    rows: () => query(`SELECT ${selected} FROM ${source}`),
    ...(parts.length === 1 && { versioned: versionedOf(session, quoted, selected) }),
    large: async () => largeOf(session, source, columns, (await query(WRITES, [oids]))[0]!),
  };
}

/** A version is a row's place and the transaction that wrote it. A rewrite of the table changes its file. */
function versionedOf({ query }: Session, quoted: string, selected: string): NonNullable<Table['versioned']> {
  return {
    async versions() {
      const [{ file, all }] = (await query(
        `SELECT pg_relation_filenode($1::regclass) AS file, string_agg(ctid::text || xmin::text, ' ') AS all FROM ONLY ${quoted}`,
        [quoted],
      )) as [Row];
      return all === null
        ? []
        : String(all)
            .split(' ')
            .map((each) => `${each} ${file}`);
    },
    rowsOf: (versions) =>
      query(
        `SELECT ${selected} FROM unnest($1::tid[]) WITH ORDINALITY u (place, rank)
        JOIN ONLY ${quoted} t ON t.ctid = u.place ORDER BY u.rank`,
        [versions.map((each) => each.slice(0, each.indexOf(')') + 1))],
      ),
  };
}

/** A bucket is a range of pages. The tail starts shortly before the page that was the last one. */
function largeOf(
  { query, version, scansRanges, isBlind }: Session,
  source: string,
  columns: readonly Column[],
  writes: Row,
): LargeTable {
  const lines = `string_agg(to_json(ARRAY[${columns.map((each) => `${expressionOf(each)}::text`)}])::text, chr(10))`;
  const sizeOf = (boundary: string | undefined): number =>
    scansRanges ? PAGES_PER_BUCKET : Math.ceil((Number(boundary) + 1) / BUCKETS_WITHOUT_RANGE_SCANS);
  const perBucket = (value: string, starts: string, boundary: string | undefined): Promise<[string, string][]> =>
    query(
      `WITH b AS (SELECT page, format('(%s,0)', page)::tid AS low,
        format('(%s,0)', least(page + ${sizeOf(boundary)}, ${boundary}))::tid AS high FROM ${starts} page OFFSET 0)
      SELECT page, (SELECT ${value} FROM ${source} AND ctid >= b.low AND ctid < b.high) AS value FROM b`,
    ).then((rows) => rows.map((row) => [String(row.page), String(row.value ?? '')]));
  return {
    stamp: `${writes.stamp} ${writes.pages}`,
    activity: version,
    mayBeWritten: isBlind || writes.mayBeWritten === true,
    boundary: async () => String(Math.max(0, Number(writes.pages) - PAGES_PER_BUCKET)),
    tail: async (boundary) =>
      String((await query(`SELECT ${lines} AS lines FROM ${source} AND ctid >= '(${boundary},0)'`))[0]!.lines ?? ''),
    // The difference of two ages is that of their transaction ids. It is much cheaper than a cast.
    buckets: (boundary) =>
      perBucket(
        `count(*) || ' ' || ((sum(age(xmin)) - count(*) * age('3'::xid)) & 4294967295)`,
        `generate_series(0, ${boundary} - 1, ${sizeOf(boundary)})`,
        boundary,
      ),
    async *linesOf(buckets, boundary) {
      const step = Math.ceil(PAGES_PER_QUERY / sizeOf(boundary));
      for (let at = 0; at < buckets.length; at += step)
        yield* await perBucket(lines, `unnest(ARRAY[${buckets.slice(at, at + step)}])`, boundary);
    },
    parse(line) {
      const values: (string | null)[] = JSON.parse(line);
      return Object.fromEntries(
        columns.map(({ name, type }, at) => [name, type === 'bytea' && values[at] ? bytesOf(values[at]) : values[at]]),
      );
    },
  };
}

function problemOf({ kind, isReadable, isFiltered }: Relation): string | undefined {
  if (kind === 'f') return 'it is a foreign table';
  if (!isReadable) return NO_SELECT;
  return isFiltered ? 'row-level security hides rows from the user, who needs BYPASSRLS' : undefined;
}

/** Arrays and composite values become JSON, and amounts of money or time become numbers. */
function expressionOf({ name, type, category }: Column): string {
  const column = `t.${quote(name)}`;
  if (category === 'A' || category === 'C' || type === 'hstore') return `to_json(${column})`;
  if (category === 'T') return `extract(epoch FROM ${column})`;
  return type === 'money' ? `${column}::numeric` : column;
}

function parserOf(oid: number): (text: string) => unknown {
  return oid === OID.bytea ? bytesOf : (text) => (oid === OID.bool ? text === 't' : text);
}

function bytesOf(text: string): Buffer {
  return Buffer.from(text.slice(2), 'hex');
}

function typeOf({ type, category, isSerial, isReference }: Column): NonNullable<Schema['types']>[string] {
  if (isSerial) return 'serial';
  if (isReference) return 'reference';
  if (category === 'D') return 'time';
  return type === 'float4' ? 'float' : undefined;
}

function quote(name: string): string {
  return pg.escapeIdentifier(name);
}
