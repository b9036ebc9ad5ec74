/**
 * Finds the updates that matched no row because another transaction had yet to insert it. The value that such a row
 * keeps is the result of a race, and not a decision of the service.
 */
import type { Message } from './messages.ts';
import { hasRows, type Step } from './transactions.ts';

const SHAPES_MAX = 2000;

interface Rows {
  /** By table: when the first insert was committed. */
  readonly insertedAtMs: Map<string, number>;
  /** By shape: the updates that have matched no row so far. */
  readonly misses: Map<string, { readonly table: string; readonly sentAtMs: number }>;
}

export class EarlyUpdates {
  readonly #rows = new WeakMap<Message, Rows>();
  /** The updates that found the row of some message at once. That of an update-or-insert never does. */
  readonly #matching = new Set<string>();

  onCommit(steps: readonly Step[], atMs: number): void {
    const own = steps.filter(({ hasIds, isError }) => hasIds && !isError);
    const inserted = new Set(own.flatMap((step) => (hasRows(step) ? tablesOf(step, 'insert', 'claim') : [])));
    for (const step of own) {
      const { request, messages, sentAtMs } = step;
      for (const { insertedAtMs, misses } of messages.map((each) => this.#rowsOf(each))) {
        for (const table of inserted) if (!insertedAtMs.has(table)) insertedAtMs.set(table, atMs);
        for (const table of tablesOf(step, 'set').filter((each) => !inserted.has(each)))
          if (!hasRows(step)) misses.set(request.shape, { table, sentAtMs });
          else if (!misses.delete(request.shape) && this.#matching.size < SHAPES_MAX) this.#matching.add(request.shape);
      }
    }
  }

  has(message: Message): boolean {
    const { insertedAtMs, misses } = this.#rowsOf(message);
    return [...misses].some(
      ([shape, { table, sentAtMs }]) => this.#matching.has(shape) && sentAtMs < (insertedAtMs.get(table) ?? 0),
    );
  }

  #rowsOf(message: Message): Rows {
    if (!this.#rows.has(message)) this.#rows.set(message, { insertedAtMs: new Map(), misses: new Map() });
    return this.#rows.get(message)!;
  }
}

function tablesOf({ request: { accesses = [] } }: Step, ...kinds: readonly string[]): string[] {
  return accesses.flatMap(({ kind, name }) => (kinds.includes(kind) ? name : []));
}
