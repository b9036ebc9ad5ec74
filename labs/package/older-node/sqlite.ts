/**
 * A fallback for `node:sqlite`, which is missing before Node 22.13. It implements the part that the labs use with
 * SQLite compiled to WebAssembly.
 *
 * Invariant: it opens only files that belong to this process. It locks with a directory, so it does not see the locks
 * of a native SQLite. It would also discard a hot journal, and delete a write-ahead log that is in use. Read another
 * process's database through `SqliteCopy`.
 *
 * It also suppresses the experimental warning of the built-in module.
 */
import { closeSync, existsSync, openSync, readSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { packageFolder } from '@mqlab/bench/common/programs/package-folder.ts';
import type * as Wasm from 'node-sqlite3-wasm';
import { CompiledDatabase } from '../../study/playground/engine/compiled-sqlite.ts';

function runtimes(): typeof import('node:sqlite') | undefined {
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    const builtin = process.getBuiltinModule?.('node:sqlite') as typeof import('node:sqlite') | undefined;
    // `columns` was added in Node 22.16.
    return builtin?.StatementSync.prototype.columns === undefined ? undefined : builtin;
  } finally {
    process.emitWarning = emitWarning;
  }
}

const SIDE_FILES = ['-journal', '-wal', '-shm'];
/** The header's fields: https://sqlite.org/fileformat2.html#the_database_header */
const WRITE_VERSION_OFFSET = 18;
const ENCODING_OFFSET = 56;
const WAL_VERSION = 2;
const UTF8 = 1;
const ENABLES_WAL = /\bjournal_mode\s*[=(]\s*['"]?wal\b/i;

export class WasmDatabase extends CompiledDatabase {
  /** @throws Error if the file is in use, needs recovery, or is in UTF-16. */
  constructor(path: string) {
    const isWal = path !== ':memory:' && requireUsable(path)[WRITE_VERSION_OFFSET] === WAL_VERSION;
    const module = join(packageFolder('node-sqlite3-wasm'), 'dist', 'node-sqlite3-wasm.js');
    super(createRequire(module)(module) as typeof Wasm, path);
    if (isWal) this.#allowWal();
  }

  override exec(sql: string): void {
    if (ENABLES_WAL.test(sql)) this.#allowWal();
    super.exec(sql);
  }

  override prepare(sql: string): ReturnType<CompiledDatabase['prepare']> {
    if (ENABLES_WAL.test(sql)) this.#allowWal();
    return super.prepare(sql);
  }

  /** This build has no shared memory. Without an exclusive lock it would silently ignore journal_mode=WAL. */
  #allowWal(): void {
    super.exec('PRAGMA locking_mode=EXCLUSIVE');
  }
}

/** Returns the header, which is all zeros for a new file. */
function requireUsable(path: string): Buffer {
  const side = SIDE_FILES.map((ending) => path + ending).find((each) => existsSync(each));
  if (side !== undefined) throw new Error(`${side} exists, so the database is in use or needs recovery`);
  const header = Buffer.alloc(ENCODING_OFFSET + 4);
  if (!existsSync(path)) return header;
  const file = openSync(path, 'r');
  try {
    readSync(file, header);
  } finally {
    closeSync(file);
  }
  if (header.toString('latin1').startsWith('SQLite format') && header.readUInt32BE(ENCODING_OFFSET) > UTF8)
    throw new Error('a SQLite database in UTF-16 needs Node.js 22.16 or newer');
  return header;
}

export const DatabaseSync = (runtimes()?.DatabaseSync ??
  WasmDatabase) as unknown as typeof import('node:sqlite').DatabaseSync;
