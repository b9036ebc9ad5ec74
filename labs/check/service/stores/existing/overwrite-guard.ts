/**
 * The guard of a store whose HTTP requests name the entries that they write. Such a store is too large to copy, so the
 * guard looks an entry up before its first write, and again after the check.
 *
 * A request may replace or delete an entry that is new, that an earlier check has created, or that the service has read.
 * New ids and offsets make that the usual case. The guard is for other names, such as those from a counter.
 *
 * Invariant: it decodes the bytes itself, so it does not depend on how the effects are judged.
 */
import { addressText } from '@mqlab/core/ports/address.ts';
import { attempt } from '@mqlab/core/support/errors.ts';
import { type HttpRequest, httpRequestOf } from '../../protocols/http-api.ts';
import { REQUEST_LINE, readBody, readHead } from '../../protocols/http-framing.ts';
import type { Request } from '../../protocols/protocol.ts';
import type { Login } from '../store.ts';
import type { Guard, GuardContext } from './guard.ts';
import { OwnEntries } from './own-entries.ts';

const ENTRIES_MAX = 200_000;

/** What a request does to one entry. */
export interface Intent {
  /** `replace` also stands for a delete. An `update` is meant for an existing entry. */
  readonly kind: 'read' | 'update' | 'replace';
  readonly collection: string;
  /** Unique on the server, such as `BUCKET/KEY`. */
  readonly name: string;
  /** Entries of one name differ if this does. */
  readonly routing?: string | undefined;
}

export interface Found {
  /** Changes with each write. */
  readonly version: string;
  /** It was created after the guard had opened, as by `--seed`. */
  readonly isNew: boolean;
}

/** What the guard needs to know about one kind of store. */
export interface Catalog<Named extends Intent = Intent> {
  /** The words for an entry, and for what holds entries. */
  readonly unit: string;
  readonly container: string;
  intentsOf(request: HttpRequest): Named[];
  /** In the order of the entries. Undefined for one that does not exist. */
  lookUp(entries: readonly Named[]): Promise<(Found | undefined)[]>;
  close(): void;
}

export class OverwriteGuard<Named extends Intent> implements Guard {
  readonly #catalog: Catalog<Named>;
  readonly #store: string;
  readonly #context: GuardContext;
  readonly #own: OwnEntries;
  readonly #read = new Set<string>();
  /** The entries that the service was about to write, each with its version before the check. */
  readonly #known = new Map<string, { readonly intent: Named; readonly original: string | undefined }>();

  constructor(catalog: Catalog<Named>, login: Login, context: GuardContext) {
    this.#catalog = catalog;
    this.#store = login.name;
    this.#context = context;
    this.#own = new OwnEntries(addressText(login));
  }

  check({ bytes }: Request): Promise<string | undefined> | undefined {
    const head = attempt(() => readHead(bytes, REQUEST_LINE));
    if (!head) return undefined;
    // Of a request that is too large to decode, the head may still name the entry.
    const body = attempt(() => readBody(bytes, head.size, head))?.content ?? Buffer.alloc(0);
    const intents = attempt(() => this.#catalog.intentsOf(httpRequestOf(head.line, head.headers, body)));
    if (intents === undefined) this.#context.onGap('mqlab could not decode some of its requests');
    const unproven = (intents ?? []).filter(({ name }) => !this.#context.hasId(name));
    for (const { kind, name } of unproven) if (kind === 'read' && this.#read.size < ENTRIES_MAX) this.#read.add(name);
    const writes = unproven.filter(({ kind }) => kind !== 'read');
    return writes.every((each) => this.#allows(each)) ? undefined : this.#decide(writes);
  }

  async close(): Promise<void> {
    const { changes, hasNewOffset } = this.#context;
    const placeOf = ({ collection }: Intent) => ({ store: this.#store, name: collection, unit: this.#catalog.unit });
    // No later check uses these offsets again.
    const all = [...this.#known.values()].filter(({ intent, original }) => original ?? !hasNewOffset(intent.name));
    const found = await this.#catalog.lookUp(all.map(({ intent }) => intent)).catch(() => undefined);
    const created: [string, string][] = [];
    for (const [at, { intent, original }] of all.entries()) {
      const { name } = intent;
      const version = found?.[at]?.version;
      if (original === undefined) changes.note(placeOf(intent), name, 'added');
      else if (found === undefined) changes.noteUnknown(placeOf(intent));
      else if (version !== original) changes.note(placeOf(intent), name, version ? 'changed' : 'deleted');
      if (version && (original === undefined || this.#own.has(name, original))) created.push([name, version]);
    }
    this.#own.save(created);
    this.#catalog.close();
  }

  #allows(intent: Intent): boolean {
    const { kind, name } = intent;
    const known = this.#known.get(keyOf(intent));
    if (known?.original === undefined) return known !== undefined;
    return kind === 'update' || this.#read.has(name) || this.#own.has(name, known.original);
  }

  async #decide(writes: readonly Named[]): Promise<string | undefined> {
    const { unit, container } = this.#catalog;
    const unknown = writes.filter((each) => !this.#known.has(keyOf(each)));
    if (this.#known.size > ENTRIES_MAX)
      return `The service wrote over ${ENTRIES_MAX} ${unit}s in ${this.#store}, which is more than mqlab can guard.`;
    try {
      const found = await this.#catalog.lookUp(unknown);
      for (const [at, intent] of unknown.entries()) {
        // Another connection may have written it during the lookup.
        if (this.#known.has(keyOf(intent))) continue;
        this.#known.set(keyOf(intent), { intent, original: found[at]?.isNew ? undefined : found[at]?.version });
      }
    } catch (error) {
      const { message } = error as Error;
      const doubtful = unknown.filter(({ name }) => !this.#context.hasNewOffset(name));
      const risky = doubtful.find(({ kind }) => kind === 'replace');
      if (risky !== undefined)
        return `Cannot tell whether ${risky.name} exists in ${this.#store}, so mqlab did not let the service write it: ${message}. Add --reader ${this.#store}=URL with a login that may read it.`;
      if (doubtful.length > 0) this.#context.onGap(`mqlab could not look up some ${unit}s: ${message}`);
      // A later lookup would find what the service writes now.
      else
        for (const intent of unknown)
          if (!this.#known.has(keyOf(intent))) this.#known.set(keyOf(intent), { intent, original: undefined });
    }
    const refused = writes.find((each) => this.#known.has(keyOf(each)) && !this.#allows(each));
    return (
      refused &&
      `The service tried to replace or delete ${refused.name} in ${this.#store}, which existed before the check. ` +
        `mqlab did not forward the request. Give the check an empty ${container}. ` +
        'A service that reuses names after a restart also replaces data in production.'
    );
  }
}

function keyOf({ name, routing }: Intent): string {
  return JSON.stringify([name, routing]);
}
