/** The databases that mqlab reads itself, and the effects that it has learned in them. */

import { resolve } from 'node:path';
import type { Write } from '../judge/context.ts';
import { countIn, isAmong, nameOfAll } from '../stores/alternatives.ts';
import { audit } from '../stores/audit.ts';
import type { Collection } from '../stores/collection.ts';
import { collectionOf, type Lens, type Snapshot } from '../stores/collection.ts';
import {
  type Batch,
  collectionIn,
  type Learned,
  type Masked,
  type Measurement,
  type Reading,
  type StateEffect,
  usageIn,
  withUnit,
} from '../stores/effect.ts';
import { type LearnOptions, learn, measure } from '../stores/learn.ts';
import { apiAt } from '../stores/login.ts';
import { type NewWrite, newWritesIn } from '../stores/new-writes.ts';
import { State, type StoreTarget } from '../stores/state.ts';
import { isSameTable } from './background.ts';
import type { Conversation } from './conversation.ts';
import type { Effect, EffectSource } from './effect-source.ts';
import type { Machine } from './machine.ts';
import type { Message } from './messages.ts';
import type { Settings } from './setup.ts';
import { fieldsOf } from './templates.ts';
import type { Total } from './totals.ts';

/** Each is measured in every read. */
const OVERRULED_MAX = 32;

export class Stores {
  /** The dependencies that are not a store that mqlab can read. */
  readonly unread: readonly string[];
  readonly withoutLogin: readonly string[];
  /** Topics whose latest value per key is state, as the output of a Kafka Streams aggregation is. */
  readonly tables: EffectSource[] = [];
  /** Every message so far. */
  readonly subjects: Message[] = [];
  latest: Snapshot = { collections: [] };
  /** The further effects that there would be if `--expect` overruled every guess. */
  overruled: readonly StateEffect[] = [];
  /** The tables that are judged together, because each message reaches one of them. */
  alternatives: readonly Collection[] = [];
  readonly state: State;
  readonly options: LearnOptions;
  readonly #lens: Lens;
  /** The grader of an exercise knows its rules. */
  readonly #hasOutcomes: boolean;
  #learned: (Learned & { readonly batches: readonly Batch[] }) | undefined;

  private constructor(state: State, { messages }: Conversation, { expectations, sequence, isBrief }: Settings) {
    const named = [...expectations.keys()].map((each) => each.toLowerCase());
    const isExpected = (name: string): boolean => name !== '*' && named.includes(name.toLowerCase());
    this.options = { isSequence: sequence !== undefined, isExpected };
    this.#hasOutcomes = sequence === undefined && !isBrief;
    this.state = state;
    this.unread = state.unread;
    this.withoutLogin = state.withoutLogin;
    this.#lens = messages;
  }

  /** @throws CheckSetupError if a store cannot be read. */
  static async open(settings: Settings, conversation: Conversation, machine: Machine): Promise<Stores> {
    const targets = targetsOf(settings, machine).map((each) => ({ ...each, probes: conversation.probes }));
    const state = await State.open(targets, settings.cwd, conversation.messages, conversation.wire);
    return new Stores(state, conversation, settings);
  }

  /** Including those that are no longer judged. */
  get effects(): readonly StateEffect[] {
    return this.#learned?.effects ?? [];
  }

  /** By effect: the name of its kind of store. */
  get products(): Record<string, string | undefined> {
    return Object.fromEntries(this.effects.map(({ name, store }) => [name, this.state.serverOf(store)?.name]));
  }

  learn(batches: readonly Batch[], control?: LearnOptions['control']): Learned {
    const options = { ...this.options, control };
    const all = learn(batches, { ...options, hasOutcomes: this.#hasOutcomes });
    const [effects, masked] = [this.#apart(all.effects), this.#apart(all.masked)];
    this.#learned = { effects, masked, batches };
    const isListed = ({ name, collection }: StateEffect): boolean =>
      masked.some((row) => row.name === name || row.name === collection);
    this.overruled = learn(batches, { ...options, isExpected: () => true })
      .effects.filter(({ name }) => effects.every((each) => each.name !== name))
      .sort((a, b) => Number(isListed(b)) - Number(isListed(a)))
      .slice(0, OVERRULED_MAX);
    return this.#learned;
  }

  /** What the latest snapshot shows, and learning did not. */
  audit(): Masked[] {
    return this.#learned === undefined ? [] : this.#apart(audit(this.#learned.batches, this.#learned, this.latest));
  }

  /** What has been written that learning did not show. Default: since learning. */
  newWrites(since?: Snapshot): NewWrite[] {
    if (this.#learned === undefined) return [];
    const all = newWritesIn(
      this.#learned,
      [since ?? this.#learned.batches.at(-1)!.after, this.latest],
      this.subjects[0]!,
    );
    return all.filter(({ effect }) => !isAmong(this.alternatives, effect.name));
  }

  /**
   * The collections that each message of learning left as they were, and that differ now. `isRoutine`: each message
   * writes there, as to a lock or an outbox.
   */
  get leftovers(): { readonly collection: Collection; readonly isRoutine: boolean }[] {
    const batches = this.#learned?.batches.slice(1) ?? [];
    return this.latest.collections.flatMap((collection) => {
      const { store, name, digest, entries } = collection;
      const usual = batches.flatMap(({ before, after }) =>
        [before, after].map((each) => collectionIn(each, store, name)),
      );
      const isSame = usual.every((each) => each.digest === usual[0]!.digest && each.digest !== digest);
      const writesIn = (snapshot: Snapshot): number => usageIn(snapshot, store, name)?.writes ?? 0;
      const isRoutine = batches.every(
        ({ before, after, subjects }) => writesIn(after) - writesIn(before) > subjects.length,
      );
      return batches.length > 0 && isSame && entries.length > 0 ? { collection, isRoutine } : [];
    });
  }

  #apart<T extends { readonly name: string }>(rows: readonly T[]): T[] {
    return rows.filter(({ name }) => !isAmong(this.alternatives, name));
  }

  sourceOfAlternatives(): EffectSource {
    const [name, [first]] = [nameOfAll(this.alternatives), this.alternatives];
    const read = async (): Promise<Effect[]> => {
      const collections = this.latest.collections.filter((each) => isAmong(this.alternatives, each.name));
      return this.subjects.map(({ id }) => {
        const times = countIn(collections, id);
        return { text: id, applied: { times, actual: withUnit(String(times), first!) } };
      });
    };
    return { flag: name, name, perMessage: withUnit('+1', first!), read };
  }

  /** See `State.snapshot`. */
  async refresh(isThorough = false): Promise<Snapshot> {
    const snapshot = await this.state.snapshot(isThorough);
    const tables = await Promise.all(
      this.tables.map(async (source) => collectionOf(`${source.name} (latest)`, await rowsOf(source), this.#lens)),
    );
    this.latest = { ...snapshot, collections: [...snapshot.collections, ...tables] };
    return this.latest;
  }

  /** @param prepared What the setup alone leaves. An entry that is still like that has had no effect of its message. */
  sourceOf(effect: StateEffect, prepared?: Reading): EffectSource {
    const { name, perMessage, isBookkeeping, kind, collection } = effect;
    const isOwn = ({ targets }: Write): boolean =>
      targets.some((target) => isSameTable(this.#lens.generalize(target), collection));
    let effects: Effect[] = [];
    /** The measurement behind `effects`, unless a later write could still give one of them a position. */
    let settled: Measurement['byId'];
    const read: EffectSource['read'] = async () => {
      const { byId } = measure(effect, this.latest, this.subjects);
      if (byId === settled) return effects;
      settled = byId;
      effects = this.subjects.map(({ id, writes }, at): Effect => {
        const { times: count, actual, position: stored } = byId!.get(id)!;
        const times = count < 1 && count === prepared?.times && actual === prepared.actual ? 0 : count;
        const known = effects[at]?.applied;
        // Without an order in the store, the order of the writes to it stands in.
        const position = times > 0 ? (stored ?? known?.position ?? writes.find(isOwn)?.atMs) : undefined;
        if (times > 0 && position === undefined) settled = undefined;
        // A read skips the effects that are the same objects as before.
        if (known?.times === times && known.actual === actual && known.position === position) return effects[at]!;
        return { text: id, applied: position === undefined ? { times, actual } : { times, actual, position } };
      });
      return effects;
    };
    return { flag: name, name, perMessage, isBookkeeping, isValue: kind === 'value', read };
  }

  totalOf(effect: StateEffect): Total {
    const { name, perMessage, isBookkeeping } = effect;
    const amounts = new WeakMap<Message, number>();
    const amountOf = (message: Message): number =>
      amounts.get(message) ?? amounts.set(message, effect.amountOf(message)).get(message)!;
    return {
      name,
      perMessage,
      isBookkeeping,
      amountOf,
      error: () => measure(effect, this.latest, []).error,
      value: () => measure(effect, this.latest, []).total ?? 0,
    };
  }

  close(): Promise<void> {
    return this.state.close();
  }
}

export function targetsOf(settings: Settings, machine: Pick<Machine, 'env' | 'openStore'>): StoreTarget[] {
  const { dependencies, sqlite, readers = {}, cwd, services, readerEnv } = settings;
  const env = Object.assign({}, readerEnv, machine.env, ...services.toReversed().map((each) => each.env));
  return [
    // The service's credentials must not override those of a reader.
    ...dependencies.map(({ name, text, database }) => ({
      name,
      database,
      text: readers[name] ?? text,
      env: name in readers ? {} : env,
      isReader: name in readers,
      open: machine.openStore,
      isJudgedByRoute: namesRouteOf(name, settings),
    })),
    ...sqlite.map((path) => ({ name: path, text: resolve(cwd, path), isFile: true, env })),
  ];
}

/** Options that name a route, such as `SEARCH_URL POST /_bulk`, would otherwise match no effect. */
function namesRouteOf(dependency: string, { expectations, ignore = [], accept = [] }: Settings): boolean {
  const names = [...expectations.keys(), ...ignore, ...accept.flatMap(({ effect }) => effect ?? [])];
  return names.some((each) => /^(\S+) (\*$|(POST|PUT|PATCH|DELETE) )/.exec(each)?.[1] === dependency);
}

/** With `--effects`, a store that speaks HTTP gives its own errors, even if mqlab has no login for it. */
export async function recognizeApis({ dependencies }: Settings, { wire, probes }: Conversation): Promise<void> {
  for (const each of dependencies.filter(({ product }) => product === 'http')) {
    const api = (await apiAt(each, each.address, probes).catch(() => undefined))?.server.api;
    if (api !== undefined) wire.apis.set(each.name, api);
  }
}

/** The numbers in the latest value of each key. */
async function rowsOf(source: EffectSource): Promise<Record<string, unknown>[]> {
  const latest = new Map((await source.read()).flatMap(({ key, value }) => (key ? [[key, value ?? '']] : [])));
  return [...latest].map(([key, value]) => {
    const numbers = Object.entries({ value, ...fieldsOf(value) }).filter(([, text]) => /^-?\d+(\.\d+)?$/.test(text));
    return { ...Object.fromEntries(numbers.map(([name, text]) => [name, Number(text)])), key };
  });
}
