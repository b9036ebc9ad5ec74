/** Replaces `node:sqlite` in a browser with in-memory databases on SQLite compiled to WebAssembly. */
import * as wasm from 'node-sqlite3-wasm';
import { CompiledDatabase } from './compiled-sqlite.ts';

export class DatabaseSync extends CompiledDatabase {
  constructor(path: string) {
    super(wasm, path);
  }
}
