/**
 * Protects what the user's stores contain before a check.
 *
 *     before: take a census, and choose ids and offsets that are not in it
 *     during: guard the stores whose requests name an entry
 *     after:  count the existing entries that have changed
 *
 * Invariants:
 * - No option about effects turns a step off. A step that is impossible for a store is listed in `gaps`.
 * - What mqlab cannot read is taken to have data.
 */

import { resolve } from 'node:path';
import type { ProtocolName, Request } from '../protocols/protocol.ts';
import { smtp } from '../protocols/smtp.ts';
import type { Collection, Snapshot } from '../stores/collection.ts';
import type { Baseline } from '../stores/existing/baseline.ts';
import { Census, numbersIn, OFFSETS_PER_CHECK } from '../stores/existing/census.ts';
import { Changes } from '../stores/existing/changes.ts';
import type { GuardContext } from '../stores/existing/guard.ts';
import { SERVERS } from '../stores/list.ts';
import { openBlindGuard, State, type StoreTarget } from '../stores/state.ts';
import { storedOffsetsIn } from '../stores/stored-offsets.ts';
import { unqualified } from '../stores/wire.ts';
import type { Conversation } from './conversation.ts';
import { Entities } from './entities.ts';
import type { Machine } from './machine.ts';
import { otherDatabaseRefusal } from './other-databases.ts';
import type { Settings } from './setup.ts';
import { targetsOf } from './stores.ts';
import { TaskQueues } from './task-queues.ts';

/** A larger checkpoint is a time in milliseconds. */
const STORED_OFFSET_MAX = 1e11;

export class ExistingData {
  readonly census = new Census();
  readonly changes: Changes;
  readonly tasks: TaskQueues;
  readonly #settings: Settings;
  readonly #conversation: Conversation;
  readonly #machine: Machine;
  /** By dependency: why it is not guarded. */
  readonly #gaps = new Map<string, string>();
  /** Each reader, with its snapshot from before the service's first request. */
  readonly #before = new Map<State, Snapshot>();
  readonly #watched = new Set<string>();
  /** The guarded dependencies that have had no request. */
  readonly #unused = new Set<string>();
  /** The dependencies that only the service's first request can identify. */
  readonly #unidentified = new Map<string, StoreTarget>();
  readonly #opening = new Map<string, Promise<void>>();
  #hasCensus = false;

  constructor(settings: Settings, conversation: Conversation, machine: Machine, changes = new Changes()) {
    this.#settings = settings;
    this.#conversation = conversation;
    this.#machine = machine;
    this.changes = changes;
    this.tasks = new TaskQueues(settings, conversation, {
      targets: targetsOf(settings, machine),
      mayHaveData: (tables) => this.#mayHaveData(tables),
      onGap: (subject, reason) => this.#noteGap(subject, reason),
    });
  }

  get gaps(): string[] {
    return this.namedGaps.map(([, sentence]) => sentence);
  }

  get namedGaps(): [name: string, sentence: string][] {
    return Array.from(this.#gaps, ([name, reason]) => [name, `${name} is not guarded, because ${reason}.`]);
  }

  /** The stores whose changes are all counted, unless every store was empty. */
  get watched(): string[] {
    const wasEmpty = !this.#hadData || this.changes.wasEmpty;
    return wasEmpty ? [] : [...this.#watched].filter((name) => !this.#gaps.has(name));
  }

  /** @param shared The reader of the effects, if mqlab finds them itself. */
  async open(shared: State | undefined): Promise<void> {
    const { dependencies, sqlite, cwd, unnamed } = this.#settings;
    const files = new Map([...(unnamed?.files ?? []), ...sqlite].map((path) => [resolve(cwd, path), path]));
    for (const name of (this.#machine.isolation === undefined && unnamed?.servers) || [])
      this.#noteGap(
        name,
        `it is not a dependency, so mqlab does not count its changes. Add --dependency ${name}=ADDRESS`,
      );
    for (const target of targetsOf({ ...this.#settings, sqlite: [...files.values()] }, this.#machine)) {
      const product = dependencies.find(({ name }) => name === target.name)?.product;
      if (shared?.reads(target.name)) await this.#watch(target, shared);
      // A probe could upset a server of the user's own, and an HTTP server may start later.
      else if (product === '' || !(await this.#openReader(target))) this.#unidentified.set(target.name, target);
    }
    if (this.#unidentified.size > 0) this.census.isComplete = false;
    const copied = [...this.#before.keys()].flatMap((state) => state.copied);
    this.changes.wasEmpty ??= [...this.#watched].every((name) => copied.includes(name)) && !this.#mayHaveData([]);
    this.#conversation.guards.onProtocol = (name, protocol) => this.#onProtocol(name, protocol);
    await this.tasks.open();
    this.#conversation.guards.otherwise = (name, request, protocol) => {
      const baselines = [...this.#before.keys()].flatMap((state) => state.baselinesOf(name));
      const refusal = this.#otherDatabaseRefusal(name, request, protocol, baselines[0]);
      if (refusal !== undefined) return Promise.resolve(refusal);
      for (const baseline of baselines) baseline.note(request);
      const isUnknown =
        protocol === 'http' && !this.#watched.has(name) && dependencies.some((each) => each.name === name);
      if (isUnknown && /^(PUT|DELETE) /.test(request.shape))
        this.#noteGap(name, 'mqlab cannot read this server, on which the service replaces or deletes resources');
      return this.tasks.check(name, request, protocol);
    };
  }

  /**
   * Chooses the ids and the first offset. Call it before the first message, and after a reset.
   * @param listed The effects that the user's command lists.
   * @param hasStub The service has one of mqlab's stubs to write to.
   */
  async chooseNumbers(listed: readonly string[], hasStub: boolean): Promise<void> {
    const { census } = this;
    const { reset, effects, firstOffset, brokerDefinition, ownsStores } = this.#settings;
    this.#hasCensus = true;
    let stored = 0;
    for (const [state, before] of this.#before) {
      const snapshot = reset === undefined ? before : await state.snapshot().catch(() => before);
      await state.survey(snapshot, census);
      for (const offset of storedOffsetsIn(snapshot))
        if (offset < STORED_OFFSET_MAX) stored = Math.max(stored, Math.floor(offset));
    }
    for (const text of listed) census.add(text);
    // A service writes somewhere. If mqlab sees no such place, the service may have a hard-coded one.
    if (this.#before.size === 0 && effects === undefined && !hasStub && !ownsStores) census.isComplete = false;
    this.#conversation.messages.avoid(listed, census);
    if (!brokerDefinition.capabilities.includes('partitions')) return;
    const { shift } = this.#conversation;
    if (firstOffset !== undefined) shift.first = Math.max(firstOffset, stored > 0 ? stored + 1 : 0);
    else if (!census.isEmpty) shift.first = census.freeOffset(this.#machine.random, stored);
  }

  /** Counts the changes. Call it when the service has stopped. */
  async close(): Promise<void> {
    await this.tasks.close();
    await Promise.all(this.#opening.values());
    for (const name of this.#hasCensus && !this.census.isEmpty ? this.#unused : [])
      this.#noteGap(name, 'no request passed through its proxy');
    for (const guard of this.#conversation.guards.all.values()) await guard.close();
    for (const state of this.#before.keys()) {
      try {
        if (state.copied.length > 0) await this.#count(state, await state.snapshot(this.#mayHaveData([])));
      } catch (error) {
        for (const name of state.copied) this.#noteGap(name, `its last read failed. ${sentenceOf(error)}`);
      }
      await state.close();
    }
  }

  /** The start that finds the topic takes no census. */
  get #hadData(): boolean {
    return this.#hasCensus ? !this.census.isEmpty : this.#mayHaveData([]);
  }

  /** @param baseline Undefined if mqlab could not read the store. */
  #otherDatabaseRefusal(
    dependency: string,
    request: Request,
    protocol: ProtocolName,
    baseline: Baseline | undefined,
  ): string | undefined {
    const reachOf = SERVERS.find((each) => each.protocol.name === protocol)?.reachOf;
    if (baseline === undefined && reachOf === undefined) return undefined;
    const scope = baseline?.scopeOf(request) ?? {
      reach: reachOf!(request, this.#conversation.messages),
      existing: undefined,
    };
    return otherDatabaseRefusal({ dependency, request, ...scope }, this.#settings);
  }

  /** @param tables Those that a request names. One that names none may reach any. */
  #mayHaveData(tables: readonly string[]): boolean {
    const all = [...this.#before.values()].flatMap(({ collections }) => collections);
    const hasRows = ({ entries, unlisted, originals, problem, isView }: Collection): boolean =>
      Boolean(entries.length || unlisted || originals || problem || isView);
    const named = tables.map((table) => all.filter(({ name }) => unqualified(name) === unqualified(table)));
    if (named.length > 0 && named.every(({ length }) => length > 0)) return named.flat().some(hasRows);
    // The start that finds the topic takes no census.
    return !this.census.isEmpty || all.some(hasRows);
  }

  async #count(state: State, after: Snapshot): Promise<void> {
    await state.countChanges(after, [...this.#before.keys()]);
    for (const { dependency, database } of this.census.isComplete ? [] : state.writesElsewhere) {
      const reason = 'mqlab learned of that database only after a write. Name it in a --dependency';
      this.#noteGap(`The database ${database} on ${dependency}`, reason);
    }
  }

  #onProtocol(name: string, protocol: ProtocolName): Promise<void> | undefined {
    this.#unused.delete(name);
    const isDecoded = SERVERS.some((each) => each.protocol.name === protocol);
    if (!isDecoded && this.#conversation.guards.all.has(name))
      this.#noteGap(name, 'mqlab could not decode some of its requests, as with TLS, HTTP/2 or a body over 8 MiB');
    const target = this.#unidentified.get(name);
    if (target === undefined) return this.#opening.get(name);
    this.#unidentified.delete(name);
    // A mail changes no existing data.
    if (protocol === smtp.name) return undefined;
    if (!isDecoded) return void this.#noteGap(name, 'mqlab cannot read its protocol');
    const opening = this.#openReader({ ...target, product: protocol }).then(() => void this.#opening.delete(name));
    return this.#opening.set(name, opening).get(name);
  }

  /** Returns whether the dependency is a store that mqlab can read. */
  async #openReader(target: StoreTarget): Promise<boolean> {
    const { name } = target;
    const { messages, wire, probes, guards } = this.#conversation;
    try {
      const state = await State.open([{ ...target, probes, isOnlyWatched: true }], this.#settings.cwd, messages, wire);
      this.#gaps.delete(name);
      if (state.withoutLogin.length > 0)
        this.#noteGap(name, `mqlab has no login for it. Add --reader ${name}=http://USER:PASSWORD@HOST:PORT`);
      if (state.reads(name)) await this.#watch(target, state);
      if (state.withoutLogin.length === 0) return state.reads(name);
    } catch (error) {
      this.#noteGap(name, `its first read failed. ${sentenceOf(error)}`);
    }
    // It fails for a server that is not up yet. The service's first request leads here again.
    const guard =
      guards.all.get(name) ??
      (await openBlindGuard({ ...target, probes }, this.#contextFor(name)).catch(() => undefined));
    if (guard !== undefined) guards.all.set(name, guard);
    return false;
  }

  async #watch({ name }: StoreTarget, state: State): Promise<void> {
    this.#before.set(state, state.first);
    this.#watched.add(name);
    if (state.serverOf(name)?.readsOnlyWrites) this.#unused.add(name);
    await state
      .openBaseline(name, this.changes)
      .catch((error: unknown) => this.#noteGap(name, `its first read failed. ${sentenceOf(error)}`));
    if (state.baselinesOf(name).some(({ isPartial }) => isPartial)) this.census.isComplete = false;
    const guard = await state
      .openGuard(name, this.#contextFor(name))
      .catch((error: unknown) => void this.#noteGap(name, `its first read failed. ${sentenceOf(error)}`));
    if (guard === undefined) return;
    await this.#conversation.guards.all.get(name)?.close();
    this.#conversation.guards.all.set(name, guard);
  }

  #contextFor(name: string): GuardContext {
    const conversation = this.#conversation;
    const { messages, shift } = conversation;
    const entities = new Entities();
    return {
      census: this.census,
      changes: this.changes,
      hasId: (text) => messages.find(text).length > 0,
      hasNewOffset: (text) =>
        this.#settings.firstOffset === undefined &&
        shift.first > 0 &&
        numbersIn(text).some((each) => each >= shift.first && each < shift.first + OFFSETS_PER_CHECK),
      hasEntity: (text) => entities.add(conversation.batch).occurIn(text),
      onGap: (reason) => this.#noteGap(name, reason),
    };
  }

  #noteGap(name: string, reason: string): void {
    this.census.isComplete = false;
    if (!this.#gaps.has(name)) this.#gaps.set(name, reason);
  }
}

function sentenceOf(error: unknown): string {
  return (error as Error).message.replace(/\.$/, '');
}
