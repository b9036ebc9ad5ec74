/** Reads MySQL and MariaDB in read-only transactions with a consistent snapshot. Changes are found by checksums. */
import { randomUUID } from 'node:crypto';
import { userInfo } from 'node:os';
import { groupBy } from '@mqlab/core/support/lists.ts';
import { type Connection, createConnection } from 'mysql2/promise';
import { append, type Collection, type Row, type Schema } from '../collection.ts';
import type { Census } from '../existing/census.ts';
import type { LargeTable } from '../mirror.ts';
import { CONNECT_TIMEOUT_MS, type Login, READ_TIMEOUT_MS, type Scope, type Store } from '../store.ts';
import { NO_SELECT, type Table, Tables, type UnreadTable } from '../tables.ts';
import { isWritten } from '../wire.ts';

interface Column {
  readonly db: string;
  readonly tableName: string;
  readonly name: string;
  readonly type: string;
  readonly fullType: string;
  readonly keyType: string;
  readonly extra: string;
}

type Query = (sql: string) => Promise<Row[]>;

const BUCKETS = 4096;
const BUCKETS_PER_QUERY = 512;
const ER_TABLEACCESS_DENIED = 1142;
/** ER_BAD_DB_ERROR and ER_NO_SUCH_TABLE. */
const NO_SUCH_TABLE = [1049, 1146];
const NO_TLS = ['HANDSHAKE_NO_SSL_SUPPORT', 'HANDSHAKE_SSL_ERROR'];
const SYSTEM_SCHEMAS = "'mysql', 'information_schema', 'performance_schema', 'sys'";

export async function open(login: Login): Promise<Store> {
  const store = new MysqlStore(login);
  await store.connect();
  return store;
}

/**
 * Prefers TLS, as MySQL's own clients do. A first login with `caching_sha2_password` needs that, or else the server's
 * public key. A connection string that requires TLS never falls back.
 */
async function logIn({ host, port, user = userInfo().username, password, database, tls }: Login): Promise<Connection> {
  const options = {
    ...{ host, port, user, password, database },
    ...{ supportBigNumbers: true, bigNumberStrings: true, dateStrings: true, jsonStrings: true },
    connectTimeout: CONNECT_TIMEOUT_MS,
    flags: ['-LOCAL_FILES'],
  };
  try {
    return await createConnection({ ...options, ssl: tls ?? { rejectUnauthorized: false } });
  } catch (error) {
    if (tls !== undefined || !NO_TLS.includes((error as { code: string }).code)) throw error;
    return createConnection({ ...options, allowPublicKeyRetrieval: true });
  }
}

class MysqlStore implements Store {
  readonly #login: Login;
  readonly #tables: Tables;
  #connection: Connection | undefined;
  /** Those that the service names in its requests, or that its triggers, routines and views do. */
  readonly #databases = new Set<string>();
  #hasLargeTable = false;

  constructor(login: Login) {
    this.#login = login;
    this.#tables = new Tables(login.name);
  }

  async connect(): Promise<Connection> {
    const connection = await logIn(this.#login);
    connection.on('error', () => (this.#connection = undefined));
    await connection.query('SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY');
    await connection.query('SET SESSION lock_wait_timeout = 10');
    // MySQL 8 would cache a table's update time for a day. MariaDB has no such cache.
    await connection.query('SET SESSION information_schema_stats_expiry = 0').catch(() => {});
    return (this.#connection = connection);
  }

  async read(scope: Scope): Promise<Collection[]> {
    const connection = this.#connection ?? (await this.connect());
    const query: Query = async (sql) => (await connection.query({ sql, timeout: READ_TIMEOUT_MS }))[0] as Row[];
    try {
      await this.#findDatabases(connection, query, scope);
      const { columns, unread } = await this.#list(connection, query, scope);
      // These are read before the snapshot, so that a later commit changes them again.
      const marks = this.#hasLargeTable ? await marksOf(query, [...columns.values()]) : undefined;
      await query('START TRANSACTION WITH CONSISTENT SNAPSHOT');
      const marksFor = (quoted: string): Marks => {
        this.#hasLargeTable = true;
        return marks?.(quoted) ?? { stamp: 'unknown', activity: 'unknown' };
      };
      const tables = [...columns].map(([name, each]) => tableOf(query, name, each, marksFor));
      return await this.#tables.read([...tables, ...unread], scope);
    } finally {
      await query('ROLLBACK').catch(() => this.close());
    }
  }

  async #findDatabases(connection: Connection, query: Query, { targets, isThorough }: Scope): Promise<void> {
    const named = targets.filter((each) => isWritten(each) || each.name === '');
    for (const { database } of [this.#login, ...named]) if (database) this.#databases.add(database);
    // The loop also visits the databases that it adds.
    for (const database of isThorough ? this.#databases : []) {
      const name = connection.escape(database);
      const bodies = await Promise.all([
        query(`SELECT action_statement AS body FROM information_schema.triggers WHERE trigger_schema = ${name}`),
        query(`SELECT routine_definition AS body FROM information_schema.routines WHERE routine_schema = ${name}`),
        query(`SELECT view_definition AS body FROM information_schema.views WHERE table_schema = ${name}`),
      ]);
      for (const { body } of bodies.flat()) {
        for (const [, quoted, plain] of String(body).matchAll(/(?:`([^`]+)`|([\p{L}\d_$]+))\./gu))
          this.#databases.add(quoted ?? plain!);
      }
    }
  }

  async #list(
    connection: Connection,
    query: Query,
    { targets }: Scope,
  ): Promise<{ columns: Map<string, Column[]>; unread: UnreadTable[] }> {
    const { database } = this.#login;
    const scope = `table_schema NOT IN (${SYSTEM_SCHEMAS})${
      database ? ` AND table_schema IN (${connection.escape([...this.#databases])})` : ''
    }`;
    const names = 'table_schema AS db, table_name AS tableName';
    const tables = await query(`SELECT ${names}, table_type AS type FROM information_schema.tables WHERE ${scope}`);
    const all = await query(
      `SELECT ${names}, column_name AS name, data_type AS type, column_type AS fullType, column_key AS keyType, extra AS extra
      FROM information_schema.columns WHERE ${scope} ORDER BY 1, 2, ordinal_position`,
    );
    const nameOf = ({ db, tableName }: Row): string => (db === database ? `${tableName}` : `${db}.${tableName}`);
    const isBase = new Set(tables.filter(({ type }) => type !== 'VIEW' && type !== 'SEQUENCE').map(nameOf));
    const unread: UnreadTable[] = tables
      .filter(({ type }) => type === 'VIEW')
      .map((each) => ({ name: nameOf(each), isView: true }));
    const written = targets
      .filter((each) => isWritten(each) && each.name !== '')
      .map((each) => nameOf({ db: each.database ?? database, tableName: each.name }));
    const columns = new Map<string, Column[]>();
    for (const each of all) if (isBase.has(nameOf(each))) append(columns, nameOf(each), each as unknown as Column);
    // The information schema omits a table on which the user has no privilege.
    for (const name of [...new Set([...written, ...isBase])].filter((each) => !columns.has(each))) {
      await query(`SELECT * FROM ${connection.escapeId(name)} LIMIT 0`).catch((error: { errno?: number }) => {
        if (error.errno === ER_TABLEACCESS_DENIED) unread.push({ name, problem: NO_SELECT });
      });
    }
    return { columns, unread };
  }

  async survey(census: Census): Promise<void> {
    this.#tables.survey(census);
  }

  async otherDatabases(): Promise<string[]> {
    const { database } = this.#login;
    // The information schema omits what the user has no privilege on. Only a global one gets past the access check.
    await this.#connection!.query(`SELECT 1 FROM ${quote(randomUUID())}.t`).catch((error: { errno?: number }) => {
      if (!NO_SUCH_TABLE.includes(error.errno!)) throw error;
    });
    if (!database) return [];
    const [others] = await this.#connection!.query(
      `SELECT DISTINCT table_schema AS db FROM information_schema.tables WHERE table_schema NOT IN (${SYSTEM_SCHEMAS}, ?)`,
      [database],
    );
    return (others as Row[]).map(({ db }) => String(db));
  }

  async close(): Promise<void> {
    const connection = this.#connection;
    this.#connection = undefined;
    await connection?.end().catch(() => connection.destroy());
  }
}

type Marks = Pick<LargeTable, 'stamp' | 'activity'>;

/** The update time has a resolution of one second, so a recent one says nothing. Commits are counted server-wide. */
async function marksOf(query: Query, tables: readonly Column[][]): Promise<(quoted: string) => Marks> {
  const commits = async (scope: string): Promise<number> =>
    Number((await query(`SHOW ${scope} STATUS LIKE 'Handler_commit'`))[0]?.Value);
  const byOthers = (await commits('GLOBAL')) - (await commits('SESSION'));
  const schemas = [...new Set(tables.map(([first]) => `X'${Buffer.from(first!.db).toString('hex')}'`))];
  const rows = await query(
    `SELECT table_schema AS db, table_name AS tableName, engine AS engine, CONCAT_WS(' ', create_time, update_time,
      IF(update_time > NOW() - INTERVAL 2 SECOND, UUID(), '')) AS stamp
    FROM information_schema.tables WHERE table_schema IN (${schemas.join() || "''"})`,
  );
  return (quoted) => {
    const row = rows.find(({ db, tableName }) => `${quote(`${db}`)}.${quote(`${tableName}`)}` === quoted);
    // MyISAM has no commits.
    return { stamp: String(row?.stamp), activity: `${byOthers} ${row?.engine === 'InnoDB' ? '' : row?.stamp}` };
  };
}

function tableOf(query: Query, name: string, columns: readonly Column[], marksFor: (quoted: string) => Marks): Table {
  const quoted = `${quote(columns[0]!.db)}.${quote(columns[0]!.tableName)}`;
  const names = (is: (column: Column) => boolean): string[] => columns.filter(is).map((each) => each.name);
  const primaryKey = names(({ keyType }) => keyType === 'PRI');
  // A column of a composite unique key is listed as MUL.
  const unique = names(({ keyType }) => keyType !== '');
  const schema = { primaryKey, unique, types: Object.fromEntries(columns.map((each) => [each.name, typeOf(each)])) };
  const list = columns.map((each) => `${expressionOf(each)} AS ${quote(each.name)}`).join();
  const crcOf = (of: readonly Column[]): string =>
    `CRC32(CONCAT_WS(0x1f, ${of.map((each) => `IFNULL(CAST(${expressionOf(each)} AS BINARY), 0x00)`).join()}))`;
  const crc = crcOf(columns);
  const isInteger = ({ keyType, type }: Column): boolean => keyType === 'PRI' && type.endsWith('int');
  const key = primaryKey.length === 1 ? names(isInteger).map(quote)[0] : undefined;

  const large = async (): Promise<LargeTable> => {
    const bucket = `${primaryKey.length > 0 ? crcOf(columns.filter(({ keyType }) => keyType === 'PRI')) : crc} % ${BUCKETS}`;
    const within = (upTo: string | undefined): string => (upTo === undefined ? 'TRUE' : `${key} <= ${BigInt(upTo)}`);
    const cellOf = (value: unknown): unknown => (Buffer.isBuffer(value) ? { bytes: value.toString('base64') } : value);
    const linesOf = (rows: readonly Row[]): string =>
      rows.map((row) => JSON.stringify(columns.map((each) => cellOf(row[each.name])))).join('\n');
    return {
      ...marksFor(quoted),
      mayBeWritten: false,
      boundary: async () =>
        key && (await query(`SELECT MAX(${key}) AS highest FROM ${quoted}`))[0]!.highest?.toString(),
      tail: async (above) => linesOf(await query(`SELECT ${list} FROM ${quoted} WHERE ${key} > ${BigInt(above)}`)),
      async buckets(upTo) {
        const rows = await query(
          `SELECT ${bucket} AS name, COUNT(*) AS n, SUM(${crc}) AS crc FROM ${quoted} WHERE ${within(upTo)} GROUP BY 1`,
        );
        return rows.map((row) => [String(row.name), `${row.n} ${row.crc}`]);
      },
      async *linesOf(buckets, upTo) {
        for (let at = 0; at < buckets.length; at += BUCKETS_PER_QUERY) {
          const wanted = buckets.slice(at, at + BUCKETS_PER_QUERY).join();
          const rows = await query(
            `SELECT ${list}, ${bucket} AS mqlab_bucket FROM ${quoted} WHERE ${within(upTo)} AND ${bucket} IN (${wanted})`,
          );
          for (const [name, own] of groupBy(rows, (row) => String(row.mqlab_bucket))) yield [name, linesOf(own)];
        }
      },
      parse(line) {
        const values: ({ bytes?: string } | null)[] = JSON.parse(line);
        const cells = values.map((each) => (each?.bytes === undefined ? each : Buffer.from(each.bytes, 'base64')));
        return Object.fromEntries(columns.map((each, at) => [each.name, cells[at]]));
      },
    };
  };
  return {
    name,
    schema,
    async checksum(limit) {
      const [row] = await query(
        `SELECT COUNT(*) AS n, SUM(crc) AS crc FROM (SELECT ${crc} AS crc FROM ${quoted} LIMIT ${limit + 1}) t`,
      );
      return Number(row!.n) > limit ? null : `${row!.n} ${row!.crc}`;
    },
    rows: () => query(`SELECT ${list} FROM ${quoted}`),
    large,
  };
}

/** As text, a FLOAT has only six digits. */
function expressionOf({ name, type, fullType }: Column): string {
  if (fullType === 'bit(1)') return `ELT(${quote(name)} + 1, 'false', 'true')`;
  return `${quote(name)}${type === 'float' ? ' + 0e0' : type === 'bit' ? ' + 0' : ''}`;
}

function typeOf({ type, extra }: Column): NonNullable<Schema['types']>[string] {
  if (extra.includes('auto_increment')) return 'serial';
  if (/date|time|year/.test(type)) return 'time';
  return type === 'float' ? 'float' : undefined;
}

function quote(name: string): string {
  return `\`${name.replaceAll('`', '``')}\``;
}
