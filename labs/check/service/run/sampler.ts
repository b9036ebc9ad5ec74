/** Records what some messages do to the stores, topics and HTTP routes, before their effects are known. */

import { isChangelog } from '../broker-terms.ts';
import { FULL_SIZE, type Search } from '../faults/profile.ts';
import type { Look } from '../judge/deadlines.ts';
import { afterLook, EMPTY_LEDGER, idsWith } from '../judge/ledger.ts';
import type { Message } from '../rig/messages.ts';
import type { Snapshot } from '../stores/collection.ts';
import type { Batch } from '../stores/effect.ts';
import { BUSY_READ_INTERVAL_MS, READ_INTERVAL_MS_MIN, STEP_MS, TIMER_MS } from '../timing.ts';
import { listAnonymous, type OutputBatch } from './outputs.ts';
import { stepsOf } from './relearn.ts';
import { guardedSnapshots, snapshotOf } from './snapshots.ts';
import { candidatesOf, isHandled, outputTopicsOf, Traffic } from './traffic.ts';
import { EXITS_MAX } from './wait.ts';

/** `workMs` is the time until the last change, and is undefined if nothing changed. */
export type Sample = Omit<Batch, 'subjects'> & OutputBatch & { readonly workMs: number | undefined };

interface Sampling {
  /** Nothing is known about the pace of the service. */
  readonly isFirst?: boolean;
  /** The service may wait for a full batch, so it gets no longer than a usual timer to begin. */
  readonly isAlone?: boolean;
  /** Ends the wait early. */
  isCutShort?(): boolean;
}

export class Sampler {
  /** The service keeps exiting, or keeps failing at its first records. */
  isBroken = false;
  /** The latest wait ended because the service made no progress. */
  hasGivenUp = false;
  /** When the latest complete read began. */
  lookedAtMs = 0;
  /** If the service continues its work on finished messages: the steps that each message must reach. */
  lateSteps: readonly string[] = [];
  readonly #search: Search;
  readonly #traffic: Traffic;
  readonly #snapshot: () => Promise<Snapshot>;
  /** When the wait for each message ended. */
  readonly #finishedAtMs = new Map<Message, number>();
  /** Each sample begins where the previous one ended, so that no change is in none. */
  #previous: Pick<Sample, 'after' | 'anonymous'>;
  readonly #changedLater = new Set<string>();
  #gapMs = 0;
  /** The number of steps and places that a single message has reached. */
  #footprint = Infinity;
  /** A wait has ended at its bound although the messages were handled, and later ones would too. */
  #isRestless = false;

  constructor(search: Search, origin: Snapshot) {
    this.#search = search;
    this.#snapshot = guardedSnapshots(search);
    this.#previous = { after: origin, anonymous: new Map() };
    this.#traffic = new Traffic(search, search.rig.stores?.latest ?? origin);
  }

  /** The names of what the messages have changed. In the first sample, only an id tells that from a migration. */
  get changed(): string[] {
    return [...this.#traffic.withIds, ...this.#changedLater];
  }

  /** Waits until the work for the messages is over. Background traffic does not count as work. */
  async take(subjects: readonly Message[], sampling: Sampling = {}): Promise<Sample> {
    const { rig, profile } = this.#search;
    const workMs = await this.#wait(subjects, sampling);
    profile.ledger = EMPTY_LEDGER;
    // Only some messages have the other steps, or the service loses messages. The effects will show which.
    const missed = subjects.flatMap((each) => this.#missingStepsOf(each));
    this.lateSteps = this.lateSteps.filter((step) => !missed.includes(step));
    for (const message of subjects) this.#finishedAtMs.set(message, rig.now());
    const { after: before, anonymous: anonymousBefore } = this.#previous;
    const after = sampling.isFirst ? await snapshotOf(rig, true) : (rig.stores?.latest ?? before);
    this.#previous = { after, anonymous: await listAnonymous(rig) };
    return { ...this.#previous, before, anonymousBefore, subjects, workMs };
  }

  async #wait(
    subjects: readonly Message[],
    { isFirst = false, isAlone, isCutShort }: Sampling,
  ): Promise<Sample['workMs']> {
    const [{ rig, feed, profile }, traffic] = [this.#search, this.#traffic];
    const { conversation, settings, starts } = rig;
    const [{ reached }, beganMs] = [traffic, rig.now()];
    traffic.messages = Math.max(subjects.length, FULL_SIZE / 2);
    traffic.changedAtMs.clear();
    const patienceMs = Math.max(settings.stuckTimeoutMs, TIMER_MS) + rig.startMs;
    for (let [progress, progressAtMs, effectAtMs] = [0, beganMs, beganMs]; ;) {
      await rig.supervise();
      const atMs = rig.now();
      if (await this.#look())
        this.#gapMs = Math.max(this.#gapMs, atMs - Math.max(effectAtMs, conversation.deliveryAtMs));
      effectAtMs = Math.max(beganMs, ...traffic.changedAtMs.values());
      const handled = feed.sent.filter((each) => isHandled(each, rig)).length;
      if (traffic.reached + handled !== progress) [progress, progressAtMs] = [traffic.reached + handled, rig.now()];
      // A cold or busy service can be silent for long after a fetch. Its work would then count for the next batch.
      // After the first batch, a service that shows neither its work nor a commit is not waited for.
      // Outside a group there is no commit to wait for, so a change without an id is all that shows the work.
      const hasChanged = traffic.changedAtMs.size > 0;
      const isUnseen = conversation.traits.members.size === 0 && hasChanged && handled === 0;
      const open = subjects.filter(
        (each) => feed.source.isLog && !isUnseen && !isHandled(each, rig) && (isFirst || handled > 0),
      );
      const stageOf = (each: Message) => (open.includes(each) ? 'uncommitted' : 'committed');
      const footprint = isAlone && hasChanged ? traffic.reached - reached + stepsOf(subjects[0]!, rig).length : 0;
      if (isFirst) this.#footprint = footprint || Infinity;
      const isUsual = !isFirst && footprint >= this.#footprint;
      const hasBegun = hasChanged || subjects.some(({ seenAtMs }) => seenAtMs > conversation.deliveryAtMs);
      const busyMs = this.#isRestless && open.length === 0 ? TIMER_MS : 2 * patienceMs + TIMER_MS;
      profile.ledger = afterLook({
        ...{ atMs, effectAtMs, progressAtMs, activeAtMs: conversation.activeAtMs },
        messages: subjects.map((each) => ({ id: each.id, stage: stageOf(each), effects: this.#missingStepsOf(each) })),
        isCaughtUp: !feed.isBusy && rig.isUp && rig.isCaughtUp,
        actor: isUsual ? 'handler' : this.#actorOf(isFirst, hasChanged),
        gapMs: isUsual || isFirst ? 0 : this.#gapMs,
        limits: { stuckMs: isAlone && !hasBegun ? TIMER_MS : patienceMs, lateMs: settings.lateTimeoutMs, busyMs },
      });
      const isStalled = idsWith('stuck', profile.ledger).length > 0 && (hasChanged || !isAlone);
      const isBusy = open.length === 0 && rig.isCaughtUp && rig.now() - conversation.activeAtMs < TIMER_MS;
      // Further batches would only wait behind the records at which it fails.
      const isFailing = feed.source.isLog && conversation.errorLines.length > 0 && !rig.isCaughtUp && progress === 0;
      this.#isRestless ||= isStalled && isBusy;
      this.isBroken = rig.starts - starts > EXITS_MAX || (isStalled && isFailing);
      this.hasGivenUp = this.isBroken || (isStalled && !isBusy);
      if (this.isBroken || isCutShort?.() || profile.ledger.deadline === undefined)
        return hasChanged ? effectAtMs - beganMs : undefined;
      await this.#pause(rig.now() - atMs);
    }
  }

  #missingStepsOf(message: Message): string[] {
    return this.lateSteps.filter((step) => !message.deadLetter && !stepsOf(message, this.#search.rig).includes(step));
  }

  #actorOf(isFirst: boolean, hasChanged: boolean): Look['actor'] {
    const { rig, feed } = this.#search;
    const { background, isAllCommitted } = rig.conversation;
    // Each earlier message was sent on, and one of the latest has not been. A relay may do that on its timer.
    const unsent = feed.sent.findIndex(({ outputAtMs, deadLetter }) => outputAtMs === null && deadLetter === undefined);
    if (this.#finishedAtMs.size > 0 && unsent >= this.#finishedAtMs.size) return 'timer';
    const hasResumed = feed.sent.some(({ declaredAtMs, seenAtMs }) => declaredAtMs !== null && seenAtMs > declaredAtMs);
    const isDirect = hasChanged && !background.hasPolls && !(hasResumed && feed.source.isLog);
    if (!isFirst) return isDirect ? 'handler' : 'process';
    return isDirect && feed.source.isLog && isAllCommitted && rig.settings.services.length === 1 ? 'process' : 'timer';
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
    const snapshot = await this.#snapshot();
    await rig.readDeadLetters();
    const names = await this.#traffic.look(snapshot, atMs, [...rig.sources, ...candidatesOf(rig)]);
    if (this.#finishedAtMs.size > 0) for (const name of names) this.#changedLater.add(name);
    this.lookedAtMs = atMs;
    return names.length > 0;
  }
}
