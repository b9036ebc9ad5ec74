/**
 * A fallback for `node:sqlite`, which is missing before Node 22.13. It implements the part that the labs use with
 * SQLite compiled to WebAssembly.
 *
 * It also suppresses the experimental warning of the built-in module.
 */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type * as Wasm from 'node-sqlite3-wasm';
import { packageFolder } from '../../kit/package-folder.ts';
import { CompiledDatabase } from '../../playground/engine/compiled-sqlite.ts';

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

export class WasmDatabase extends CompiledDatabase {
  constructor(path: string) {
    const module = join(packageFolder('node-sqlite3-wasm'), 'dist', 'node-sqlite3-wasm.js');
    super(createRequire(module)(module) as typeof Wasm, path);
    // This build has no shared memory. Without an exclusive lock it would silently ignore journal_mode=WAL.
    this.exec('PRAGMA locking_mode=EXCLUSIVE');
  }
}

export const DatabaseSync = (runtimes()?.DatabaseSync ??
  WasmDatabase) as unknown as typeof import('node:sqlite').DatabaseSync;
