/**
 * Implements the part of `node:sqlite` that the labs use on SQLite compiled to WebAssembly. It is used in browsers and
 * on Node versions without that module.
 */
import type * as Wasm from 'node-sqlite3-wasm';

type Value = string | number | bigint | Uint8Array | null;
type Named = Record<string, Value>;

const ROWS = /^\s*(?:select|with|pragma|values)\b|\breturning\b/i;

class CompiledStatement {
  readonly #statement: Wasm.Statement;
  readonly #hasRows: boolean;

  constructor(statement: Wasm.Statement, sql: string) {
    this.#statement = statement;
    this.#hasRows = ROWS.test(sql);
  }

  columns(): readonly unknown[] {
    return this.#hasRows ? ['?'] : [];
  }

  get(...values: readonly (Value | Named)[]): unknown {
    // The library's `get` leaves the statement running, which blocks VACUUM, DROP TABLE and checkpoints.
    return this.all(...values)[0];
  }

  all(...values: readonly (Value | Named)[]): unknown[] {
    return this.#statement.all(bound(values));
  }

  run(...values: readonly (Value | Named)[]): Wasm.RunResult {
    return this.#statement.run(bound(values));
  }

  finalize(): void {
    this.#statement.finalize();
  }
}

export class CompiledDatabase {
  readonly #database: Wasm.Database;
  readonly #statements = new Set<CompiledStatement>();

  constructor({ Database }: typeof Wasm, path: string) {
    this.#database = new Database(path);
  }

  exec(sql: string): void {
    this.#database.exec(sql);
  }

  prepare(sql: string): CompiledStatement {
    const statement = new CompiledStatement(this.#database.prepare(sql), sql);
    this.#statements.add(statement);
    return statement;
  }

  close(): void {
    for (const statement of this.#statements) statement.finalize();
    this.#database.close();
  }
}

function bound(values: readonly (Value | Named)[]): Value[] | Named {
  const [first] = values;
  const isNamed = typeof first === 'object' && first !== null && !(first instanceof Uint8Array);
  return isNamed ? first : (values as Value[]);
}
