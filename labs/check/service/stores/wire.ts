/**
 * What the service's requests show about its writes: their targets, and whether they insert, overwrite or increment.
 *
 * Invariant: no write is dropped. Those beyond the bound share one target, which matches no collection.
 */

import { groupBy } from '@mqlab/core/support/lists.ts';
import type { HttpApi } from '../protocols/http-api.ts';
import type { Access, ProtocolName, Request, Response, ServerSettings } from '../protocols/protocol.ts';
import type { Collection, Lens, Schema, Usage } from './collection.ts';

const TARGETS_MAX = 5000;
const NAMES_MAX = 200_000;
const FURTHER = '(further targets)';

/** A table, a collection, a pattern of Redis keys or a channel, as requests name it. */
export interface Target {
  readonly dependency: string;
  readonly database: string | undefined;
  readonly name: string;
  readonly kinds: Set<Access['kind']>;
  /** In lower case. */
  readonly increments: Set<string>;
  /** The Redis keys that were written, or the `key` of each access. */
  readonly keys: Set<string>;
  writes: number;
}

type Spoken = { readonly protocol: ProtocolName; readonly hasKeys?: boolean };

export class Wire {
  /** The dependencies with requests that could not be decoded. */
  readonly opaque = new Set<string>();
  /** By dependency: the API of a store that speaks HTTP. */
  readonly apis = new Map<string, HttpApi>();
  /** By dependency. */
  readonly settings = new Map<string, ServerSettings>();
  /** Sentences for the result, about writes whose failure the service may not learn of. */
  readonly caveats = new Set<string>();
  readonly #lens: Lens;
  readonly #targets = new Map<string, Target>();
  #names = 0;

  constructor(lens: Lens) {
    this.#lens = lens;
  }

  get targets(): Target[] {
    return [...this.#targets.values()];
  }

  settingsOf(dependency: string): ServerSettings {
    if (!this.settings.has(dependency)) this.settings.set(dependency, new Map());
    return this.settings.get(dependency)!;
  }

  noteCaveats(dependency: string, { unacknowledged, caveat }: Request): void {
    if (caveat !== undefined) this.caveats.add(`${dependency}: ${caveat}`);
    if (unacknowledged !== undefined)
      this.caveats.add(
        `The service writes to ${dependency} with ${unacknowledged.setting}, which hides a failed write.`,
      );
  }

  note(dependency: string, { protocol, hasKeys }: Spoken, request: Pick<Request, 'accesses' | 'database'>): void {
    if (protocol === 'tcp' || protocol === 'tls') this.opaque.add(dependency);
    for (const { kind, name, key, database = request.database, increments = [] } of request.accesses ?? []) {
      const general = hasKeys ? patternOf(name, this.#lens) : name;
      const isChannel = kind === 'publish' || kind === 'notify';
      const target = this.#targetOf(dependency, database, isChannel ? `channel ${general}` : general);
      target.kinds.add(kind);
      if (kind === 'read') continue;
      target.writes++;
      for (const column of increments) this.#remember(target.increments, column.toLowerCase());
      if (hasKeys && name !== '') this.#remember(target.keys, name);
      if (key !== undefined) this.#remember(target.keys, key);
      // The reader must then find the written entries itself.
      if (key !== undefined && this.#names > NAMES_MAX) this.opaque.add(dependency);
    }
  }

  noteResponse(dependency: string, spoken: Spoken, { request, isError, ...response }: Response): void {
    const accesses = response.accesses ?? (isError ? undefined : request.accesses);
    if (accesses !== undefined) this.note(dependency, spoken, { accesses, database: request.database });
  }

  #targetOf(dependency: string, database: string | undefined, name: string): Target {
    const key = `${dependency}\0${database}\0${name}`;
    if (this.#targets.has(key)) return this.#targets.get(key)!;
    if (this.#targets.size >= TARGETS_MAX && name !== FURTHER) return this.#targetOf(dependency, undefined, FURTHER);
    const target: Target = {
      dependency,
      database,
      name,
      kinds: new Set(),
      increments: new Set(),
      keys: new Set(),
      writes: 0,
    };
    this.#targets.set(key, target);
    return target;
  }

  #remember(names: Set<string>, name: string): void {
    if (!names.has(name) && this.#names++ < NAMES_MAX) names.add(name);
  }
}

export function isWritten({ writes }: Pick<Target, 'writes'>): boolean {
  return writes > 0;
}

/** Whether the requests can have changed or deleted an entry. */
export function mayChange({ kinds }: Pick<Usage, 'kinds'>): boolean {
  return kinds.has('set') || kinds.has('delete') || kinds.has('script');
}

/** `order:order-7:items` becomes `order:{id}:items`, `account:17` becomes `account:*`, and `stock_17` becomes `stock_*`. */
export function patternOf(key: string, lens: Lens): string {
  const general = lens.generalize(key);
  return general.replace(/(?:\{id\}|[^:/|{}])+/g, (part, at: number) => {
    if (part.includes('{id}')) return part.replace(/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}|\d+/gi, '*');
    if (lens.entities.has(part) && (at > 0 || part === general)) return '*';
    const [word = ''] = (at === 0 && /^(?![a-f]{8}-)\p{L}+[_.-]/iu.exec(part)) || [];
    return /^(\D*|v\d)$/.test(part) && !(word && lens.entities.has(part.slice(word.length))) ? part : `${word}*`;
  });
}

export function unqualified(name: string): string {
  return name.slice(name.lastIndexOf('.') + 1).toLowerCase();
}

interface Place {
  readonly store: string;
  /** The name that the collection of a target would have. */
  nameOf(target: Target): string;
  readonly isBlind: boolean;
  /** Its entries are keys, and one that is not listed does not exist. */
  readonly hasKeys: boolean;
}

/** Matches the targets in one store with its collections. */
export function usagesOf(targets: readonly Target[], collections: readonly Collection[], place: Place): Usage[] {
  const { store, nameOf, hasKeys } = place;
  const known = collections.flatMap(({ name, aliases = [] }) => [name, ...aliases].map((alias) => ({ alias, name })));
  const exact = groupBy(known, ({ alias }) => alias);
  // PostgreSQL's search path and MySQL's case sensitivity are settings of the server.
  const loose = groupBy(hasKeys ? [] : known, ({ alias }) => unqualified(alias));
  const matched = targets.flatMap((target) => {
    const name = nameOf(target);
    const isElsewhere =
      name !== target.name && !collections.some((each) => each.name.startsWith(`${target.database}.`));
    const found = exact.get(name) ?? (isElsewhere ? undefined : loose.get(unqualified(name)));
    // A routine is covered by the tables of its database, if those can be read.
    if (target.name === '') return isElsewhere ? { target, name: target.database!, isVisible: false } : [];
    const isVisible = found !== undefined || (hasKeys && name !== FURTHER);
    return [...new Set(found?.map((each) => each.name) ?? [name])].map((each) => ({ target, name: each, isVisible }));
  });
  const schemas = new Map(collections.map(({ name, schema }) => [name, schema]));
  const hasScript =
    place.isBlind || (!hasKeys && targets.some(({ name, kinds }) => name === '' && kinds.has('script')));
  return [...groupBy(matched, ({ name }) => name)]
    .map(
      ([name, own]): Usage => ({
        store,
        name,
        kinds: new Set([
          ...own.flatMap(({ target }) => [...target.kinds]),
          ...(hasScript ? (['script'] as const) : []),
        ]),
        increments: new Set(own.flatMap(({ target }) => [...target.increments])),
        writes: own.reduce((sum, { target }) => sum + target.writes, 0),
        isVisible: own[0]!.isVisible,
      }),
    )
    .filter(isWritten)
    .map((usage) => withUpserts(usage, schemas.get(usage.name)));
}

/** Whether an insert adds an entry may be up to the collection, which no request shows. */
function withUpserts(usage: Usage, { upserts }: Schema = {}): Usage {
  if (upserts === undefined || !usage.kinds.has('insert')) return usage;
  return {
    ...usage,
    kinds: new Set([...usage.kinds].map((kind) => (kind === 'insert' ? 'set' : kind))),
    increments: new Set([...usage.increments, ...upserts.increments.map(unqualified)]),
  };
}

/** Whether a request has computed a column from its old value. */
export function isIncremented(usage: Usage | undefined, column: string): boolean {
  if (usage === undefined || usage.increments.size === 0) return false;
  return column === '' || usage.increments.has('') || usage.increments.has(unqualified(column));
}

/** False if the requests show that repeating one cannot change a column of an existing entry any further. */
export function mayAccumulate(usage: Usage | undefined, column: string): boolean {
  if (usage === undefined || usage.kinds.has('script')) return true;
  const isComputed = [column, ...column.split('.')].some((each) => isIncremented(usage, each));
  return isComputed || (usage.kinds.has('read') && (usage.kinds.has('set') || usage.kinds.has('insert')));
}

/** Whether each write adds an entry, without a lookup that could lead to an update instead. */
export function onlyInserts(usage: Usage | undefined): boolean {
  return usage !== undefined && usage.kinds.size === 1 && usage.kinds.has('insert');
}
