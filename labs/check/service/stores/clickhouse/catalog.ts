/**
 * Lists the tables, and decides from their engines which are read.
 *
 * Invariant: only an engine that stores its rows on this server is read. A SELECT from another may consume messages,
 * or reach another system, and so may one from a view.
 */
import type { UnreadTable } from '../tables.ts';
import { argumentsOf } from './block.ts';
import type { Client } from './client.ts';
import { quoteAll } from './literal.ts';
import { assignmentsIn } from './statement.ts';

export interface Listed {
  /** `database.table`. */
  readonly id: string;
  readonly database: string;
  readonly table: string;
  readonly engine: string;
  readonly sortingKey: string;
  /** Those of its engine, without quotes. */
  readonly parameters: readonly string[];
  readonly settings: Readonly<Record<string, string>>;
  /** Changes when the table is altered or created again. */
  readonly definition: string;
  /** The table that stores its rows. */
  readonly destination: string | undefined;
  /** The materialized views that get its new rows. */
  readonly views: readonly string[];
  /** Why its destination may not have all rows. */
  readonly gap: string | undefined;
}

export interface Planned extends Listed, Pick<UnreadTable, 'problem' | 'mayBeWritten' | 'isView'> {
  /** The tables through which the service may write to it. */
  readonly fronts: readonly Listed[];
}

/** Even listing the tables of another database engine, such as MySQL, connects to that server. */
const LOCAL_DATABASES = ['Ordinary', 'Atomic', 'Memory', 'Lazy', 'Replicated', 'Shared'];
const SYSTEM_DATABASES = ['system', 'information_schema', 'INFORMATION_SCHEMA'];
const STORING = /^(\w*MergeTree|Log|TinyLog|StripeLog|Memory|EmbeddedRocksDB)$/;
const NAME = String.raw`(\x60(?:[^\x60\\]|\\.)*\x60|\w+)`;
const VIEW_TARGET = new RegExp(String.raw`^CREATE MATERIALIZED VIEW ${NAME}\.${NAME} [^(]*?\bTO ${NAME}\.${NAME}`);

/** @param uuid The column with a table's UUID, or a constant if the server has none. */
export async function listTables(client: Client, uuid: string): Promise<Listed[]> {
  const databases = await client.rows<[string]>(
    'name',
    `system.databases WHERE engine IN ${quoteAll(LOCAL_DATABASES)} AND name NOT IN ${quoteAll(SYSTEM_DATABASES)}`,
  );
  const rows = await client.rows<[string, string, string, string, string, string, string, string[], string[], string]>(
    `database, name, engine, engine_full, create_table_query, metadata_modification_time, ${uuid},
      dependencies_database, dependencies_table, sorting_key`,
    `system.tables WHERE database IN ${quoteAll(databases.flat())}`,
  );
  const localClusters = rows.some(([, , engine]) => engine === 'Distributed')
    ? await client.optionalRows<[string]>(
        'cluster',
        'system.clusters GROUP BY cluster HAVING count() = 1 AND min(is_local) = 1',
      )
    : [];
  return rows.map(([database, table, engine, full, create, time, id, viewDatabases, views, sortingKey]): Listed => {
    const parameters = full[engine.length] === '(' ? argumentsOf(full.slice(engine.length + 1)).map(unquoted) : [];
    let [destination, gap]: (string | undefined)[] = [];
    if (engine === 'Buffer') {
      destination = `${parameters[0] || database}.${parameters[1]}`;
      gap = `the Buffer table ${table} keeps rows in memory. For a check, insert into ${parameters[1]} directly`;
    } else if (engine === 'Distributed') {
      destination = `${parameters[1] || database}.${parameters[2]}`;
      if (!localClusters?.flat().includes(parameters[0]!))
        gap = `the Distributed table ${table} may send rows to other servers. For a check, use a cluster of one server`;
    } else if (engine === 'MaterializedView') {
      const inner = rows.find(([at, name]) => at === database && [`.inner.${table}`, `.inner_id.${id}`].includes(name));
      destination = (inner?.slice(0, 2) ?? VIEW_TARGET.exec(create)?.slice(3).map(unquoted))?.join('.');
      if (/^[^(]* REFRESH (EVERY|AFTER) /.test(create)) gap = `the view ${table} refreshes it on a schedule`;
    }
    return {
      ...{ id: `${database}.${table}`, database, table, engine, sortingKey, parameters, destination, gap },
      settings: assignmentsIn(full),
      definition: `${id} ${time} ${create}`,
      views: views.map((view, at) => `${viewDatabases[at]}.${view}`),
    };
  });
}

/** The TTL clauses of a table and of its columns, from a CREATE statement as the server formats it. */
export function ttlsIn(create: string): string {
  const clauses: string[] = [];
  let [depth, column] = [0, ''];
  let open: { readonly start: number; readonly depth: number } | undefined;
  for (const { 0: token, index } of create.matchAll(/'(?:[^'\\]|\\.)*'|`(?:[^`\\]|\\.)*`|\w+|[(),]|$/g)) {
    if (open?.depth === depth && (depth > 0 ? /^[,)]$/ : /^(SETTINGS|COMMENT|)$/).test(token)) {
      clauses.push(`${depth > 0 ? column : ''} ${create.slice(open.start, index)}`.trim());
      open = undefined;
    }
    if (token === 'TTL') open ??= { start: index, depth };
    else if (open === undefined && token.startsWith('`')) column = token;
    depth += Number(token === '(') - Number(token === ')');
  }
  return clauses.join('; ');
}

export function unquoted(text: string): string {
  return /^['`]/.test(text) ? text.slice(1, -1).replace(/\\(.)/gs, '$1') : text;
}

/** The tables in scope, and all that get rows from them. One is read if it is not a view and has no problem. */
export function plan(
  all: readonly Listed[],
  isInScope: (table: Listed) => boolean,
  isWritten: (table: Listed) => boolean,
): Planned[] {
  const byId = new Map(all.map((each) => [each.id, each]));
  const downstreamOf = (tables: readonly Listed[]): Set<Listed> => {
    const found = new Set(tables);
    // The loop also visits the tables that it adds.
    for (const { destination = '', views } of found)
      for (const id of [destination, ...views]) if (byId.has(id)) found.add(byId.get(id)!);
    return found;
  };
  const written = downstreamOf(all.filter((each) => isInScope(each) && isWritten(each)));
  // Rows that arrive late, or on another server, would look lost.
  const gaps = new Map(
    all
      .filter((each) => each.gap !== undefined && (written.has(each) || each.engine === 'MaterializedView'))
      .flatMap((front) => [...downstreamOf([front])].map((each) => [each, front.gap] as const)),
  );
  return [...downstreamOf(all.filter(isInScope))].map((table): Planned => {
    const { id, engine, destination = '', views } = table;
    const fronts = all.filter((each) => each.destination === id && each.gap === undefined);
    const common = { ...table, fronts, mayBeWritten: written.has(table) };
    const problem = table.gap ?? gaps.get(table);
    if (problem !== undefined) return { ...common, problem };
    if (views.some((view) => !byId.has(view)))
      return { ...common, problem: 'the user lacks the SELECT privilege on one of its materialized views' };
    if (STORING.test(engine)) return common;
    if (engine === 'View' || byId.has(destination) || (engine === 'Null' && views.length > 0))
      return { ...common, isView: true };
    if (engine === 'Null') return { ...common, problem: 'the Null engine discards its rows' };
    return { ...common, problem: `mqlab does not read a table with the ${engine} engine` };
  });
}
