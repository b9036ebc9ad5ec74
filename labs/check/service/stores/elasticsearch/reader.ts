/**
 * Reads the indices that the service writes. A cluster has many others, such as its own logs, so those are read only
 * if the service's requests cannot be decoded.
 */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { assemble, type Collection } from '../collection.ts';
import { type Login, type Scope, type Store, TableError } from '../store.ts';
import { collectionNameOf, INTERNAL_INDEX, type Written } from './actions.ts';
import { type Client, connect, type IndexStats } from './client.ts';
import { FollowedIndex, SCHEMA } from './followed-index.ts';

const ALL = '*';

/** What the service's writes show about one name of an index. */
interface Name {
  /** The names of the targets that have led to it. */
  readonly aliases: Set<string>;
  readonly unread: Written[];
  isBlind: boolean;
}

export async function open(login: Login): Promise<Store> {
  return new Indices(await connect(login), login.name);
}

class Indices implements Store {
  readonly #client: Client;
  readonly #store: string;
  readonly #names = new Map<string, Name>();
  readonly #noted = new Set<string>();
  /** By UUID, because an index can be deleted and created again. */
  readonly #followed = new Map<string, FollowedIndex>();

  constructor(client: Client, store: string) {
    this.#client = client;
    this.#store = store;
  }

  async read(scope: Scope): Promise<Collection[]> {
    this.#noteWrites(scope);
    const found: { index: FollowedIndex; stats: IndexStats; name: Name }[] = [];
    for (const [text, name] of this.#names) {
      const indices = await this.#client.stats(text).catch((error) => Promise.reject(new TableError(text, error)));
      for (const [concrete, stats] of Object.entries(indices)) {
        if (text === ALL && INTERNAL_INDEX.test(concrete)) continue;
        const index = this.#followed.get(stats.uuid) ?? new FollowedIndex(this.#client, concrete, stats);
        this.#followed.set(stats.uuid, index);
        for (const [alias, writes] of groupBy(name.unread.splice(0), (each) => each.alias)) {
          const implied = alias && (await this.#client.alias(alias)).get(concrete)?.index_routing;
          for (const { id, routing = implied } of writes) index.noteWrite({ _id: id!, _routing: routing });
        }
        found.push({ index, stats, name });
      }
    }
    for (const [index, own] of groupBy(found, (each) => each.index)) {
      const isBlind = own.some(({ name }) => name.isBlind);
      await index
        .update(own.at(-1)!.stats, scope.lens, isBlind)
        .catch((error) => Promise.reject(new TableError(index.name, error)));
    }
    return [...groupBy(found, ({ index }) => collectionNameOf(index.name))].map(([name, own]) => {
      const indices = [...new Set(own.map(({ index }) => index))];
      const schema = { ...SCHEMA, coverage: indices.reduce((sum, { coverage }) => sum + coverage, 0) };
      const [entries, replaced] = [indices.flatMap((each) => each.entries), indices.flatMap((each) => each.replaced)];
      const aliases = own.flatMap((each) => [...each.name.aliases]);
      return { ...assemble(this.#store, name, schema, entries, replaced), aliases };
    });
  }

  async close(): Promise<void> {
    await Promise.all([...this.#followed.values()].map((each) => each.close()));
    this.#client.close();
  }

  #noteWrites({ targets, isBlind }: Scope): void {
    if (isBlind) this.#named(ALL).isBlind = true;
    for (const target of targets) {
      for (const key of target.keys) {
        if (this.#noted.has(key)) continue;
        this.#noted.add(key);
        const written: Written = JSON.parse(key);
        const name = this.#named(written.index);
        name.aliases.add(target.name);
        if (written.id === undefined) name.isBlind = true;
        else name.unread.push(written);
      }
    }
  }

  #named(text: string): Name {
    if (!this.#names.has(text)) this.#names.set(text, { aliases: new Set(), unread: [], isBlind: false });
    return this.#names.get(text)!;
  }
}
