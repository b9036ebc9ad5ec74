/** A script's database client. Each method sends one SQL statement, and throws `SqlError` or `ConnectionError`. */
import { Connection, Pool, type ResponseReader } from '../connection.ts';
import type { Process } from '../process.ts';
import { type Row, SqlError, type Value } from './database.ts';
import { decodeRow, messageOf, messageReader } from './wire.ts';

interface Response {
  readonly rows: Row[];
  /** The number of rows that the statement has affected. */
  count: number;
  error?: SqlError;
}

interface Selection {
  readonly where?: Row;
  /** Exclusive bounds. */
  readonly below?: Row;
  readonly above?: Row;
  readonly limit?: number;
  /** `FOR UPDATE SKIP LOCKED`. `wait` is `FOR UPDATE`, and needs an `id` in `where`. */
  readonly locks?: boolean | 'wait';
}

export class Statements {
  readonly #query: (sql: string) => Promise<Response>;

  constructor(query: (sql: string) => Promise<Response>) {
    this.#query = query;
  }

  /** A row without an `id` gets a serial one. */
  async insert(table: string, row: Row): Promise<void> {
    await this.#query(insertOf(table, row));
  }

  /** Inserts the row unless its `id` is there. Returns whether it has. */
  async claim(table: string, row: Row): Promise<boolean> {
    return (await this.#query(`${insertOf(table, row)} ON CONFLICT (id) DO NOTHING`)).count > 0;
  }

  async upsert(table: string, { id, ...values }: Row): Promise<void> {
    await this.#query(`${insertOf(table, { id: id!, ...values })} ON CONFLICT (id) DO UPDATE SET ${pairsOf(values)}`);
  }

  /** Increments a column, of a new row if need be. */
  async add(table: string, id: Value, column: string, amount: number): Promise<void> {
    const update = `UPDATE SET ${column} = ${table}.${column} + ${amount}`;
    await this.#query(`${insertOf(table, { id, [column]: amount })} ON CONFLICT (id) DO ${update}`);
  }

  async update(table: string, id: Value, values: Row): Promise<void> {
    await this.#query(`UPDATE ${table} SET ${pairsOf(values)} WHERE id = ${literalOf(id)}`);
  }

  /** Updates the row only if it still has the expected values. Returns whether it has. */
  async updateIf(table: string, id: Value, expected: Row, values: Row): Promise<boolean> {
    const where = pairsOf({ id, ...expected }, ' AND ');
    return (await this.#query(`UPDATE ${table} SET ${pairsOf(values)} WHERE ${where}`)).count > 0;
  }

  async delete(table: string, id: Value): Promise<void> {
    await this.#query(`DELETE FROM ${table} WHERE id = ${literalOf(id)}`);
  }

  /** In the order of `id`. */
  async select(table: string, { where = {}, below = {}, above = {}, limit, locks }: Selection = {}): Promise<Row[]> {
    const filter = [pairsOf(where, ' AND '), pairsOf(below, ' AND ', '<'), pairsOf(above, ' AND ', '>')]
      .filter(Boolean)
      .join(' AND ');
    const parts = [filter && `WHERE ${filter}`, 'ORDER BY id', limit && `LIMIT ${limit}`, locks && 'FOR UPDATE'];
    const sql = [`SELECT * FROM ${table}`, ...parts, locks === true && 'SKIP LOCKED'].filter(Boolean).join(' ');
    return (await this.#query(sql)).rows;
  }
}

export class DatabaseClient extends Statements {
  readonly #pool: Pool<Response>;

  constructor(process: Process, url: () => string) {
    const pool = new Pool(async () => {
      const connection = new Connection(process, process.connect(url()), responseReader());
      await connection.request(messageOf('', `\0\x03\0\0user\0service\0database\0${url().split('/').at(-1)}\0\0`));
      return connection;
    });
    super((sql) => pool.use((connection) => query(connection, sql)));
    this.#pool = pool;
  }

  /** Commits if the work returns, and rolls back if it throws. */
  transaction<T>(work: (statements: Statements) => Promise<T>): Promise<T> {
    return this.#pool.use(async (connection) => {
      await query(connection, 'BEGIN');
      const result = await work(new Statements((sql) => query(connection, sql))).catch(async (error: unknown) => {
        await query(connection, 'ROLLBACK').catch(() => connection.close());
        throw error;
      });
      await query(connection, 'COMMIT');
      return result;
    });
  }
}

async function query(connection: Connection<Response>, sql: string): Promise<Response> {
  const response = await connection.request(messageOf('Q', `${sql}\0`));
  if (response.error !== undefined) throw response.error;
  return response;
}

function responseReader(): ResponseReader<Response> {
  const read = messageReader();
  let response: Response = { rows: [], count: 0 };
  let description: Buffer;
  return (chunk: Buffer) => {
    let complete: Response | undefined;
    for (const [type, body] of read(chunk)) {
      const field = (code: string): string => new RegExp(`\0${code}([^\0]*)`).exec(body.toString())![1]!;
      if (type === 'T') description = body;
      else if (type === 'D') response.rows.push(decodeRow(description, body));
      else if (type === 'C') response.count = Number(/(\d+)\0$/.exec(body.toString())?.[1] ?? 0);
      else if (type === 'E') response.error = new SqlError(field('C'), field('M'));
      else if (type === 'Z') [complete, response] = [response, { rows: [], count: 0 }];
    }
    return complete;
  };
}

export function insertOf(table: string, row: Row): string {
  return `INSERT INTO ${table} (${Object.keys(row).join(', ')}) VALUES (${Object.values(row).map(literalOf).join(', ')})`;
}

function pairsOf(row: Row, separator = ', ', operator = '='): string {
  return Object.entries(row)
    .map(([column, value]) => `${column} ${operator} ${literalOf(value)}`)
    .join(separator);
}

function literalOf(value: Value): string {
  return typeof value === 'number' ? String(value) : `'${value.replaceAll("'", "''")}'`;
}
