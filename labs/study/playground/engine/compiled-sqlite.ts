/**
 * Implements the part of `node:sqlite` that the labs use on SQLite compiled to WebAssembly. It is used in browsers and
 * on Node versions without that module.
 */
import type * as Wasm from 'node-sqlite3-wasm';

type Value = string | number | bigint | Uint8Array | null;
type Named = Record<string, Value>;

/** The library has no public form of these. Its version is pinned, and the contract test covers both. */
interface Statement extends Wasm.Statement {
  _getColumnNames(): string[];
  _reset(): boolean;
}

class CompiledStatement {
  readonly #statement: Statement;

  constructor(statement: Wasm.Statement) {
    this.#statement = statement as Statement;
  }

  columns(): readonly { readonly name: string }[] {
    return this.#statement._getColumnNames().map((name) => ({ name }));
  }

  get(...values: readonly (Value | Named)[]): unknown {
    return this.#once(() => this.#statement.get(bound(values))) ?? undefined;
  }

  all(...values: readonly (Value | Named)[]): unknown[] {
    return this.#once(() => this.#statement.all(bound(values)));
  }

  run(...values: readonly (Value | Named)[]): Wasm.RunResult {
    return this.#once(() => this.#statement.run(bound(values)));
  }

  finalize(): void {
    this.#statement.finalize();
  }

  /** The library does not reset a statement. One that still runs blocks VACUUM, and one that has failed fails again. */
  #once<T>(execute: () => T): T {
    try {
      return execute();
    } finally {
      if (!this.#statement.isFinalized) this.#statement._reset();
    }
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
    const statement = new CompiledStatement(this.#database.prepare(sql));
    this.#statements.add(statement);
    return statement;
  }

  close(): void {
    for (const statement of this.#statements) statement.finalize();
    this.#statements.clear();
    this.#database.close();
  }
}

function bound(values: readonly (Value | Named)[]): Value[] | Named {
  const [first] = values;
  const isNamed = typeof first === 'object' && first !== null && !(first instanceof Uint8Array);
  return isNamed ? first : (values as Value[]);
}
