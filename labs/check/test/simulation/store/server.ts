/**
 * Serves a database in PostgreSQL's protocol, so that the real proxy and decoder see its traffic and inject its errors.
 * mqlab reads the tables directly.
 */
import type { Socket } from '../../../service/network.ts';
import {
  assemble,
  type Collection,
  type Entry,
  entryOf,
  type Lens,
  type Schema,
} from '../../../service/stores/collection.ts';
import type { Store } from '../../../service/stores/store.ts';
import { GREETING, serveBlock } from './blocks.ts';
import { type Database, type Row, SqlError, type Table, Transaction } from './database.ts';
import { execute, type Result } from './statements.ts';
import { encodeRows, messageOf, messageReader } from './wire.ts';

const AUTHENTICATION_OK = messageOf('R', '\0\0\0\0');

/** A connection that closes rolls its transaction back, after the statement that is running. */
export function serve(socket: Socket, database: Database): void {
  const session = new Session(database);
  const read = messageReader();
  let last: Promise<unknown> | undefined;
  let hasBlocks = false;
  const respond = (messages: Buffer[]): boolean =>
    socket.writable && socket.write(Buffer.concat([...messages, messageOf('Z', session.status)]));
  socket.on('error', () => {}).on('close', () => void last?.then(() => session.end('ROLLBACK')));
  socket.on('data', (chunk: Buffer) => {
    hasBlocks ||= last === undefined && String(chunk) === GREETING;
    if (hasBlocks) last = serveBlock(socket, chunk, (sql) => session.query(Buffer.from(`${sql}\0`)));
    else if (last === undefined) last = Promise.resolve(respond([AUTHENTICATION_OK]));
    else for (const [, body] of read(chunk)) last = last.then(() => session.query(body)).then(respond);
  });
}

class Session {
  /** Idle, in a transaction, or in one that has failed. */
  status: 'I' | 'T' | 'E' = 'I';
  readonly #database: Database;
  #transaction = new Transaction();

  constructor(database: Database) {
    this.#database = database;
  }

  async query(body: Buffer): Promise<Buffer[]> {
    const messages: Buffer[] = [];
    try {
      // An injected error at COMMIT has two statements.
      for (const sql of body.toString('utf8', 0, body.length - 1).split(/(?<=^ROLLBACK);/)) {
        const { tag, rows } = await this.#run(sql);
        messages.push(...(rows === undefined ? [] : encodeRows(rows)), messageOf('C', `${tag}\0`));
      }
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      const status = this.status === 'I' ? 'I' : 'E';
      this.end('ROLLBACK');
      this.status = status;
      messages.push(messageOf('E', `SERROR\0VERROR\0C${error.code}\0M${error.message}\0\0`));
    }
    return messages;
  }

  end(how: 'COMMIT' | 'ROLLBACK'): Result {
    const tag = this.status === 'E' ? 'ROLLBACK' : how;
    if (tag === 'COMMIT') this.#transaction.commit();
    else this.#transaction.rollBack();
    this.#transaction = new Transaction();
    this.status = 'I';
    return { tag };
  }

  async #run(sql: string): Promise<Result> {
    if (sql === 'COMMIT' || sql === 'ROLLBACK') return this.end(sql);
    if (this.status === 'E') throw new SqlError('25P02', 'current transaction is aborted');
    if (sql === 'BEGIN') this.status = 'T';
    const result = sql === 'BEGIN' ? { tag: sql } : await execute(sql, this.#database, this.#transaction);
    if (this.status === 'I') this.end('COMMIT');
    return result;
  }
}

/** @param store The name of the dependency. */
export function readerOf(database: Database, store: string): Store {
  const entries = new WeakMap<Row, Entry>();
  const collections = new Map<Table, { readonly version: number; readonly collection: Collection }>();
  const collectionOf = (name: string, table: Table, lens: Lens): Collection => {
    const { version, serial, rows } = table;
    if (collections.get(table)?.version !== version) {
      const schema: Schema = { primaryKey: ['id'], unique: ['id'], types: serial > 0 ? { id: 'serial' } : {} };
      const entryFor = (row: Row): Entry => entries.get(row) ?? entries.set(row, entryOf(row, lens, schema)).get(row)!;
      collections.set(table, {
        version,
        collection: assemble(store, name, schema, Array.from(rows.values(), entryFor)),
      });
    }
    return collections.get(table)!.collection;
  };
  return {
    read: async ({ lens }) => Array.from(database.tables, ([name, table]) => collectionOf(name, table, lens)),
    close: async () => {},
  };
}
