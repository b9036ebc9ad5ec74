/** Watches the stores, topics and HTTP calls before their effects are known, and tells when nothing changes any more. */

import { shellQuoted } from '@mqlab/bench/cleanup/shell-word.ts';
import { isChangelog, isInternal, titleOf } from '../broker-terms.ts';
import { quietMsOf, type Search } from '../faults/profile.ts';
import { CheckSetupError } from '../result.ts';
import type { EffectSource } from '../rig/effect-source.ts';
import { isIgnored } from '../rig/expectations.ts';
import type { Message } from '../rig/messages.ts';
import type { Rig } from '../rig/rig.ts';
import { changedBetween, type Snapshot } from '../stores/state.ts';
import { HANDLER_SILENCE_MS, PROCESS_SILENCE_MS, READ_INTERVAL_MS_MIN, STEP_MS, TIMER_MS } from '../timing.ts';
import { bypassesOf } from './bypasses.ts';
import { awaitRecords } from './main-path.ts';
import { isCaughtUp } from './settle.ts';

const UNPROMPTED_CHANGES_MAX = 2;
const EXITS_MAX = 4;
const EMPTY: Snapshot = { collections: [] };

/** Reads the stores before the service starts. @throws CheckSetupError if one is unreadable, or changes by itself. */
export async function observeIdleStores({ rig }: Search): Promise<Snapshot> {
  if (rig.stores === undefined) return EMPTY;
  const first = await snapshotOf(rig);
  if (first.collections.length === 0) return first;
  let changed = first.collections.map(({ name }) => name);
  let latest = first;
  // One change can be a key that expires.
  for (let round = 0; round < 2 && (round === 0 || changed.length > 0); round++) {
    await rig.wait(STEP_MS * (1 + 2 * round));
    const earlier = latest;
    latest = await snapshotOf(rig);
    changed = changedBetween(earlier, latest).filter((name) => !isIgnored(name, rig.settings));
  }
  if (changed.length > 0) throw otherWriter(changed, 'before the service had started');
  return latest;
}

function otherWriter(collections: readonly string[], when: string): CheckSetupError {
  return new CheckSetupError(
    `Another program is writing to the database: ${collections.slice(0, 5).join(', ')} changed ${when}. Stop that ` +
      `program, or use a separate database. If the service does not write there, add --ignore ${shellQuoted(collections[0]!)}.`,
  );
}

/** @throws CheckSetupError if a store is unreadable. */
export async function snapshotOf({ stores }: Rig, isThorough = false): Promise<Snapshot> {
  return (stores?.refresh(isThorough) ?? Promise.resolve(EMPTY)).catch((error: Error) => {
    throw new CheckSetupError(`Cannot read the effects: ${error.message}`);
  });
}

function outputTopicsOf(rig: Rig): string[] {
  const { ledger, traits } = rig.conversation;
  return [...traits.producedTopics].filter(
    (topic) => !ledger.inputs.has(topic) && !rig.deadLetters.has(topic) && !isInternal(topic),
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

function isHandled(message: Message, { conversation }: Rig): boolean {
  return conversation.isCommitted(message) || message.writes.length > 0 || message.outputAtMs !== null;
}

/** How long nothing may change. `laterMs` is undefined for the first batch. */
function stillMsOf(hasChanged: boolean, isPrompt: boolean, laterMs: number | undefined): number {
  if (laterMs === undefined) return isPrompt ? PROCESS_SILENCE_MS : TIMER_MS;
  return hasChanged ? laterMs : Math.max(laterMs, PROCESS_SILENCE_MS);
}

export class Stillness {
  /** The tables that the service changes while it has no message, such as a heartbeat. */
  readonly noisy = new Set<string>();
  /** The service keeps exiting, or keeps failing at its first records. */
  isBroken = false;
  /** The latest wait ended because the service made no progress. */
  hasGivenUp = false;
  readonly #search: Search;
  readonly #unprompted = new Map<string, number>();
  #longestGapMs = 0;
  #sizes = '';

  constructor(search: Search) {
    this.#search = search;
  }

  get laterStillMs(): number {
    return Math.min(TIMER_MS, STEP_MS + 1.5 * this.#longestGapMs + (this.#hasBackgroundWork ? PROCESS_SILENCE_MS : 0));
  }

  get #hasBackgroundWork(): boolean {
    const { rig, feed } = this.#search;
    const isDeferred = feed.sent.some(({ declaredAtMs, seenAtMs }) => declaredAtMs !== null && seenAtMs > declaredAtMs);
    return rig.conversation.traits.polledDependencies.size > 0 || (isDeferred && feed.source.isLog);
  }

  async wait(laterStillMs?: number): Promise<Snapshot> {
    const { rig, feed, profile } = this.#search;
    const { conversation, settings } = rig;
    const starts = rig.starts;
    await awaitRecords(this.#search);
    let snapshot = rig.stores?.latest ?? EMPTY;
    let changedAtMs = rig.now();
    let readAtMs = changedAtMs;
    for (let hasChanged = false; ; await rig.wait(2 * READ_INTERVAL_MS_MIN)) {
      await rig.supervise();
      // A large store takes seconds to read, and a change may be as old as the start of the previous read.
      const [earlier, earlierAtMs] = [snapshot, readAtMs];
      readAtMs = rig.now();
      this.#watchTables();
      snapshot = await snapshotOf(rig);
      await rig.readDeadLetters();
      const sources = [...rig.sources, ...candidatesOf(rig)];
      const effects = await Promise.all(sources.map((each) => each.read().catch(() => [])));
      const changed = changedBetween(earlier, snapshot).filter((name) => this.#isPrompted(name, earlierAtMs));
      const now = rig.now();
      const latest = effects.flatMap(({ length }) => length || []).join();
      if (changed.length > 0 || latest !== this.#sizes) {
        this.#longestGapMs = Math.max(this.#longestGapMs, readAtMs - Math.max(changedAtMs, conversation.deliveryAtMs));
        hasChanged = true;
        changedAtMs = now;
      }
      this.#sizes = latest;
      const isPrompt =
        feed.source.isLog &&
        hasChanged &&
        conversation.isAllCommitted &&
        !this.#hasBackgroundWork &&
        settings.services.length === 1;
      const stillMs = stillMsOf(hasChanged, isPrompt, laterStillMs);
      const idleMs = readAtMs - Math.max(changedAtMs, conversation.activeAtMs);
      const isOver = now - changedAtMs > Math.max(settings.stuckTimeoutMs, TIMER_MS) + rig.startMs;
      this.isBroken = rig.starts - starts > EXITS_MAX || (isOver && this.#failsAtFirstRecords);
      this.hasGivenUp = this.isBroken || isOver;
      const isStill = !feed.isBusy && rig.isUp && isCaughtUp(rig) && idleMs > Math.max(stillMs, quietMsOf(profile));
      if (this.isBroken || isOver || (isStill && !this.#hasWorkLeft(laterStillMs === undefined))) return snapshot;
    }
  }

  /** Further batches would only wait behind those. */
  get #failsAtFirstRecords(): boolean {
    const { rig, feed } = this.#search;
    const isFailing = feed.source.isLog && rig.conversation.errorLines.length > 0 && !isCaughtUp(rig);
    return isFailing && this.#sizes === '' && !feed.sent.some((each) => isHandled(each, rig));
  }

  /**
   * A cold or busy service can be silent for long after a fetch. Its work would then count for the next batch.
   * After the first batch, a service that shows neither its work nor a commit is not waited for.
   */
  #hasWorkLeft(isFirst: boolean): boolean {
    const { rig, feed } = this.#search;
    const handled = [...rig.conversation.batch].map((each) => isHandled(each, rig));
    return feed.source.isLog && handled.includes(false) && (isFirst || handled.includes(true));
  }

  /** The output of a Streams aggregation is state: only the latest value of a key counts. */
  #watchTables(): void {
    const { rig } = this.#search;
    if (rig.stores === undefined || ![...rig.conversation.traits.producedTopics].some(isChangelog)) return;
    const sources = outputTopicsOf(rig).map((topic) => rig.topicSource(topic));
    rig.stores.tables.push(...sources.filter((source) => !rig.stores!.tables.includes(source)));
  }

  /** Whether a change can be the work for a message. @throws CheckSetupError if it is another program's. */
  #isPrompted(name: string, sinceMs: number): boolean {
    const { rig } = this.#search;
    const { activeAtMs, writeAtMs, traits } = rig.conversation;
    if (this.noisy.has(name) || isIgnored(name, rig.settings)) return false;
    // Without ids in its requests, the handler's work cannot be told from other changes.
    if (sinceMs - activeAtMs < HANDLER_SILENCE_MS || !rig.isUp) return true;
    // The setup command writes to the database directly, not through a proxy.
    if (typeof rig.settings.setup === 'string' && !this.#search.feed.isIdle) return true;
    const count = (this.#unprompted.get(name) ?? 0) + 1;
    this.#unprompted.set(name, count);
    const isVisible = traits.readableDependencies.size > 0 && rig.settings.sqlite.length === 0;
    if (count <= (isVisible ? UNPROMPTED_CHANGES_MAX : 5 * UNPROMPTED_CHANGES_MAX + 3 * this.#search.feed.sent.length))
      return true;
    if (sinceMs - writeAtMs > HANDLER_SILENCE_MS && isVisible && bypassesOf(this.#search).length === 0)
      throw otherWriter([name], 'while the service sent no write');
    this.noisy.add(name);
    return false;
  }
}
