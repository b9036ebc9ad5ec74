/** Which documents a request reads or replaces, and whether they exist. */
import { createHash } from 'node:crypto';
import type { HttpRequest } from '../../protocols/http-api.ts';
import type { Guard, GuardContext } from '../existing/guard.ts';
import { type Catalog, type Found, type Intent, OverwriteGuard } from '../existing/overwrite-guard.ts';
import type { Login } from '../store.ts';
import { type Action, collectionNameOf, INTERNAL_INDEX } from './actions.ts';
import { actionsOf, queriedIndexOf, routeOf } from './api.ts';
import { Client, type Located } from './client.ts';

type Named = Intent & Located;

const ACCOUNTED_FOR = new Set(
  `_bulk _search _msearch _async_search _mget _count _sql _eql _query _pit _explain _validate _analyze _field_caps
  _termvectors _mtermvectors _terms_enum _render _refresh _flush _forcemerge _cache _open _mapping _mappings _alias
  _rollover _template _index_template _component_template _ingest _scripts _cluster _security _tasks`.split(/\s+/),
);

export async function openGuard(login: Login, context: GuardContext): Promise<Guard> {
  const client = new Client(login);
  // Without a working login, the lookups fail, and the guard refuses what it cannot look up.
  await client.connect().catch(() => {});
  const written = await client.writtenIndices().catch(() => undefined);
  const older = written?.filter((name) => !INTERNAL_INDEX.test(name));
  if (older?.length !== 0) {
    // A search does not show the newest documents.
    context.census.isComplete = false;
    for (const id of await client.someIds().catch(() => [])) context.census.add(id);
  }
  return new OverwriteGuard(new Documents(client, login.name, older, context), login, context);
}

class Documents implements Catalog<Named> {
  readonly unit = 'document';
  readonly container = 'index';
  readonly #client: Client;
  readonly #store: string;
  /** The indices that had documents before the check. Undefined if the user may not list them. */
  readonly #older: readonly string[] | undefined;
  readonly #hadDocuments: boolean;
  readonly #monitored = new Map<string, Promise<boolean>>();
  readonly #context: GuardContext;

  constructor(client: Client, store: string, older: readonly string[] | undefined, context: GuardContext) {
    this.#client = client;
    this.#store = store;
    this.#older = older;
    this.#hadDocuments = context.changes.atFirst(store, 'documents', older?.length !== 0);
    this.#context = context;
  }

  intentsOf(request: HttpRequest): Named[] {
    const { index, endpoint, id } = routeOf(request);
    this.#noteUnnamed(request);
    if (request.method === 'GET' && id !== undefined) return [named('read', index, id)];
    if (endpoint === '_mget') {
      const { ids = [], docs = [] }: { ids?: string[]; docs?: Located[] } = JSON.parse(String(request.body));
      return [
        ...ids.map((each) => named('read', index, each)),
        ...docs.map(({ _index = index, _id }) => named('read', _index, _id)),
      ];
    }
    return (actionsOf(request) ?? [])
      .filter((each) => each.id !== undefined && each.type !== 'create')
      .map((each) => ({ ...named(this.#kindOf(each), each.index, each.id!), routing: each.routing }));
  }

  async lookUp(documents: readonly Named[]): Promise<(Found | undefined)[]> {
    const all = await this.#client.locate(documents);
    return Promise.all(
      all.map(async ({ found, _index, _source }) =>
        found ? { version: hashOf(_source), isNew: await this.#isNew(_index) } : undefined,
      ),
    );
  }

  close(): void {
    this.#client.close();
  }

  /** The list of older indices silently omits those that the user may not monitor. */
  async #isNew(index: string): Promise<boolean> {
    if (this.#older?.includes(index) !== false || INTERNAL_INDEX.test(index)) return false;
    if (!this.#monitored.has(index))
      this.#monitored.set(
        index,
        this.#client.stats(index).then(
          () => true,
          () => false,
        ),
      );
    return this.#monitored.get(index)!;
  }

  /** Notes a request that may change documents without naming them. */
  #noteUnnamed(request: HttpRequest): void {
    const queried = queriedIndexOf(request);
    if (!this.#hadDocuments || (queried === undefined && isAccountedFor(request))) return;
    const { index, endpoint } = routeOf(request);
    this.#context.changes.noteUnknown(
      { store: this.#store, name: collectionNameOf(queried ?? index) || 'any index', unit: this.unit },
      `The service sent a ${request.method} request to ${endpoint || 'the index'}.`,
    );
  }

  /**
   * Indexing a whole document is also how a service saves a state, under a fixed name or that of an entity. Only an id
   * that the service has numbered itself can hit an existing document by accident.
   */
  #kindOf({ type, index, id, isConditional }: Action): Intent['kind'] {
    if (type === 'update' || isConditional || !/\d/.test(id!)) return 'update';
    return this.#context.hasEntity(`${collectionNameOf(index)}/${id}`) ? 'update' : 'replace';
  }
}

/** Whether a request names the documents that it writes, or is known to change none. */
function isAccountedFor(request: HttpRequest): boolean {
  const { endpoint, isRead, isDocument } = routeOf(request);
  if (isRead || isDocument) return true;
  if (endpoint === '_aliases' || endpoint === '_settings')
    return !/remove_index|lifecycle|policy_id/.test(String(request.body));
  if (endpoint === '_data_stream') return request.method === 'PUT' && !request.path.includes('/_lifecycle');
  return endpoint === '' || ACCOUNTED_FOR.has(endpoint) || /^\/_plugins\/_(sql|ppl)\b/.test(request.path);
}

function named(kind: Intent['kind'], _index: string, _id: string): Named {
  return { kind, _index, _id, name: `${_index}/${_id}`, collection: collectionNameOf(_index) };
}

/** Sequence numbers start again in a new index of the same name, so they cannot serve as a version. */
function hashOf(source: object = {}): string {
  return createHash('sha1').update(JSON.stringify(source)).digest('base64');
}
