/**
 * Compares each key that existed before the check with its state afterwards: its value, when it and its fields expire,
 * and its consumer groups. Snapshots cannot do that, because they hide expiry and list only part of a large database.
 *
 * An expiry is not the check's change unless the key was written before it. The tracker tells when that was. Without a
 * tracker, the requests tell when it may have been.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Request } from '../../protocols/protocol.ts';
import type { Lens, Snapshot } from '../collection.ts';
import type { Changes, Place } from '../existing/changes.ts';
import type { Originals } from '../store.ts';
import { patternOf } from '../wire.ts';
import { type Expiry, type KeyState, nameOfKey, READABLE_KEYS_MAX, type RedisClient, WHOLE_KEY } from './client.ts';
import { collectionNameOf, RedisCollections } from './collections.ts';
import { keysWrittenBy, mayWrite } from './reach.ts';
import type { RedisTracker } from './tracker.ts';

const KEYS_PER_READ = 1000;

interface Context {
  readonly store: string;
  readonly client: RedisClient;
  readonly tracker: RedisTracker;
  readonly lens: Lens;
  readonly changes: Changes;
}

/** When each key without an id was first written, by its name. */
class Writes {
  readonly #atMs = new Map<string, number>();
  #anyAtMs = Infinity;

  get isEmpty(): boolean {
    return this.#atMs.size === 0 && this.#anyAtMs === Infinity;
  }

  /** @param names Undefined if any key may have been written. */
  add(names: readonly string[] | undefined, lens: Lens): void {
    const now = Date.now();
    if (names === undefined || this.#atMs.size > READABLE_KEYS_MAX) this.#anyAtMs = Math.min(this.#anyAtMs, now);
    else for (const name of names) if (!this.#atMs.has(name) && lens.find(name).length === 0) this.#atMs.set(name, now);
  }

  has(name: string, beforeMs = Infinity): boolean {
    return (this.#atMs.get(name) ?? Infinity) < beforeMs;
  }

  mayHave(name: string, beforeMs = Infinity): boolean {
    return this.#anyAtMs < beforeMs || this.has(name, beforeMs);
  }
}

export class RedisOriginals implements Originals {
  readonly #context: Context;
  readonly #tracked = new Writes();
  readonly #requested = new Writes();
  /** The requests that do more than add an element or set a TTL. */
  readonly #rewritten = new Writes();
  /** Undefined if there are too many. */
  #keys: Map<string, KeyState> | undefined;

  constructor(context: Context) {
    this.#context = context;
  }

  get #writes(): Writes {
    return this.#context.tracker.isActive ? this.#tracked : this.#requested;
  }

  async open(): Promise<this> {
    const { store, client, tracker, lens, changes } = this.#context;
    tracker.onWrite = (keys) => this.#tracked.add(keys?.map(nameOfKey), lens);
    let keys: string[] | undefined;
    if ((await client.redis.dbsize()) <= READABLE_KEYS_MAX) {
      keys = [];
      for await (const page of client.scan('*')) keys.push(...page);
    }
    keys = changes.atFirst(store, 'keys', keys);
    this.#keys = keys && (await this.#read(keys));
    return this;
  }

  note(request: Request): void {
    if (!mayWrite(request)) return;
    const [keys, { lens }] = [keysWrittenBy(request), this.#context];
    this.#requested.add(keys, lens);
    if (keys === undefined || request.accesses?.some(({ kind }) => kind !== 'insert' && kind !== 'claim'))
      this.#rewritten.add(keys, lens);
  }

  async compare(): Promise<boolean> {
    const { store, changes } = this.#context;
    if (this.#keys === undefined) {
      const reason = `It has over ${READABLE_KEYS_MAX} keys, which is too many to copy.`;
      if (!this.#writes.isEmpty) changes.noteUnknown({ store, name: 'the database', unit: 'key' }, reason);
      return false;
    }
    const current = await this.#read([...this.#keys.keys()]);
    for (const [key, old] of this.#keys) this.#compareKey(nameOfKey(key), old, current.get(key));
    return true;
  }

  async #read(keys: readonly string[]): Promise<Map<string, KeyState>> {
    const states = new Map<string, KeyState>();
    for (let at = 0; at < keys.length; at += KEYS_PER_READ)
      for (const [key, state] of await this.#context.client.statesOf(keys.slice(at, at + KEYS_PER_READ)))
        states.set(key, state);
    return states;
  }

  #compareKey(name: string, old: KeyState, now: KeyState | undefined): void {
    const { changes } = this.#context;
    const due = [...old.expiries].filter(([, { earliestMs }]) => earliestMs <= Date.now());
    const expired = new Set(due.map(([part]) => part));
    for (const [part, { earliestMs }] of due) {
      if (!this.#writes.mayHave(name, earliestMs)) continue;
      if (part === WHOLE_KEY && this.#tracked.has(name, earliestMs)) expired.delete(part);
      else changes.noteUnknown(this.#placeOf(name, old), 'It may have been written before it expired.');
    }
    if (expired.has(WHOLE_KEY)) return;
    const kept = withoutFields(old, expired);
    if (expired.size > 0 && elementsOf(kept).length === 0) return;
    this.#compareValues(name, kept, now);
    if (now === undefined) return;

    const remaining = new Set(now.fields);
    const parts = [WHOLE_KEY, ...kept.fields.filter((field) => remaining.has(field))] as const;
    const isWritten = this.#writes.mayHave(name);
    if (parts.some((part) => differ(old.expiries.get(part), now.expiries.get(part), isWritten)))
      changes.note(this.#placeOf(name, old), name, 'changed', ['TTL']);
    if (old.groups.some((group) => !now.groups.includes(group)))
      changes.note(this.#placeOf(name, old), name, 'changed', ['consumer groups']);
  }

  #compareValues(name: string, old: KeyState, now: KeyState | undefined): void {
    const { changes } = this.#context;
    const isCounted = typeof old.content === 'number' || typeof now?.content === 'number';
    if (isCounted && now?.type === old.type) {
      const hasShrunk =
        typeof now.content !== 'number' || (typeof old.content === 'number' && now.content < old.content);
      if (hasShrunk || (this.#writes.mayHave(name) && this.#rewritten.mayHave(name)))
        changes.noteUnknown(this.#placeOf(name, old), 'It has too many elements to copy.');
      return;
    }
    if (old.type === now?.type && isDeepStrictEqual(old.content, now.content)) return;
    // Entries give the fields and elements, but do not show every difference, such as one of order.
    const isComparable = !isCounted && (now === undefined || now.type === old.type);
    if (isComparable && changes.compare(this.#snapshotOf(name, old), this.#snapshotOf(name, now))) return;
    if (now === undefined || !contains(now, old))
      changes.note(this.#placeOf(name, old), name, now ? 'changed' : 'deleted');
  }

  #snapshotOf(key: string, state: KeyState | undefined): Snapshot {
    const { store, lens } = this.#context;
    const values = state ? [{ ...state, key, isShortLived: false, isLate: false, writes: 0 }] : [];
    return { collections: new RedisCollections(store).of(values, [], lens) };
  }

  #placeOf(name: string, { type }: KeyState): Place {
    const { store, lens } = this.#context;
    return { store, name: collectionNameOf(patternOf(name, lens), type), unit: 'key' };
  }
}

/** @param isWritten Otherwise two times differ only because the server's clock drifts. */
function differ(a: Expiry | undefined, b: Expiry | undefined, isWritten: boolean): boolean {
  if (a === undefined || b === undefined) return a !== b;
  return isWritten && (a.latestMs < b.earliestMs || b.latestMs < a.earliestMs);
}

function withoutFields(state: KeyState, names: ReadonlySet<unknown>): KeyState {
  if (names.size === 0) return state;
  const content = (state.content as Buffer[]).filter((_, at) => !names.has(state.fields[at >> 1]));
  return { ...state, content, fields: state.fields.filter((each) => !names.has(each)) };
}

/** Sorted, if their order has no meaning. */
function elementsOf({ type, content }: KeyState): string[] {
  const all = [content].flat(3).map((each) => (each as Buffer).toString('hex'));
  if (type === 'hash' || type === 'zset')
    return all.flatMap((each, at) => (at % 2 ? `${all[at - 1]} ${each}` : [])).sort();
  return type === 'set' ? all.sort() : all;
}

/** Whether a key still has all of its old elements, in their order. */
function contains(now: KeyState, old: KeyState): boolean {
  if (now.type !== old.type) return false;
  const wanted = elementsOf(old);
  return elementsOf(now).reduce((found, each) => found + Number(each === wanted[found]), 0) === wanted.length;
}
