/** The requests of the reader. None changes a document, or makes one searchable earlier. */
import { setTimeout as sleep } from 'node:timers/promises';
import { attempt } from '@mqlab/core/support/errors.ts';
import { isSafeNumber, parse } from 'lossless-json';
import type { HttpResponse } from '../../protocols/protocol.ts';
import type { Row } from '../collection.ts';
import { basicAuthorization, HttpClient, TooLargeError } from '../http-client.ts';
import { type Login, NoLoginError } from '../store.ts';
import { Pager } from './pager.ts';

const TOO_LARGE = /result.window|Data too large/i;
/** A number in JSON that a double may not hold. */
const LONG_NUMBER = /[:,[]\s*-?([\d.]{16}|[\d.]+e[+-]?\d{3})/i;
const KEEP_ALIVE = '10m';
const [LOOKUPS_MAX, LOOKUP_PAUSE_MS] = [50, 100];

export interface Reference {
  readonly _id: string;
  readonly _routing?: string | undefined;
}

export interface Document extends Reference {
  readonly _index: string;
  /** Missing or negative if the index keeps no sequence numbers. */
  readonly _seq_no?: number;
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

interface Alias {
  readonly is_write_index?: boolean;
  readonly index_routing?: string;
}

interface Hits {
  readonly hits: { readonly hits: Document[] };
  readonly _shards?: { readonly failures?: unknown };
  readonly _scroll_id?: string;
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
  /** By the path or the view that they read. */
  readonly #pagers = new Map<string, Pager>();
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
    const { hits } = await new Pager().fit((size) => this.#search('/_search', { size, _source: false }));
    return hits.hits.map(({ _id }) => _id);
  }

  /** The documents that writes to these names would replace, in order. */
  locate(wanted: readonly Located[]): Promise<Document[]> {
    return this.#pagerOf('/_mget').map(wanted, async (page) => {
      const targets = new Map<string, Omit<Located, '_id'>>();
      for (const name of new Set(page.map(({ _index }) => _index))) targets.set(name, await this.#writeIndexOf(name));
      const body = { docs: page.map(({ _index, _id, routing }) => ({ _id, routing, ...targets.get(_index) })) };
      for (let attempt = 1; ; attempt++) {
        const { docs } = (await this.#send<{ docs: Document[] }>('POST', '/_mget', body))!;
        const error = docs.find((each) => each.error && each.error.type !== 'index_not_found_exception')?.error;
        if (error === undefined) return docs;
        // The shards of a new index take a moment to start.
        if (attempt === LOOKUPS_MAX || !/shard/.test(error.type ?? '')) throw errorWith(error.reason);
        await sleep(LOOKUP_PAUSE_MS);
      }
    });
  }

  /** By index. Empty if the name is not an alias, or if the user may not see aliases. */
  async alias(name: string): Promise<Map<string, Alias | undefined>> {
    type Aliases = Record<string, { aliases: Record<string, Alias> }>;
    const found = await this.#send<Aliases>('GET', `/_alias/${encodeURIComponent(name)}`).catch(() => undefined);
    return new Map(Object.entries(found ?? {}).map(([index, { aliases }]) => [index, aliases[name]]));
  }

  /** A get fails for an alias with several indices. */
  async #writeIndexOf(name: string): Promise<Omit<Located, '_id'>> {
    const indices = this.#plainNames.has(name) ? [] : [...(await this.alias(name))];
    if (indices.length === 0) this.#plainNames.add(name);
    const [_index = name, alias] = indices.find(([, each]) => indices.length > 1 && each?.is_write_index) ?? [];
    return { _index, ...(alias?.index_routing !== undefined && { routing: alias.index_routing }) };
  }

  /** Infinite if it is turned off, or given in minutes or more. */
  async refreshIntervalMs(index: string): Promise<number> {
    const settings = await this.#send('GET', `/${encodeURIComponent(index)}/_settings/index.refresh_interval`);
    const text = /"refresh_interval":"([^"]*)"/.exec(JSON.stringify(settings))?.[1] ?? '1s';
    return /\dm?s$/.test(text) ? Number.parseInt(text, 10) * (text.endsWith('ms') ? 1 : 1000) : Infinity;
  }

  /**
   * The searchable documents of a shard that were written after a sequence number, without their sources.
   * Undefined if the index keeps no sequence numbers, as a time series does since Elasticsearch 9.4.
   */
  async search(index: string, shard: string, after: number): Promise<Document[] | undefined> {
    const path = searchPathOf(index, shard);
    const all: Document[] = [];
    const readNext = async (size: number): Promise<boolean> => {
      const query = { range: { _seq_no: { gt: all.at(-1)?._seq_no ?? after } } };
      const fields = { _source: false, seq_no_primary_term: true, track_total_hits: false };
      const { hits } = await this.#search(path, { query, size, sort: ['_seq_no'], ...fields });
      all.push(...hits.hits);
      return hits.hits.length === size;
    };
    try {
      for (let isFull = true; isFull;) isFull = await this.#pagerOf(path).fit(readNext);
      return all;
    } catch (error) {
      if (/seq_no|sequence.numbers/i.test((error as Error).message)) return undefined;
      throw error;
    }
  }

  /** All searchable documents of a shard, with their versions and without their sources. */
  async list(index: string, shard: string): Promise<Document[]> {
    const path = `${searchPathOf(index, shard)}&scroll=${KEEP_ALIVE}`;
    const all: Document[] = [];
    let page = await this.#pagerOf(path).fit((size) =>
      this.#search(path, { size, sort: ['_doc'], _source: false, version: true }),
    );
    try {
      while (page.hits.hits.length > 0) {
        all.push(...page.hits.hits);
        page = await this.#search('/_search/scroll', { scroll: KEEP_ALIVE, scroll_id: page._scroll_id });
      }
      return all;
    } finally {
      await this.#send('DELETE', '/_search/scroll', { scroll_id: page._scroll_id }).catch(() => {});
    }
  }

  /** A get shows a write at once, unlike a search. A document has an `error` if it lacks a required routing. */
  get(index: string, references: readonly Reference[]): Promise<Document[]> {
    const path = `/${encodeURIComponent(index)}/_mget`;
    return this.#pagerOf(path).map(references, async (page) => {
      const body = { docs: page.map(({ _id, _routing }) => ({ _id, routing: _routing })) };
      const { docs = [] } = (await this.#send<{ docs: Document[] }>('POST', path, body)) ?? {};
      for (const { error } of docs)
        if (error && error.type !== 'routing_missing_exception') throw errorWith(error.reason);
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
    const pager = this.#pagerOf(id);
    return pager.map(references, async (page) => {
      const query = { ids: { values: page.map(({ _id }) => _id) } };
      // With several routings, an id has several documents.
      return pager.fit(async (size) => {
        if (size < page.length) throw new TooLargeError('max_result_window is too low');
        return (await this.#search('/_search', { pit, query, size })).hits.hits;
      });
    });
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

  #pagerOf(key: string): Pager {
    if (!this.#pagers.has(key)) this.#pagers.set(key, new Pager());
    return this.#pagers.get(key)!;
  }

  async #search(path: string, body: object): Promise<Hits> {
    const found = await this.#send<Hits>('POST', path, body);
    if (found === undefined) throw new Error('it was removed during a search');
    // A search of several indices succeeds without those that reject its size.
    if (TOO_LARGE.test(JSON.stringify(found._shards?.failures ?? []))) throw new TooLargeError('a shard has failed');
    return found;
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
    if (status < 300) return parsed(text) as T;
    const error = attempt(() => JSON.parse(text).error);
    const reason = error?.root_cause?.[0]?.reason ?? error?.reason ?? text.slice(0, 200);
    throw errorWith(
      status === 403 ? `not authorized for "read" or "monitor" (${reason})` : `HTTP ${status} (${reason})`,
    );
  }
}

function searchPathOf(index: string, shard: string): string {
  return `/${encodeURIComponent(index)}/_search?preference=_shards:${shard}&allow_partial_search_results=false`;
}

function errorWith(message: string): Error {
  return TOO_LARGE.test(message) ? new TooLargeError(message) : new Error(message);
}

/** The lossless parser needs far more time and memory for long strings. */
function parsed(text: string): unknown {
  if (!LONG_NUMBER.test(text)) return JSON.parse(text);
  return parse(text, null, (number) => (isSafeNumber(number) ? Number(number) : number));
}
