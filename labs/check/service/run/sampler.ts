/** Records what some messages do to the stores, topics and HTTP routes, before their effects are known. */

import { isChangelog } from '../broker-terms.ts';
import { FULL_SIZE, quietMsOf, type Search } from '../faults/profile.ts';
import { afterLook, EMPTY_LEDGER } from '../judge/ledger.ts';
import type { Message } from '../rig/messages.ts';
import type { Batch } from '../stores/learn.ts';
import type { Snapshot } from '../stores/state.ts';
import { BUSY_READ_INTERVAL_MS, PROCESS_SILENCE_MS, READ_INTERVAL_MS_MIN, STEP_MS, TIMER_MS } from '../timing.ts';
import { listAnonymous, type OutputBatch } from './outputs.ts';
import { stepsOf } from './relearn.ts';
import { guardedSnapshots, snapshotOf } from './snapshots.ts';
import { candidatesOf, isHandled, outputTopicsOf, Traffic } from './traffic.ts';
import { EXITS_MAX } from './wait.ts';

/** `workMs` is the time until the last change, and is absent if nothing changed. */
export type Sample = Omit<Batch, 'subjects'> & OutputBatch & { readonly workMs?: number };

interface Sampling {
  /** Nothing is known about the pace of the service. */
  readonly isFirst?: boolean;
  /** The service may wait for a full batch, so it gets no longer than a usual timer to begin. */
  readonly isAlone?: boolean;
}

export class Sampler {
  /** The service keeps exiting, or keeps failing at its first records. */
  isBroken = false;
  /** The latest wait ended because the service made no progress. */
  hasGivenUp = false;
  /** If the service continues its work on finished messages: the steps that each message must reach. */
  lateSteps: readonly string[] = [];
  readonly #search: Search;
  readonly #traffic: Traffic;
  readonly #snapshot: () => Promise<Snapshot>;
  /** When the wait for each message ended. */
  readonly #finishedAtMs = new Map<Message, number>();
  #latest: Snapshot;
  /** Each sample begins where the previous one ended, so that no change is in none. */
  #previous: Pick<Sample, 'after' | 'anonymous'>;
  #longestGapMs = 0;
  /** The number of steps and places that a single message has reached. */
  #footprint = Infinity;
  /** A wait has ended at its bound although the messages were handled, and later ones would too. */
  #isRestless = false;

  constructor(search: Search, origin: Snapshot) {
    [this.#search, this.#latest, this.#snapshot] = [search, origin, guardedSnapshots(search)];
    this.#previous = { after: origin, anonymous: new Map() };
    this.#traffic = new Traffic(search, search.rig.stores?.latest ?? origin);
  }

  /** Waits until the work for the messages is over. Background traffic does not count as work. */
  async take(subjects: readonly Message[], { isFirst = false, isAlone = false }: Sampling = {}): Promise<Sample> {
    const [{ rig, feed, profile }, traffic] = [this.#search, this.#traffic];
    const { conversation, settings } = rig;
    const [{ starts }, { reached }, beganMs] = [rig, traffic, rig.now()];
    traffic.messages = Math.max(subjects.length, FULL_SIZE / 2);
    traffic.changedAtMs.clear();
    const patienceMs = Math.max(settings.stuckTimeoutMs, TIMER_MS) + rig.startMs;
    const changedAtMs = (): number => Math.max(beganMs, ...traffic.changedAtMs.values());
    const footprint = (): number => traffic.reached - reached + stepsOf(subjects[0]!, rig).length;
    for (let [progress, progressAtMs] = [0, beganMs]; ; ) {
      await rig.supervise();
      const [earlierAtMs, atMs] = [changedAtMs(), rig.now()];
      if (await this.#look())
        this.#longestGapMs = Math.max(this.#longestGapMs, atMs - Math.max(earlierAtMs, conversation.deliveryAtMs));
      const handled = feed.sent.filter((each) => isHandled(each, rig)).length;
      if (traffic.reached + handled !== progress) [progress, progressAtMs] = [traffic.reached + handled, rig.now()];
      // A cold or busy service can be silent for long after a fetch. Its work would then count for the next batch.
      // After the first batch, a service that shows neither its work nor a commit is not waited for.
      const isOpen = (each: Message): boolean => feed.source.isLog && !isHandled(each, rig) && (isFirst || handled > 0);
      const messages = subjects.map((each) => ({
        ...{ id: each.id, stage: isOpen(each) ? ('uncommitted' as const) : ('committed' as const) },
        effects: this.lateSteps.filter((step) => each.deadLetter === undefined && !stepsOf(each, rig).includes(step)),
      }));
      const lateMs = messages.some(({ effects }) => effects.length > 0) ? settings.lateTimeoutMs : 0;
      const [hasChanged, hasWorkLeft] = [traffic.changedAtMs.size > 0, subjects.some(isOpen)];
      const isUsual = isAlone && hasChanged && footprint() >= this.#footprint;
      const silenceMs = Math.max(isUsual ? STEP_MS : this.#silenceMs(isFirst, hasChanged), quietMsOf(profile), lateMs);
      const isIdle = !feed.isBusy && rig.isUp && rig.isCaughtUp;
      // Traffic that repeats an id can last for ever, and yet is no background.
      const endlessAtMs = progressAtMs + (this.#isRestless && !hasWorkLeft ? TIMER_MS : 2 * patienceMs + TIMER_MS);
      const stalledAtMs =
        lateMs + Math.min(endlessAtMs, changedAtMs() + (isAlone && !hasChanged ? TIMER_MS : patienceMs));
      const silentAtMs = isIdle ? Math.max(changedAtMs(), conversation.activeAtMs) + silenceMs : Infinity;
      const { deadline, entries } = (profile.ledger = afterLook({ atMs, messages, silentAtMs, stalledAtMs }));
      const isStalled = deadline === undefined && entries.size > 0 && (hasChanged || !isAlone);
      const isBusy = !hasWorkLeft && rig.isCaughtUp && rig.now() - conversation.activeAtMs < TIMER_MS;
      // Further batches would only wait behind the records at which it fails.
      const isFailing = feed.source.isLog && conversation.errorLines.length > 0 && !rig.isCaughtUp && progress === 0;
      this.#isRestless ||= isStalled && isBusy;
      this.isBroken = rig.starts - starts > EXITS_MAX || (isStalled && isFailing);
      this.hasGivenUp = this.isBroken || (isStalled && !isBusy);
      if (this.isBroken || deadline === undefined) break;
      await this.#pause(rig.now() - atMs);
    }
    // Only some messages have the other steps, or the service loses messages. The effects will show which.
    this.lateSteps = this.lateSteps.filter((step) =>
      subjects.every((each) => each.deadLetter || stepsOf(each, rig).includes(step)),
    );
    for (const message of subjects) this.#finishedAtMs.set(message, rig.now());
    if (isAlone && isFirst) this.#footprint = footprint() || Infinity;
    if (isFirst) this.#latest = await snapshotOf(rig, true);
    profile.ledger = EMPTY_LEDGER;
    const work = traffic.changedAtMs.size > 0 && { workMs: changedAtMs() - beganMs };
    const { after: before, anonymous: anonymousBefore } = this.#previous;
    this.#previous = { after: this.#latest, anonymous: await listAnonymous(rig) };
    return { ...this.#previous, before, anonymousBefore, subjects, ...work };
  }

  /** How long nothing may change. */
  #silenceMs(isFirst: boolean, hasChanged: boolean): number {
    const { rig, feed } = this.#search;
    const { background, isAllCommitted } = rig.conversation;
    // Each earlier message was sent on, and one of the latest has not been. A relay may do that on its timer.
    const unsent = feed.sent.findIndex(({ outputAtMs, deadLetter }) => outputAtMs === null && deadLetter === undefined);
    if (this.#finishedAtMs.size > 0 && unsent >= this.#finishedAtMs.size) return TIMER_MS;
    const hasResumed = feed.sent.some(({ declaredAtMs, seenAtMs }) => declaredAtMs !== null && seenAtMs > declaredAtMs);
    const isDeferred = background.hasPolls || (hasResumed && feed.source.isLog);
    const isPrompt = feed.source.isLog && hasChanged && isAllCommitted && !isDeferred;
    if (isFirst) return isPrompt && rig.settings.services.length === 1 ? PROCESS_SILENCE_MS : TIMER_MS;
    return Math.min(
      TIMER_MS,
      STEP_MS + 1.5 * this.#longestGapMs + (isDeferred || !hasChanged ? PROCESS_SILENCE_MS : 0),
    );
  }

  /**
   * Any row may be that of an outbox, whose relay shows itself only with its first poll. Waits for that, and returns
   * whether the service has resumed its work on messages that had seemed to be finished.
   */
  async awaitFirstPoll(): Promise<boolean> {
    const { rig, feed } = this.#search;
    if (!feed.source.isLog || this.#isRestless) return false;
    const hasResumed = (): boolean => [...this.#finishedAtMs].some(([{ seenAtMs }, atMs]) => seenAtMs > atMs);
    const hasRows = this.#latest.collections.some(({ entries }) => entries.some(({ ids }) => ids.length > 0));
    const leftMs = Math.max(...rig.running.map(({ readyAtMs }) => readyAtMs ?? 0)) + TIMER_MS - rig.now();
    if (!hasRows || leftMs <= 0 || (await rig.until(hasResumed, leftMs))) return hasResumed();
    // No proxy sees a worker that moves rows within SQLite.
    const { reached } = this.#traffic;
    await this.#look();
    return this.#traffic.reached > reached;
  }

  /** A large store takes long to read. While the service is at work, that would mostly slow it down. */
  async #pause(readMs: number): Promise<void> {
    const { rig } = this.#search;
    await rig.wait(2 * READ_INTERVAL_MS_MIN);
    const isQuiet = (): boolean => rig.now() - rig.conversation.activeAtMs > STEP_MS;
    if (readMs > READ_INTERVAL_MS_MIN) await rig.until(isQuiet, Math.min(2 * readMs, BUSY_READ_INTERVAL_MS));
  }

  /** Returns whether anything has changed. */
  async #look(): Promise<boolean> {
    const { rig } = this.#search;
    const atMs = rig.now();
    // The output of a Streams aggregation is state: only the latest value of a key counts.
    const tables = [...rig.conversation.traits.producedTopics].some(isChangelog) ? outputTopicsOf(rig) : [];
    for (const source of tables.map((topic) => rig.topicSource(topic)))
      if (!rig.stores?.tables.includes(source)) rig.stores?.tables.push(source);
    this.#latest = await this.#snapshot();
    await rig.readDeadLetters();
    return (await this.#traffic.look(this.#latest, atMs, [...rig.sources, ...candidatesOf(rig)])).length > 0;
  }
}
