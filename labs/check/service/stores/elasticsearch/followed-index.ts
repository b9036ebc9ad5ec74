/**
 * Follows the documents of one index by their sequence numbers, so that a read costs only as much as has changed.
 *
 * A search lags behind the writes by the refresh interval. A forced refresh would hide the bug of a service that
 * searches for its own writes. So the responses to the service and a search only say which documents to get.
 *
 * Of a large index, only the newest writes are listed. A point in time has the original of an older document.
 * An index without sequence numbers is listed whole, or not at all if it is large.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Entry, entryOf, type Lens, type Schema } from '../collection.ts';
import { LARGE_ROWS, READ_TIMEOUT_MS } from '../store.ts';
import type { Client, Document, IndexStats, Reference, ShardStats } from './client.ts';

export const SCHEMA: Schema = { unit: 'document', primaryKey: ['_id'], unique: ['_id'], keepsEntries: true };

/** Concurrent writes become searchable out of order. So each search goes back by this many sequence numbers. */
const OVERLAP = 500;
const POLL_MS = 100;
const REFRESH_MS_MAX = 2000;
const RENEW_VIEW_MS = 60_000;

interface Shard {
  /** The documents up to this sequence number are not listed. */
  readonly boundary: number;
  /** The highest that a search has shown. */
  searched: number;
  /** As of the last search. */
  stats?: ShardStats;
}

export class FollowedIndex {
  readonly name: string;
  /** The originals of the older documents that have changed. */
  readonly replaced: Entry[] = [];
  /** See `Schema`. It changes only on a server without points in time. */
  coverage = 0;
  readonly #client: Client;
  readonly #shards = new Map<string, Shard>();
  /** A deleted document has no entry. */
  readonly #documents = new Map<string, Reference & { readonly revision: number; readonly entry?: Entry }>();
  /** Kept until a read succeeds. */
  readonly #outdated = new Map<string, Reference>();
  readonly #isLarge: boolean;
  #view: { readonly id: string; usedAtMs: number } | undefined;
  #isNew = true;
  #hasSequenceNumbers = true;
  /** The server adds a routing that mqlab does not see, as in an ingest pipeline. Only a search shows it. */
  #hidesRouting = false;

  constructor(client: Client, name: string, stats: IndexStats) {
    this.#client = client;
    this.name = name;
    const shards = primariesOf(stats);
    this.#isLarge = shards.reduce((sum, [, { seq_no }]) => sum + seq_no.max_seq_no, 0) > LARGE_ROWS;
    for (const [number, { seq_no }] of shards) {
      const boundary = this.#isLarge ? Math.max(-1, seq_no.max_seq_no - OVERLAP) : -1;
      this.#shards.set(number, { boundary, searched: boundary });
    }
  }

  get entries(): Entry[] {
    return [...this.#documents.values()].flatMap(({ entry }) => entry ?? []);
  }

  noteWrite(reference: Reference): void {
    this.#outdated.set(keyOf(reference), reference);
  }

  /** @param isBlind Some writes are not noted, so the read waits until a search shows them. */
  async update(stats: IndexStats, lens: Lens, isBlind: boolean): Promise<void> {
    for (const [number, current] of primariesOf(stats)) {
      const shard = this.#shards.get(number) ?? { boundary: -1, searched: -1 };
      this.#shards.set(number, shard);
      const last = shard.stats;
      const hasDeletes = current.indexing.delete_total !== (last?.indexing.delete_total ?? 0);
      if (hasDeletes) for (const each of this.#documents.values()) if (each.entry) this.noteWrite(each);
      if ((isBlind || this.#hidesRouting) && current.seq_no.max_seq_no !== last?.seq_no.max_seq_no)
        await this.#awaitWrites(number, shard, current, hasDeletes || last === undefined);
      else if (current.refresh.external_total !== last?.refresh.external_total) await this.#search(number, shard);
      shard.stats = current;
    }
    // A write with another routing replaces a document if it leads to the same shard.
    const ids = new Set([...this.#outdated.values()].map(({ _id }) => _id));
    if (ids.size > 0) for (const each of this.#documents.values()) if (ids.has(each._id)) this.noteWrite(each);
    const all = await this.#client.get(this.name, [...this.#outdated.values()]);
    const documents = all.filter(({ error }) => error === undefined);
    if (documents.length < all.length && !this.#hidesRouting) {
      this.#hidesRouting = true;
      for (const shard of this.#shards.values()) shard.stats = undefined;
      return this.update(stats, lens, isBlind);
    }
    if (this.#isLarge) await this.#keepOriginals(documents, lens);
    for (const each of documents) {
      const { _id, _routing, found } = each;
      this.#documents.set(keyOf(each), {
        _id,
        _routing,
        revision: this.#revisionOf(each),
        ...(found && { entry: entryFor(each, lens) }),
      });
    }
    this.#outdated.clear();
    this.#isNew = false;
  }

  async close(): Promise<void> {
    if (this.#view !== undefined) await this.#client.closeView(this.#view.id).catch(() => {});
  }

  async #search(number: string, shard: Shard): Promise<void> {
    const after = Math.max(shard.boundary, shard.searched - OVERLAP);
    const newer = this.#hasSequenceNumbers ? await this.#client.search(this.name, number, after) : undefined;
    this.#hasSequenceNumbers = newer !== undefined;
    const hits = newer ?? (this.#isLarge ? [] : await this.#client.list(this.name, number));
    for (const hit of hits) {
      if (this.#revisionOf(hit) > (this.#documents.get(keyOf(hit))?.revision ?? -1)) this.noteWrite(hit);
      // The shard still counts its writes, and each document took at least one.
      shard.searched = Math.max(shard.searched, hit._seq_no ?? hits.length - 1);
    }
  }

  #revisionOf({ _seq_no, _version }: Document): number {
    return (this.#hasSequenceNumbers ? _seq_no : _version) ?? -1;
  }

  async #awaitWrites(number: string, shard: Shard, { seq_no }: ShardStats, mayEndWithDelete: boolean): Promise<void> {
    const intervalMs =
      mayEndWithDelete || !this.#hasSequenceNumbers ? await this.#client.refreshIntervalMs(this.name) : Infinity;
    for (const beganMs = performance.now(); performance.now() < beganMs + READ_TIMEOUT_MS; await sleep(POLL_MS)) {
      // No search shows the sequence number of a delete.
      const isRefreshed = performance.now() > beganMs + intervalMs + REFRESH_MS_MAX;
      await this.#search(number, shard);
      if (this.#isLarge && !this.#hasSequenceNumbers)
        throw new Error(
          'it is large and keeps no sequence numbers, so mqlab cannot find the new documents. Give the check an empty index',
        );
      if (shard.searched >= seq_no.max_seq_no || isRefreshed) return;
    }
    throw new Error(
      'timed out waiting until its documents are searchable. TLS, filter_path or a query hides which ones the service ' +
        'writes. Set refresh_interval to 1s in the test index',
    );
  }

  async #keepOriginals(documents: readonly Document[], lens: Lens): Promise<void> {
    if (this.#isNew) {
      const id = await this.#client.openView(this.name).catch(() => undefined);
      this.#view = id === undefined ? undefined : { id, usedAtMs: performance.now() };
      return;
    }
    const older = documents.filter((each) => !this.#documents.has(keyOf(each)) && each._version !== 1);
    const view = this.#view;
    if (older.length === 0 && (view === undefined || performance.now() < view.usedAtMs + RENEW_VIEW_MS)) return;
    const wanted = older.length > 0 ? older : [{ _id: 'none' }];
    const originals = view && (await this.#client.getInView(view.id, wanted).catch(() => undefined));
    if (view !== undefined) view.usedAtMs = performance.now();
    const keys = new Set(older.map(keyOf));
    for (const each of originals ?? []) if (keys.has(keyOf(each))) this.replaced.push(entryFor(each, lens));
    if (originals === undefined && older.some(({ _id }) => lens.find(_id).length === 0)) this.coverage++;
  }
}

function primariesOf(stats: IndexStats | undefined): [string, ShardStats][] {
  return Object.entries(stats?.shards ?? {}).flatMap(([number, copies]) =>
    copies
      .filter(({ routing, seq_no }) => routing.primary && seq_no)
      .map((each): [string, ShardStats] => [number, each]),
  );
}

/** With another routing, the same id is another document. */
function keyOf({ _id, _routing }: Reference): string {
  return `${_id}\0${_routing ?? ''}`;
}

function entryFor({ _id, _source }: Document, lens: Lens): Entry {
  return entryOf({ ..._source, _id }, lens, SCHEMA);
}
