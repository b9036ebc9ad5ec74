/**
 * Waits until the service has finished with the messages of a run, and restarts it whenever it exits.
 *
 * The end is read from the service's fetches, commits and effects. A message without an effect is lost only when the
 * service has moved past it and has then been ready and silent about it for a while. Otherwise the service is stuck.
 */
import type { Message } from '../rig/messages.ts';
import type { Injection } from './injection.ts';
import { quietMsOf, type Search, START_MS_MAX } from './profile.ts';
import { isMissing, type Readings, readEffects } from './readings.ts';

const READ_INTERVAL_MS_MIN = 40;
const READ_INTERVAL_MS_MAX = 600;
/** How long a service that commits promptly gets to repeat a commit. */
const COMMIT_RETRY_MS = 700;
/** Later traffic can make a service commit past a message, or flush a buffer. */
const FOLLOW_UP_SIZES = [1, 12, 120];
const FOLLOW_UP_AFTER_MS = 700;
/** Longer than the usual interval of automatic commits. */
const FOLLOW_UP_INTERVAL_MS = 6500;
/** A service that exits this often without progress is in a crash loop. */
const EXITS_MAX = 4;

export interface Settled {
  readonly readings: Readings;
  /** The service has moved past them without an effect. */
  readonly skipped: readonly Message[];
  /** The service makes no progress on them. */
  readonly stuck: readonly Message[];
  /** When the last effect of the batch was first seen. */
  readonly completeAtMs: number;
  /** How long the service had made no progress at the end. */
  readonly idleMs: number;
  readonly readError: Error | null;
}

export class Settling {
  readonly #search: Search;
  readonly #batch: readonly Message[];
  readonly #injection: Injection | null;
  readonly #mustHaveEffects: boolean;
  #readings: Readings = new Map();
  #readError: Error | null = null;
  #missing: readonly Message[];
  #completeAtMs = 0;
  #progressAtMs = performance.now();
  #startsAtProgress: number;
  #progress = '';
  /** The number of messages with an effect in each source, and when it last changed. */
  #sizes = '';
  #effectAtMs = 0;
  #followUps = 0;
  #followUpAtMs = 0;

  /** Without an injection, every message needs an effect whatever the guarantee. */
  constructor(search: Search, batch: readonly Message[], injection: Injection | null) {
    this.#search = search;
    this.#batch = batch;
    this.#missing = batch;
    this.#injection = injection;
    this.#mustHaveEffects = injection === null || search.rig.settings.expect !== 'at-most-once';
    this.#startsAtProgress = search.rig.starts;
  }

  async wait(): Promise<Settled> {
    const { rig, feed, profile } = this.#search;
    let intervalMs = READ_INTERVAL_MS_MIN;
    for (let readAtMs = 0; ; await rig.tick()) {
      if (this.#injection?.isActive) {
        this.#onProgress();
        continue;
      }
      await rig.supervise();
      const isOverdue = this.#isOverdue();
      const isQuiet = performance.now() - rig.conversation.activeAtMs > quietMsOf(profile);
      const isDue = performance.now() - readAtMs > (isQuiet && this.#isReady ? intervalMs : 4 * READ_INTERVAL_MS_MAX);
      if (readAtMs === 0 && !isQuiet && !isOverdue) continue;
      if ((feed.isBusy && !isOverdue) || !(isDue || isOverdue)) continue;
      const activeAtMs = rig.conversation.activeAtMs;
      const hasProgressed = await this.#read();
      readAtMs = performance.now();
      intervalMs = hasProgressed ? READ_INTERVAL_MS_MIN : Math.min(intervalMs * 1.5, READ_INTERVAL_MS_MAX);
      if (this.#injection?.isActive) continue;
      // The reading is final only if nothing happened while it was taken.
      const isStill = isQuiet && this.#readError === null && rig.conversation.activeAtMs === activeAtMs;
      if (isStill && this.#isReady && !this.#injection?.isPending && this.#isFinished()) return this.#result(false);
      if (isOverdue && !hasProgressed) return this.#result(true);
      if (isStill && this.#isReady) this.#followUp();
    }
  }

  /** When an instance last became ready, or null if none is. With two instances, one may have no partition. */
  get #readyAtMs(): number | null {
    const times = this.#search.rig.running.filter(({ isReady }) => isReady).map(({ readyAtMs }) => readyAtMs!);
    return times.length === 0 ? null : Math.max(...times);
  }

  get #isReady(): boolean {
    return this.#readyAtMs !== null;
  }

  /** Whether every message has been fetched or committed. */
  get #isCaughtUp(): boolean {
    const { conversation, running } = this.#search.rig;
    return conversation.log.every(
      ({ length }, partition) =>
        conversation.committed(partition) >= length ||
        running.some(({ positions }) => positions.get(partition)! >= length),
    );
  }

  #onProgress(): void {
    this.#progressAtMs = performance.now();
    this.#startsAtProgress = this.#search.rig.starts;
  }

  #isOverdue(): boolean {
    const { rig, profile } = this.#search;
    if (rig.starts - this.#startsAtProgress > EXITS_MAX) return true;
    const sinceMs = Math.max(this.#progressAtMs, this.#readyAtMs ?? rig.latest!.startedAtMs);
    return performance.now() - sinceMs > (this.#isReady ? profile.stuckMs : START_MS_MAX);
  }

  /** Returns whether the service has made progress. */
  async #read(): Promise<boolean> {
    const { rig } = this.#search;
    try {
      this.#readings = await readEffects(rig);
      this.#readError = null;
    } catch (error) {
      // The database may be locked, or the service may not have created its table yet.
      this.#readError = error as Error;
      return false;
    }
    const missing = this.#batch.filter((message) => isMissing(message, this.#readings, rig));
    if (missing.length < this.#missing.length) this.#completeAtMs = performance.now();
    this.#missing = missing;
    const committed = this.#batch.filter((each) => rig.conversation.isCommitted(each));
    const sizes = [...this.#readings.values()].map(({ size }) => size).join();
    if (sizes !== this.#sizes) [this.#sizes, this.#effectAtMs] = [sizes, performance.now()];
    const progress = `${sizes} ${missing.length} ${committed.length}`;
    if (progress === this.#progress) return false;
    this.#progress = progress;
    this.#onProgress();
    return true;
  }

  #isFinished(): boolean {
    const { rig, profile } = this.#search;
    const { conversation } = rig;
    const now = performance.now();
    if (this.#mustHaveEffects && this.#missing.length > 0) {
      return this.#missing.every((message) => {
        const isInRetryTopic = [...message.forwardedTo].some((topic) => conversation.traits.fetchedTopics.has(topic));
        const graceMs = isInRetryTopic ? 0.9 * profile.stuckMs : profile.lossGraceMs;
        return this.#isPassed(message) && now - Math.max(message.seenAtMs, this.#readyAtMs!) > graceMs;
      });
    }
    if (conversation.isAllCommitted) return true;
    // Waiting for an automatic commit would take most of the time. A later run finds what this one misses.
    const hasHadTime = now - conversation.deliveryAtMs > 1.2 * profile.workMs;
    return (
      this.#isCaughtUp && hasHadTime && (!profile.commitsPromptly || now - conversation.activeAtMs > COMMIT_RETRY_MS)
    );
  }

  /** Without commits, a later message that took effect shows that the service has moved on. */
  #isPassed(message: Message): boolean {
    const { rig, feed } = this.#search;
    if (
      rig.conversation.commitAtMs !== null ||
      (message.places.length > 0 && rig.conversation.traits.apis.has('OffsetCommit'))
    ) {
      return rig.conversation.isCommitted(message);
    }
    if (message.places.length > 0 && performance.now() - this.#readyAtMs! < FOLLOW_UP_INTERVAL_MS) return false;
    return feed.sent
      .slice(feed.sent.lastIndexOf(message) + 1)
      .some(
        (later) =>
          later.partition === message.partition && later.isAcknowledged && !isMissing(later, this.#readings, rig),
      );
  }

  #followUp(): void {
    const { rig, feed, profile } = this.#search;
    const size = FOLLOW_UP_SIZES[this.#followUps];
    const waiting = this.#mustHaveEffects ? this.#missing.filter((message) => !this.#isPassed(message)) : [];
    const now = performance.now();
    // A slow handler must not get more work. The baseline does not know yet how slow it is.
    const idleMsMin = this.#injection === null ? FOLLOW_UP_INTERVAL_MS : FOLLOW_UP_AFTER_MS + profile.workMs / 2;
    const isTime =
      now - Math.max(rig.conversation.activeAtMs, this.#effectAtMs) > idleMsMin && now > this.#followUpAtMs;
    if (size === undefined || waiting.length === 0 || !isTime || !this.#isCaughtUp) return;
    const partitions = [...new Set(waiting.map(({ partition }) => partition))];
    const length = rig.settings.send === undefined ? size : 1;
    feed.give(partitions.flatMap((each) => Array.from({ length }, () => rig.conversation.messages.next(each))));
    this.#followUps++;
    this.#followUpAtMs = now + FOLLOW_UP_INTERVAL_MS;
  }

  #result(isOverdue: boolean): Settled {
    const { conversation } = this.#search.rig;
    const missing = this.#mustHaveEffects ? this.#missing : [];
    const skipped = missing.filter((message) => this.#isPassed(message));
    const unfinished = missing.length > 0 ? missing : this.#batch.filter((each) => !conversation.isCommitted(each));
    const stuck = isOverdue ? unfinished.filter((message) => !skipped.includes(message)) : [];
    return {
      readings: this.#readings,
      skipped,
      stuck,
      completeAtMs: this.#completeAtMs,
      idleMs: performance.now() - this.#progressAtMs,
      readError: this.#readError,
    };
  }
}
