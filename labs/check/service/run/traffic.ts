/**
 * Watches what the service writes to its stores, topics and HTTP routes, and tells the work for messages from
 * background traffic.
 *
 * Work comes to an end, and background does not. Something without ids is therefore background if it keeps changing
 * after the service has finished its messages, for longer than a worker that takes them one by one would.
 */

import { isInternal, titleOf } from '../broker-terms.ts';
import type { Search } from '../faults/profile.ts';
import type { Event } from '../judge/history.ts';
import type { Part } from '../rig/background.ts';
import { type EffectSource, nameOf } from '../rig/effect-source.ts';
import { isIgnored } from '../rig/expectations.ts';
import type { Message } from '../rig/messages.ts';
import type { Rig } from '../rig/rig.ts';
import type { Collection, Entry } from '../stores/collection.ts';
import { changedBetween, type Snapshot } from '../stores/collection.ts';
import { columnsIn, type Edit, editsBetween } from '../stores/difference.ts';
import { collectionIn, nameOf as partOf } from '../stores/effect.ts';
import { BURST_MS, HANDLER_SILENCE_MS, TIMER_MS } from '../timing.ts';

/** What one look has found in a table or an output. */
interface Change {
  readonly name: string;
  /** Something with an id was added or removed. */
  readonly hasIds: boolean;
  /** What was added without an id. */
  readonly texts: readonly string[];
  /** @param sinceMs When the silence had begun. */
  partsOf(sinceMs: number): Part[];
}

interface Burst {
  readonly atMs: number;
  readonly changes: Change[];
}

export function outputTopicsOf(rig: Rig): string[] {
  const { consumption, traits } = rig.conversation;
  return [...traits.producedTopics].filter(
    (topic) => !consumption.inputs.has(topic) && !rig.deadLetters.has(topic) && !isInternal(topic),
  );
}

/** The topics and HTTP calls that may be effects. */
export function candidatesOf(rig: Rig): EffectSource[] {
  if (!rig.settings.isAutomatic) return [];
  const topics = outputTopicsOf(rig).filter((topic) => topic !== rig.settings.effectsTopic);
  const sources = topics.map((topic) =>
    Object.assign(rig.topicSource(topic), { flag: titleOf(topic), allowsDuplicates: 'default' }),
  );
  return [...sources, ...rig.httpRoutes.sources.values()];
}

/** Call it before the service starts. */
export function noteEarlyOutputs(rig: Rig): void {
  const { observers, background } = rig.conversation;
  const observe = ({ type }: Event): void => {
    if (type !== 'delivered' && type !== 'send') return;
    observers.delete(observe);
    const topics = [...rig.conversation.traits.producedTopics].map(titleOf);
    for (const name of [...topics, ...rig.httpRoutes.sources.keys()]) background.early.add(name);
  };
  observers.add(observe);
}

export function isHandled(message: Message, { conversation }: Rig): boolean {
  return conversation.isCommitted(message) || message.writes.length > 0 || message.outputAtMs !== null;
}

/** The texts of the entries without an id that have been added to a collection. */
export function addedTextsIn(edits: readonly Edit[]): string[] {
  return edits.flatMap(({ old, now }) =>
    old === undefined && now!.ids.length === 0 ? [...now!.cells.values()].map(({ text }) => text).join(' ') : [],
  );
}

export class Traffic {
  /** By name, when a look last found a change that a message may have caused. */
  readonly changedAtMs = new Map<string, number>();
  /** The number of pairs of a message and a table or an output that has its id. It stops growing, unlike the traffic. */
  reached = 0;
  /** How many messages the service may still be working on. */
  messages = Infinity;
  readonly #search: Search;
  readonly #sizes = new Map<EffectSource, { readonly all: number; readonly anonymous: number }>();
  readonly #ids = new Map<string, Set<string>>();
  /** Those since anything last concerned a message. */
  readonly #bursts = new Map<string, Burst[]>();
  #snapshot: Snapshot;
  #lookedAtMs: number;

  constructor(search: Search, snapshot: Snapshot) {
    this.#search = search;
    this.#snapshot = snapshot;
    this.#lookedAtMs = search.rig.now();
  }

  /** The names of the tables and outputs that have the id of a message. */
  get withIds(): string[] {
    return [...this.#ids].flatMap(([name, { size }]) => (size > 0 ? name : []));
  }

  /**
   * Returns the names of what has changed since the last look, other than by background traffic.
   * @param atMs When the snapshot began.
   */
  async look(snapshot: Snapshot, atMs: number, sources: readonly EffectSource[]): Promise<string[]> {
    const { rig, feed } = this.#search;
    const { background, activeAtMs } = rig.conversation;
    const outputs = await Promise.all([...new Set(sources)].map((source) => this.#changeOf(source)));
    const all = [...this.#changesIn(snapshot), ...outputs.flatMap((each) => each ?? [])];
    // A large store takes seconds to read, and a change may be as old as the start of the previous read.
    const isSilent = this.#lookedAtMs - activeAtMs >= HANDLER_SILENCE_MS && rig.isUp && feed.isIdle;
    [this.#snapshot, this.#lookedAtMs] = [snapshot, atMs];
    const changes = all.filter(({ name }) => !isIgnored(name, rig.settings));
    if (!isSilent || changes.some(({ hasIds }) => hasIds)) this.#bursts.clear();
    else for (const change of changes) if (!background.has(change.name)) this.#noteUnprompted(change, atMs);
    const isWork = ({ name, hasIds, texts }: Change): boolean =>
      hasIds || !background.has(name) || texts.some((text) => !background.includes(name, text));
    const names = changes.filter(isWork).map(({ name }) => name);
    for (const name of names) this.changedAtMs.set(name, rig.now());
    return names;
  }

  #noteUnprompted(change: Change, atMs: number): void {
    const { rig, feed } = this.#search;
    const { background, activeAtMs, batch } = rig.conversation;
    const { name } = change;
    const bursts = this.#bursts.get(name) ?? [];
    this.#bursts.set(name, bursts);
    if (atMs - (bursts.at(-1)?.atMs ?? -Infinity) < BURST_MS) return void bursts.at(-1)!.changes.push(change);
    bursts.push({ atMs, changes: [change] });
    const isFinished = !feed.source.isLog || [...batch].every((each) => isHandled(each, rig));
    const isEndless = isFinished
      ? background.early.has(name) || bursts.length > this.messages || atMs - activeAtMs > 2 * TIMER_MS
      : atMs - activeAtMs > 2 * Math.max(rig.settings.stuckTimeoutMs, TIMER_MS);
    if (bursts.length < 2 || !isEndless) return;
    const sinceMs = bursts[0]!.atMs;
    const changes = bursts.slice(1).flatMap((each) => each.changes);
    const parts = changes.flatMap((each) => each.partsOf(sinceMs));
    background.add(name, { sinceMs, parts, bursts: bursts.map((each) => each.changes.flatMap(({ texts }) => texts)) });
    this.changedAtMs.delete(name);
  }

  async #changeOf(source: EffectSource): Promise<Change | undefined> {
    const { messages } = this.#search.rig.conversation;
    const effects = await source.read().catch(() => undefined);
    const earlier = this.#sizes.get(source) ?? { all: 0, anonymous: 0 };
    if (effects === undefined || effects.length === earlier.all) return undefined;
    const name = nameOf(source);
    const found = effects.map(({ text }) => messages.in(text).map(({ id }) => id));
    const texts = effects.flatMap(({ text }, at) => (found[at]!.length === 0 ? text : []));
    this.#sizes.set(source, { all: effects.length, anonymous: texts.length });
    const ids = this.#noteIds(name, found.flat());
    return {
      name,
      hasIds: effects.length - texts.length !== earlier.all - earlier.anonymous,
      texts: texts.slice(earlier.anonymous),
      partsOf: () => [{ name: ids.size === 0 ? name : `${name} (without the id)` }],
    };
  }

  #changesIn(snapshot: Snapshot): Change[] {
    const changed = new Set(changedBetween(this.#snapshot, snapshot));
    const all = [...this.#snapshot.collections, ...snapshot.collections].filter(({ name }) => changed.has(name));
    return [...new Map(all.map((each) => [`${each.store}\0${each.name}`, each])).values()].map((collection) => {
      const { store, name } = collection;
      const edits = editsBetween(collectionIn(this.#snapshot, store, name), collectionIn(snapshot, store, name));
      const idsOf = (entry: Entry | undefined): readonly string[] => entry?.ids ?? [];
      const ids = this.#noteIds(
        name,
        edits.flatMap(({ now }) => idsOf(now)),
      );
      return {
        name,
        hasIds: edits.some(({ old, now }) => idsOf(old).join() !== idsOf(now).join()),
        texts: addedTextsIn(edits),
        partsOf: (sinceMs) => this.#partsOf(collection, edits, ids.size > 0, sinceMs),
      };
    });
  }

  #partsOf(collection: Collection, edits: readonly Edit[], hasIds: boolean, sinceMs: number): Part[] {
    const { background } = this.#search.rig.conversation;
    const { name, schema } = collection;
    const columns = edits.flatMap((edit) =>
      columnsIn(edit).flatMap((column) => {
        const isShared = background.isShared(name, column, sinceMs);
        const keys = schema.hasNamedEntries ? [undefined, edit.now!.key] : [undefined];
        return keys.map((key) => ({ name: partOf(collection, column, key), isShared }));
      }),
    );
    const hasEntries = edits.some(({ old, now }) => old === undefined || now === undefined);
    if (hasIds) return [...(hasEntries ? [{ name: `${name} (without the id)` }] : []), ...columns];
    const isShared = background.isShared(name, undefined, sinceMs);
    return [...(hasEntries || !isShared ? [{ name, isShared }] : []), ...columns];
  }

  #noteIds(name: string, ids: readonly string[]): ReadonlySet<string> {
    const known = this.#ids.get(name) ?? new Set();
    this.#ids.set(name, known);
    for (const id of ids) if (known.size < known.add(id).size) this.reached++;
    return known;
  }
}
