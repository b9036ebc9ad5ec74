/**
 * Reads each object after the service has written it, so the size of a bucket does not matter. It lists a bucket only
 * if the service's requests cannot be decoded, or for the earlier values of objects that hold state.
 */
import { assemble, type Collection, type Entry, type Lens } from '../collection.ts';
import { type Login, type Scope, type Store, TableError } from '../store.ts';
import type { Written } from './api.ts';
import { type Client, connect, DeniedError } from './client.ts';
import { entriesOf, hasIds, patternOf, RECORDS, STATE } from './objects.ts';

const OTHER_FORMAT = 'mqlab reads only objects of text or JSON, plain or with gzip. List their ids with --effects';
/** Of the older objects under one pattern. */
const [OLDER_MAX, OLDER_BYTES_MAX] = [10_000, 64 * 1024 * 1024];
const PARALLEL_READS = 64;

/** The objects with one pattern. */
interface Group {
  /** By path. An object in another format has no entries. */
  readonly objects: Map<string, readonly Entry[] | undefined>;
  /** Its names in requests. */
  readonly aliases: Set<string>;
  /** They are `unlisted` if there are too many, or if the login may not list them. */
  older: 'unread' | 'read' | 'unlisted';
  coverage: number;
  /** A key has the value of a field of the input, such as a customer. */
  namesEntities?: boolean;
}

export async function open(login: Login): Promise<Store> {
  return new Buckets(await connect(login), login);
}

class Buckets implements Store {
  readonly #client: Client;
  readonly #login: Login;
  readonly #groups = new Map<string, Group>();
  readonly #noted = new Set<string>();
  /** The paths to read. Each is kept until that succeeds. */
  readonly #outdated = new Set<string>();
  /** The paths whose latest write was a delete. */
  readonly #deleted = new Set<string>();
  /** By path, as of the last listing. */
  #etags = new Map<string, string>();

  constructor(client: Client, login: Login) {
    this.#client = client;
    this.#login = login;
  }

  async read({ targets, isBlind, lens }: Scope): Promise<Collection[]> {
    for (const key of targets.flatMap(({ keys }) => [...keys])) {
      if (this.#noted.has(key)) continue;
      this.#noted.add(key);
      const [path, , kind]: Written = JSON.parse(key);
      this.#outdated.add(path);
      if (kind === 'delete') this.#deleted.add(path);
      else this.#deleted.delete(path);
    }
    if (isBlind) await this.#listChanges();
    await this.#readOutdated(lens);
    for (const [name, group] of this.#groups) {
      const isReadBack = targets.some((each) => group.aliases.has(each.name) && each.kinds.has('read'));
      const lacksIds = (): boolean => [...group.objects.values()].some((each) => each?.length && !each.some(hasIds));
      if (group.older !== 'unread' || !(isReadBack || (isBlind && lacksIds()))) continue;
      await this.#listOlder(name, group, lens).catch((error) => {
        if (!(error instanceof DeniedError)) throw error;
        group.older = 'unlisted';
      });
    }
    await this.#readOutdated(lens);
    return [...this.#groups].map(([name, group]) => this.#collectionOf(name, group));
  }

  #collectionOf(name: string, { objects, aliases, coverage, older, namesEntities }: Group): Collection {
    const isState = older !== 'unread' || namesEntities;
    const entries = [...objects].flatMap(([key, own = []]) => (isState ? own.map((each) => ({ ...each, key })) : own));
    const schema = { ...(isState ? STATE : RECORDS), coverage };
    const collection = { ...assemble(this.#login.name, name, schema, entries), aliases: [...aliases] };
    if (![...objects.values()].includes(undefined)) return collection;
    return { ...collection, digest: String(objects.size), problem: OTHER_FORMAT, mayBeWritten: true };
  }

  async close(): Promise<void> {
    this.#client.close();
  }

  async #readOutdated(lens: Lens): Promise<void> {
    const read = async (path: string): Promise<void> => {
      const group = this.#groupOf(path, lens);
      const body = await this.#client.get(path).catch(async (error) => {
        // An object that is only unreadable must not count as lost. Its neighbors show that the login may read it.
        const mayBeMissing = error instanceof DeniedError && (this.#deleted.has(path) || group.objects.size > 0);
        if (mayBeMissing && (await this.#client.hidesMissing(path))) return undefined;
        throw new TableError(path, error);
      });
      if (group.older === 'unlisted' && !group.objects.has(path) && lens.find(path).length === 0) group.coverage++;
      if (body === undefined) group.objects.delete(path);
      else group.objects.set(path, entriesOf(path, body, lens));
      this.#outdated.delete(path);
    };
    while (this.#outdated.size > 0) await Promise.all([...this.#outdated].slice(0, PARALLEL_READS).map(read));
  }

  #groupOf(path: string, { entities }: Lens): Group {
    const name = patternOf(path, entities);
    const group: Group = this.#groups.get(name) ?? {
      objects: new Map(),
      aliases: new Set(),
      older: 'unread',
      coverage: 0,
    };
    this.#groups.set(name, group);
    group.aliases.add(patternOf(path));
    group.namesEntities ||= path.split(/[/=]|\.\w+$/).some((part) => entities.has(part));
    return group;
  }

  async #listChanges(): Promise<void> {
    const { database } = this.#login;
    const etags = new Map<string, string>();
    for (const bucket of database === undefined ? await this.#client.buckets() : [database]) {
      for await (const { path, etag, modifiedAtMs } of this.#client.list(bucket, ''))
        if (modifiedAtMs >= this.#client.connectedAtMs) etags.set(path, etag);
    }
    for (const path of [...etags.keys(), ...this.#etags.keys()])
      if (etags.get(path) !== this.#etags.get(path)) this.#outdated.add(path);
    this.#etags = etags;
  }

  /** Without them, the first update of an older object would add its whole value to a sum. */
  async #listOlder(name: string, group: Group, lens: Lens): Promise<void> {
    const prefix = name.slice(name.indexOf('/') + 1).split('*')[0]!;
    const paths: string[] = [];
    let [count, total] = [0, 0];
    for (const bucket of new Set([...group.objects.keys()].map((path) => path.split('/')[0]!))) {
      for await (const { path, bytes } of this.#client.list(bucket, prefix)) {
        if (patternOf(path, lens.entities) === name) {
          paths.push(path);
          total += bytes;
        }
        if (++count > OLDER_MAX || total > OLDER_BYTES_MAX) return void (group.older = 'unlisted');
      }
    }
    const older = paths.filter((path) => !group.objects.has(path));
    for (const path of older) this.#outdated.add(path);
    if (older.length > 0) group.coverage++;
    group.older = 'read';
  }
}
