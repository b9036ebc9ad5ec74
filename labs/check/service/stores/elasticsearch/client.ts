/** The requests of the reader. None changes a document, or makes one searchable earlier. */
import { setTimeout as sleep } from 'node:timers/promises';
import { isSafeNumber, parse } from 'lossless-json';
import { attempt } from '../../attempt.ts';
import type { HttpResponse } from '../../protocols/http-api.ts';
import type { Row } from '../collection.ts';
import { basicAuthorization, HttpClient } from '../http-client.ts';
import { type Login, NoLoginError } from '../store.ts';

const PAGE_SIZE = 5000;
const KEEP_ALIVE = '10m';
const [LOOKUPS_MAX, LOOKUP_PAUSE_MS] = [50, 100];

export interface Reference {
  readonly _id: string;
  readonly _routing?: string | undefined;
}

export interface Document extends Reference {
  readonly _index: string;
  readonly _seq_no: number;
  readonly _source?: Row;
  /** In the response to a get. */
  readonly found?: boolean;
  readonly _version?: number;
  readonly error?: { readonly type?: string; readonly reason: string };
}

export interface IndexStats {
  readonly uuid: string;
  /** By number: the copies of each shard. */
  readonly shards: Readonly<Record<string, readonly ShardStats[]>>;
}

export interface ShardStats {
  readonly routing: { readonly primary: boolean };
  /** Each write to a shard has the next sequence number. */
  readonly seq_no: { readonly max_seq_no: number };
  readonly indexing: { readonly delete_total: number };
  readonly refresh: { readonly external_total: number };
}

export interface Located {
  readonly _index: string;
  readonly _id: string;
  readonly routing?: string | undefined;
}

/** @throws NoLoginError */
export async function connect(login: Login): Promise<Client> {
  const client = new Client(login);
  try {
    await client.connect();
    return client;
  } catch (error) {
    client.close();
    throw error;
  }
}

export class Client {
  readonly #http: HttpClient;
  readonly #authorization: object;
  /** The names that are not an alias. */
  readonly #plainNames = new Set<string>();
  #isOpenSearch = false;

  constructor(login: Login) {
    const { token, password, user = password && 'elastic' } = login;
    this.#http = new HttpClient(login);
    this.#authorization =
      token && !password ? { authorization: `ApiKey ${token}` } : basicAuthorization({ ...login, user });
  }

  /** @throws NoLoginError */
  async connect(): Promise<void> {
    // A user may read indices without the privilege for this request.
    const { body } = await this.#request('GET', '/');
    this.#isOpenSearch = /"The OpenSearch Project|no permissions for/.test(String(body));
  }

  /** By name: the indices behind an index, an alias, a data stream or a pattern. */
  async stats(name: string): Promise<Record<string, IndexStats>> {
    const fields = 'indices.*.uuid,indices.*.shards';
    const path = `/${encodeURIComponent(name)}/_stats/indexing,refresh?level=shards&filter_path=${fields}`;
    return (await this.#send<{ indices?: Record<string, IndexStats> }>('GET', path))?.indices ?? {};
  }

  /** The indices that have ever had a document. */
  async writtenIndices(): Promise<string[]> {
    const path = '/_stats/docs?level=shards&expand_wildcards=open,hidden&filter_path=indices.*.shards.*.seq_no';
    const { indices = {} } = (await this.#send<{ indices?: Record<string, IndexStats> }>('GET', path))!;
    const isWritten = ({ shards }: IndexStats): boolean =>
      Object.values(shards).some((copies) => copies.some(({ seq_no }) => seq_no.max_seq_no >= 0));
    return Object.keys(indices).filter((name) => isWritten(indices[name]!));
  }

  /** One page of the ids in all indices. */
  async someIds(): Promise<string[]> {
    return (await this.#hits('/_search', { _source: false })).map(({ _id }) => _id);
  }

  /** The documents that writes to these names would replace, in order. */
  locate(wanted: readonly Located[]): Promise<Document[]> {
    return inPages(wanted, async (page) => {
      const targets = new Map<string, string>();
      for (const name of new Set(page.map(({ _index }) => _index))) targets.set(name, await this.#writeIndexOf(name));
      const body = { docs: page.map(({ _index, _id, routing }) => ({ _index: targets.get(_index), _id, routing })) };
      for (let attempt = 1; ; attempt++) {
        const { docs } = (await this.#send<{ docs: Document[] }>('POST', '/_mget', body))!;
        const error = docs.find((each) => each.error && each.error.type !== 'index_not_found_exception')?.error;
        if (error === undefined) return docs;
        // The shards of a new index take a moment to start.
        if (attempt === LOOKUPS_MAX || !/shard/.test(error.type ?? '')) throw new Error(error.reason);
        await sleep(LOOKUP_PAUSE_MS);
      }
    });
  }

  /** A get fails for an alias with several indices. */
  async #writeIndexOf(name: string): Promise<string> {
    type Aliases = Record<string, { aliases: Record<string, { is_write_index?: boolean }> }>;
    if (this.#plainNames.has(name)) return name;
    const found = await this.#send<Aliases>('GET', `/_alias/${encodeURIComponent(name)}`).catch(() => undefined);
    if (found === undefined) this.#plainNames.add(name);
    const indices = Object.entries(found ?? {});
    return (indices.length > 1 && indices.find(([, { aliases }]) => aliases[name]?.is_write_index)?.[0]) || name;
  }

  /** Infinite if it is turned off, or given in minutes or more. */
  async refreshIntervalMs(index: string): Promise<number> {
    const settings = await this.#send('GET', `/${encodeURIComponent(index)}/_settings/index.refresh_interval`);
    const text = /"refresh_interval":"([^"]*)"/.exec(JSON.stringify(settings))?.[1] ?? '1s';
    return /\dm?s$/.test(text) ? Number.parseInt(text, 10) * (text.endsWith('ms') ? 1 : 1000) : Infinity;
  }

  /** The searchable documents of a shard that were written after a sequence number, without their sources. */
  async search(index: string, shard: string, after: number): Promise<Document[]> {
    const path = `/${encodeURIComponent(index)}/_search?preference=_shards:${shard}&allow_partial_search_results=false`;
    const all: Document[] = [];
    for (;;) {
      const query = { range: { _seq_no: { gt: all.at(-1)?._seq_no ?? after } } };
      const page = await this.#hits(path, { query, sort: ['_seq_no'], _source: false });
      all.push(...page);
      if (page.length < PAGE_SIZE) return all;
    }
  }

  /** A get shows a write at once, unlike a search. */
  get(index: string, references: readonly Reference[]): Promise<Document[]> {
    return inPages(references, async (page) => {
      const body = { docs: page.map(({ _id, _routing }) => ({ _id, routing: _routing })) };
      const { docs = [] } =
        (await this.#send<{ docs: Document[] }>('POST', `/${encodeURIComponent(index)}/_mget`, body)) ?? {};
      for (const { error } of docs) if (error !== undefined) throw new Error(error.reason);
      // The document that is found may have been stored with another routing.
      return docs.flatMap((each, at) =>
        each._routing === page[at]!._routing
          ? each
          : [{ ...each, _routing: page[at]!._routing, found: false }, ...(each.found ? [each] : [])],
      );
    });
  }

  /** Opens a point in time, which keeps the current view of an index for searches. */
  async openView(index: string): Promise<string | undefined> {
    const path = `/${encodeURIComponent(index)}/${this.#viewPath}?keep_alive=${KEEP_ALIVE}`;
    const opened = await this.#send<{ id?: string; pit_id?: string }>('POST', path);
    return opened?.id ?? opened?.pit_id;
  }

  /** Also extends the life of the view. */
  getInView(id: string, references: readonly Reference[]): Promise<Document[]> {
    const pit = { id, keep_alive: KEEP_ALIVE };
    return inPages(references, (page) =>
      this.#hits('/_search', { pit, query: { ids: { values: page.map(({ _id }) => _id) } } }),
    );
  }

  async closeView(id: string): Promise<void> {
    await this.#send('DELETE', `/${this.#viewPath}`, this.#isOpenSearch ? { pit_id: [id] } : { id });
  }

  close(): void {
    this.#http.close();
  }

  get #viewPath(): string {
    return this.#isOpenSearch ? '_search/point_in_time' : '_pit';
  }

  async #hits(path: string, search: object): Promise<Document[]> {
    const body = { ...search, size: PAGE_SIZE, seq_no_primary_term: true, track_total_hits: false };
    const found = await this.#send<{ hits: { hits: Document[] } }>('POST', path, body);
    if (found === undefined) throw new Error('it was removed during a search');
    return found.hits.hits;
  }

  async #request(method: string, path: string, json?: object): Promise<HttpResponse> {
    const headers = { ...this.#authorization, 'content-type': 'application/json' };
    const response = await this.#http.request(method, path, { headers, body: json && JSON.stringify(json) });
    if (response.status !== 401) return response;
    throw 'authorization' in headers ? new Error('access denied (HTTP 401)') : new NoLoginError();
  }

  /** Undefined for the status 404. */
  async #send<T>(method: string, path: string, json?: object): Promise<T | undefined> {
    const { status, body } = await this.#request(method, path, json);
    const text = String(body);
    if (status === 404) return undefined;
    if (status < 300) return parse(text, null, (number) => (isSafeNumber(number) ? Number(number) : number)) as T;
    const reason = attempt(() => JSON.parse(text).error.reason) ?? text.slice(0, 200);
    throw new Error(
      status === 403 ? `not authorized for "read" or "monitor" (${reason})` : `HTTP ${status} (${reason})`,
    );
  }
}

async function inPages<T>(items: readonly T[], read: (page: readonly T[]) => Promise<Document[]>): Promise<Document[]> {
  const all: Document[] = [];
  for (let at = 0; at < items.length; at += PAGE_SIZE) all.push(...(await read(items.slice(at, at + PAGE_SIZE))));
  return all;
}
