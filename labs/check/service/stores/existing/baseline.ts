/**
 * One store before the service's first request: its entries, the rules by which they expire, and the other databases
 * on its server.
 *
 * Invariant: it adds nothing to a snapshot and holds no request, so it changes no verdict.
 */
import type { Request } from '../../protocols/protocol.ts';
import type { Lens, Snapshot } from '../collection.ts';
import type { ServerStore } from '../definition.ts';
import type { Originals, Store } from '../store.ts';
import { unqualified } from '../wire.ts';
import { type Changes, mayHaveEntries, placeOf } from './changes.ts';
import { ANY_DATABASE, type Reach } from './reach.ts';

const NAMES_MAX = 100_000;

interface Watched {
  readonly label: string;
  readonly store: Store;
  readonly server?: ServerStore;
}

export class Baseline {
  readonly #watched: Watched;
  readonly #lens: Lens;
  readonly #changes: Changes;
  /** Those in which a request may have changed an entry. */
  readonly #reached = { databases: new Set<string>(), tables: new Set<string>() };
  #hasScheduled = false;
  #originals: Originals | undefined;
  #rules: ReadonlyMap<string, string> | undefined;
  /** Undefined if the user may not list them all. */
  #otherDatabases: readonly string[] | undefined;

  constructor(watched: Watched, lens: Lens, changes: Changes) {
    this.#watched = watched;
    this.#lens = lens;
    this.#changes = changes;
  }

  async open(): Promise<void> {
    const { store, label } = this.#watched;
    const others = store.otherDatabases ? await store.otherDatabases().catch(() => undefined) : [];
    this.#otherDatabases = this.#changes.atFirst(label, 'databases', others);
    this.#rules = await store.expiryRules?.();
    this.#originals = await store.originals?.(this.#lens, this.#changes);
  }

  /** What a guard needs to know about a request to this server. */
  scopeOf(request: Request): { reach: Reach[]; existing: readonly string[] | undefined } {
    return { reach: this.#watched.server?.reachOf?.(request, this.#lens) ?? [], existing: this.#otherDatabases };
  }

  /** The server may have databases or tables that mqlab cannot see. */
  get isPartial(): boolean {
    return this.#otherDatabases === undefined;
  }

  /** Call it before a request is forwarded, because one that fails or gets no response may still write. */
  note(request: Request): void {
    this.#originals?.note(request);
    const { databases, tables } = this.#reached;
    for (const { database, table, isScheduled } of this.#watched.server?.reachOf?.(request, this.#lens) ?? []) {
      if (database !== undefined) databases.add(databases.size < NAMES_MAX ? database : ANY_DATABASE);
      if (table !== undefined && tables.size < NAMES_MAX) tables.add(unqualified(table));
      if (isScheduled) this.#hasScheduled = true;
    }
  }

  /** @param isCopied Whether a database on this server has a baseline. */
  async compare(first: Snapshot, last: Snapshot, isCopied: (database: string) => boolean): Promise<void> {
    const { store, label } = this.#watched;
    const own = (snapshot: Snapshot): Snapshot => ({
      ...snapshot,
      collections: snapshot.collections.filter((each) => each.store === label),
    });
    this.#noteOtherDatabases(isCopied);
    if (await this.#originals?.compare()) return;

    const [before, changes, rules] = [own(first), this.#changes, this.#rules && (await store.expiryRules?.())];
    const hasNewRule = (name: string): boolean =>
      rules?.has(name) === true && rules.get(name) !== this.#rules?.get(name);
    changes.compare(before, own(last), {
      isReached: (name) => this.#reached.tables.has(unqualified(name)),
      expires: (name) => Boolean(rules?.get(name)) && !hasNewRule(name),
    });
    const filled = changes.atFirst(label, 'collections', before.collections.filter(mayHaveEntries).map(placeOf));
    for (const place of filled.filter(({ name }) => this.#rules?.has(name) && hasNewRule(name)))
      changes.noteUnknown(place, `The check changed the expiry rule of ${place.name}, which applies to existing data.`);
    if (this.#hasScheduled && filled.length > 0)
      changes.noteUnknown({ ...filled[0]!, name: 'any table' }, 'The service scheduled a job on the server.');
  }

  #noteOtherDatabases(isCopied: (database: string) => boolean): void {
    const { databases } = this.#reached;
    for (const database of this.#otherDatabases ?? databases) {
      if (isCopied(database) || !(databases.has(database) || databases.has(ANY_DATABASE))) continue;
      this.#changes.noteUnknown(
        { store: this.#watched.label, name: `database ${database}`, unit: 'entry' },
        'A write could reach that database. Name it in a --dependency.',
      );
    }
  }
}
