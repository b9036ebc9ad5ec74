/** Watches the stores, topics and HTTP calls before their effects are known, and tells when the work is over. */

import { shellQuoted } from '@mqlab/bench/cleanup/shell-word.ts';
import { isChangelog } from '../broker-terms.ts';
import { quietMsOf, type Search } from '../faults/profile.ts';
import { CheckSetupError } from '../result.ts';
import { isIgnored } from '../rig/expectations.ts';
import type { Message } from '../rig/messages.ts';
import type { Rig } from '../rig/rig.ts';
import { changedBetween, type Snapshot } from '../stores/state.ts';
import {
  BUSY_READ_INTERVAL_MS,
  FIRST_POLL_MS,
  HANDLER_SILENCE_MS,
  PROCESS_SILENCE_MS,
  READ_INTERVAL_MS_MIN,
  SHORT_HOLD_MS,
  STEP_MS,
  TIMER_MS,
} from '../timing.ts';
import { bypassesOf } from './bypasses.ts';
import { awaitRecords } from './main-path.ts';
import { isCaughtUp } from './settle.ts';
import { candidatesOf, isHandled, outputTopicsOf, Traffic } from './traffic.ts';

const UNEXPLAINED_CHANGES_MAX = 2;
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

/** How long nothing may change. `laterMs` is undefined for the first batch. */
function stillMsOf(hasChanged: boolean, isPrompt: boolean, laterMs: number | undefined): number {
  if (laterMs === undefined) return isPrompt ? PROCESS_SILENCE_MS : TIMER_MS;
  return hasChanged ? laterMs : Math.max(laterMs, PROCESS_SILENCE_MS);
}

export class Stillness {
  /** The service keeps exiting, or keeps failing at its first records. */
  isBroken = false;
  /** The latest wait ended because the service made no progress. */
  hasGivenUp = false;
  readonly #search: Search;
  readonly #traffic: Traffic;
  readonly #unexplained = new Map<string, number>();
  /** When the wait for each message ended. */
  readonly #finishedAtMs = new Map<Message, number>();
  #longestGapMs = 0;
  /** A wait has ended at its bound although the messages were handled, and later ones would too. */
  #isRestless = false;
  #readAtMs = 0;

  constructor(search: Search) {
    const { rig } = search;
    this.#search = search;
    this.#traffic = new Traffic(search, rig.stores?.latest ?? EMPTY);
  }

  get laterStillMs(): number {
    return Math.min(TIMER_MS, STEP_MS + 1.5 * this.#longestGapMs + (this.#hasDeferredWork ? PROCESS_SILENCE_MS : 0));
  }

  get #hasDeferredWork(): boolean {
    const { rig, feed } = this.#search;
    const isDeferred = feed.sent.some(({ declaredAtMs, seenAtMs }) => declaredAtMs !== null && seenAtMs > declaredAtMs);
    return rig.conversation.background.hasPolls || (isDeferred && feed.source.isLog);
  }

  /** Each earlier message was sent on, and one of the latest has not been. A relay may do that on its timer. */
  get #lacksOutput(): boolean {
    const { sent } = this.#search.feed;
    const first = sent.findIndex(({ outputAtMs, deadLetter }) => outputAtMs === null && deadLetter === undefined);
    return this.#finishedAtMs.size > 0 && first >= this.#finishedAtMs.size;
  }

  /** Waits until the work for the latest messages is over. Background traffic does not count as work. */
  async wait(laterStillMs?: number): Promise<Snapshot> {
    const { rig, feed, profile } = this.#search;
    const { conversation, settings } = rig;
    const traffic = this.#traffic;
    const starts = rig.starts;
    await awaitRecords(this.#search);
    traffic.messages = feed.sent.length - this.#finishedAtMs.size || feed.sent.length;
    traffic.changedAtMs.clear();
    const beganMs = rig.now();
    const patienceMs = Math.max(settings.stuckTimeoutMs, TIMER_MS) + rig.startMs;
    const changedAtMs = (): number => Math.max(beganMs, ...traffic.changedAtMs.values());
    let [progress, progressAtMs] = [0, beganMs];
    for (; ; await this.#pause()) {
      await rig.supervise();
      const [earlierAtMs, readAtMs] = [changedAtMs(), rig.now()];
      const { snapshot, changed } = await this.#look();
      const now = rig.now();
      if (changed.length > 0)
        this.#longestGapMs = Math.max(this.#longestGapMs, readAtMs - Math.max(earlierAtMs, conversation.deliveryAtMs));
      const latest = traffic.reached + feed.sent.filter((each) => isHandled(each, rig)).length;
      if (latest !== progress) [progress, progressAtMs] = [latest, now];
      const hasChanged = traffic.changedAtMs.size > 0;
      const isPrompt =
        feed.source.isLog &&
        hasChanged &&
        conversation.isAllCommitted &&
        !this.#hasDeferredWork &&
        settings.services.length === 1;
      const stillMs = this.#lacksOutput ? TIMER_MS : stillMsOf(hasChanged, isPrompt, laterStillMs);
      const idleMs = readAtMs - Math.max(changedAtMs(), conversation.activeAtMs);
      const isStill = !feed.isBusy && rig.isUp && isCaughtUp(rig) && idleMs > Math.max(stillMs, quietMsOf(profile));
      const hasWorkLeft = this.#hasWorkLeft(laterStillMs === undefined);
      // Traffic that repeats an id can last for ever, and yet is no background.
      const isEndless = now - progressAtMs > (this.#isRestless && !hasWorkLeft ? TIMER_MS : 2 * patienceMs + TIMER_MS);
      const isOver = isEndless || now - changedAtMs() > patienceMs;
      const isBusy = !hasWorkLeft && isCaughtUp(rig) && now - conversation.activeAtMs < TIMER_MS;
      this.#isRestless ||= isOver && isBusy;
      this.isBroken = rig.starts - starts > EXITS_MAX || (isOver && this.#failsAtFirstRecords);
      this.hasGivenUp = this.isBroken || (isOver && !isBusy);
      if (!(this.isBroken || isOver || (isStill && !hasWorkLeft))) continue;
      for (const message of feed.sent) if (!this.#finishedAtMs.has(message)) this.#finishedAtMs.set(message, now);
      return snapshot;
    }
  }

  /**
   * Any row may be that of an outbox, whose relay shows itself only with its first poll. Waits for that, and returns
   * whether the service has resumed its work on messages that had seemed to be finished.
   */
  async awaitFirstPoll(): Promise<boolean> {
    const { rig, feed } = this.#search;
    if (!feed.source.isLog || this.#isRestless) return false;
    const hasResumed = (): boolean => [...this.#finishedAtMs].some(([{ seenAtMs }, atMs]) => seenAtMs > atMs);
    const hasRows = rig.stores?.latest.collections.some(({ entries }) => entries.some(({ ids }) => ids.length > 0));
    const leftMs = Math.max(...rig.running.map(({ readyAtMs }) => readyAtMs ?? 0)) + FIRST_POLL_MS - rig.now();
    if (!hasRows || leftMs <= 0) return hasResumed();
    if (await rig.until(hasResumed, leftMs)) return true;
    // No proxy sees a worker that moves rows within SQLite.
    const { reached } = this.#traffic;
    await this.#look();
    return this.#traffic.reached > reached;
  }

  /** A large store takes long to read. While the service is at work, that would mostly slow it down. */
  async #pause(): Promise<void> {
    const { rig } = this.#search;
    const readMs = rig.now() - this.#readAtMs;
    await rig.wait(2 * READ_INTERVAL_MS_MIN);
    const isQuiet = (): boolean => rig.now() - rig.conversation.activeAtMs > SHORT_HOLD_MS;
    if (readMs > READ_INTERVAL_MS_MIN) await rig.until(isQuiet, Math.min(2 * readMs, BUSY_READ_INTERVAL_MS));
  }

  async #look(): Promise<{ readonly snapshot: Snapshot; readonly changed: readonly string[] }> {
    const { rig } = this.#search;
    const [earlier, atMs] = [rig.stores?.latest ?? EMPTY, rig.now()];
    this.#watchTables();
    const snapshot = await snapshotOf(rig);
    await rig.readDeadLetters();
    for (const name of changedBetween(earlier, snapshot)) this.#requireOwn(name, this.#readAtMs);
    this.#readAtMs = atMs;
    return { snapshot, changed: await this.#traffic.look(snapshot, atMs, [...rig.sources, ...candidatesOf(rig)]) };
  }

  /** Further batches would only wait behind those. */
  get #failsAtFirstRecords(): boolean {
    const { rig, feed } = this.#search;
    const isFailing = feed.source.isLog && rig.conversation.errorLines.length > 0 && !isCaughtUp(rig);
    return isFailing && this.#traffic.reached === 0 && !feed.sent.some((each) => isHandled(each, rig));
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

  /**
   * @param sinceMs The earliest time at which the table may have changed.
   * @throws CheckSetupError if it keeps changing while the service sends no write.
   */
  #requireOwn(name: string, sinceMs: number): void {
    const { rig, feed } = this.#search;
    const { activeAtMs, writeAtMs, traits } = rig.conversation;
    const isVisible = traits.readableDependencies.size > 0 && rig.settings.sqlite.length === 0;
    if (!isVisible || !rig.isUp || isIgnored(name, rig.settings)) return;
    if (sinceMs - Math.max(activeAtMs, writeAtMs) <= HANDLER_SILENCE_MS) return;
    // The setup command writes to the database directly, not through a proxy.
    if (typeof rig.settings.setup === 'string' && !feed.isIdle) return;
    const count = (this.#unexplained.get(name) ?? 0) + 1;
    this.#unexplained.set(name, count);
    if (count > UNEXPLAINED_CHANGES_MAX && bypassesOf(this.#search).length === 0)
      throw otherWriter([name], 'while the service sent no write');
  }
}
