/**
 * Waits until the service has finished with the messages of a run, and restarts it whenever it exits.
 *
 * The end is read from the service's fetches, commits and effects. A message without an effect is skipped only when
 * the service has moved past it and has then been ready and silent about it for a while. If an outbox or a retry topic
 * may still have it, the run ends without it. Otherwise the service is stuck.
 */

import { quietMsOf, type Search, START_MS_MAX } from '../faults/profile.ts';
import { hasLease } from '../judge/holding.ts';
import type { Message } from '../rig/messages.ts';
import { hasEffect, isHeld, isMissing, lacksEffect, type Readings, readEffects } from '../rig/readings.ts';
import type { Rig } from '../rig/rig.ts';
import { HELD_GRACE_MS_MAX, READ_INTERVAL_MS_MAX, READ_INTERVAL_MS_MIN, RETRY_MS, TIMER_MS } from '../timing.ts';
import type { Injection } from './injection.ts';

/** Later traffic can make a service commit past a message, or flush a buffer. */
const FOLLOW_UP_SIZES = [1, 12, 120];
/** A service that exits more often than this without progress is in a crash loop. */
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

export interface Patience {
  /** Waits up to `--late-timeout` for a message that is held, and does not leave it to the end of the check. */
  readonly awaitsHeld?: boolean;
  /** The totals already lack an earlier message, so they say nothing about this batch. */
  readonly ignoresTotals?: boolean;
  readonly stuckMs?: number;
  readonly exitsMax?: number;
}

export class Settling {
  readonly #search: Search;
  readonly #batch: readonly Message[];
  readonly #injection: Injection | null;
  readonly #patience: Patience;
  #readings: Readings = new Map();
  #readError: Error | null = null;
  #missing: readonly Message[];
  #completeAtMs = 0;
  #progressAtMs: number;
  #startsAtProgress: number;
  #progress = '';
  /** The number of effects in each source, and when it last changed. */
  #sizes = '';
  #effectAtMs = 0;
  #followUps = 0;
  #followUpAtMs = 0;

  /** Without an injection, every message needs an effect whatever the guarantee. */
  constructor(search: Search, batch: readonly Message[], injection: Injection | null, patience: Patience = {}) {
    this.#search = search;
    this.#batch = batch;
    this.#progressAtMs = search.rig.now();
    this.#missing = batch;
    this.#injection = injection;
    this.#patience = { awaitsHeld: injection === null, ...patience };
    this.#startsAtProgress = search.rig.starts;
  }

  async wait(): Promise<Settled> {
    const { rig, feed, profile } = this.#search;
    let intervalMs = READ_INTERVAL_MS_MIN;
    let firstReadAtMs = this.#search.rig.now() + 4 * READ_INTERVAL_MS_MAX;
    for (let readAtMs = 0; ; await rig.tick()) {
      if (this.#injection?.isActive) {
        this.#onProgress();
        firstReadAtMs = this.#search.rig.now() + 4 * READ_INTERVAL_MS_MAX;
        continue;
      }
      await rig.supervise();
      const isOverdue = this.#isOverdue();
      const isQuiet = this.#search.rig.now() - rig.conversation.activeAtMs > quietMsOf(profile);
      const isDue = this.#search.rig.now() - readAtMs > (isQuiet && rig.isUp ? intervalMs : 4 * READ_INTERVAL_MS_MAX);
      if (!isQuiet && !isOverdue && this.#search.rig.now() < firstReadAtMs) continue;
      if ((feed.isBusy && isQuiet && !isOverdue) || !(isDue || isOverdue)) continue;
      const [activeAtMs, wasBusy] = [rig.conversation.activeAtMs, feed.isBusy];
      const hasProgressed = await this.#read();
      readAtMs = this.#search.rig.now();
      intervalMs = hasProgressed ? READ_INTERVAL_MS_MIN : Math.min(intervalMs * 1.5, READ_INTERVAL_MS_MAX);
      if (this.#injection?.isActive) continue;
      if (isQuiet && !wasBusy && this.#readError === null && this.#missing.length === 0) this.#injection?.onComplete();
      // The reading is final only if nothing happened while it was taken.
      const isStill =
        isQuiet && !wasBusy && this.#readError === null && rig.conversation.activeAtMs === activeAtMs && rig.isUp;
      if (isStill && !this.#injection?.isPending && this.#isFinished()) return this.#result(false);
      if (isOverdue && !hasProgressed) return this.#result(true);
      if (isStill) this.#followUp();
    }
  }

  /** When an instance last became ready. With two instances, one may have no partition. */
  get #readyAtMs(): number {
    return Math.max(0, ...this.#search.rig.running.map(({ readyAtMs }) => readyAtMs ?? 0));
  }

  #onProgress(): void {
    this.#progressAtMs = this.#search.rig.now();
    this.#startsAtProgress = this.#search.rig.starts;
  }

  #isHeld(message: Message): boolean {
    const { rig, profile } = this.#search;
    return profile.waitsForHeld && isHeld(message, this.#readings, rig) && isReleased(message, rig);
  }

  #isOverdue(): boolean {
    const { rig, profile } = this.#search;
    const { stuckMs = profile.stuckMs, exitsMax = EXITS_MAX } = this.#patience;
    const now = this.#search.rig.now();
    if (rig.starts - this.#startsAtProgress >= exitsMax + rig.settings.services.length) return true;
    if (!rig.isUp) {
      const startMsMax = rig.startMs === 0 ? START_MS_MAX : stuckMs + 6 * rig.startMs;
      return now - Math.max(this.#progressAtMs, rig.latest!.startedAtMs) > startMsMax;
    }
    const idleMs = now - Math.max(this.#progressAtMs, this.#readyAtMs);
    return idleMs > stuckMs && (idleMs > rig.settings.lateTimeoutMs || stuckMs < profile.stuckMs || !this.#mayBeLate());
  }

  /** Whether a timer of the service can explain why it makes no progress. */
  #mayBeLate(): boolean {
    const { rig, feed } = this.#search;
    if (this.#missing.some(({ writes }) => hasLease(writes))) return true;
    if (!this.#patience.awaitsHeld) return false;
    // Before the baseline, nothing is known about the relay of a producer that has worked once.
    const hasWorked = feed.sent.some((each) => hasEffect(each, this.#readings, rig));
    return (
      (this.#injection === null && !feed.source.isLog && hasWorked) || this.#missing.some((each) => this.#isHeld(each))
    );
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
    const judged = this.#patience.ignoresTotals ? new Map(this.#readings) : this.#readings;
    const missing = this.#batch.filter((each) => isMissing(each, judged, rig, this.#injection === null));
    if (missing.length < this.#missing.length || this.#completeAtMs === 0) this.#completeAtMs = this.#search.rig.now();
    this.#missing = missing;
    const committed = this.#batch.filter((each) => rig.conversation.isCommitted(each));
    // A total that grows beyond what is due is no progress.
    const growth = this.#readings.shortfall?.withHeld ? [...this.#readings.growth!.values()] : [];
    const sizes = [...[...this.#readings.values()].map(({ size }) => size), ...growth].join();
    if (sizes !== this.#sizes) [this.#sizes, this.#effectAtMs] = [sizes, this.#search.rig.now()];
    const progress = `${sizes} ${missing.length} ${committed.length}`;
    if (progress === this.#progress) return false;
    this.#progress = progress;
    this.#onProgress();
    return true;
  }

  #isFinished(): boolean {
    const { rig, profile } = this.#search;
    const { conversation } = rig;
    const now = this.#search.rig.now();
    if (this.#missing.length > 0) {
      // The point may be in the work that is still to come.
      const mayLeaveHeld =
        !this.#patience.awaitsHeld && (this.#injection!.hasFired || now - this.#progressAtMs > profile.lossGraceMs);
      return this.#missing.every((message) => {
        const silentMs = now - Math.max(message.seenAtMs, this.#readyAtMs, this.#effectAtMs);
        if (this.#isHeld(message)) return mayLeaveHeld && silentMs > Math.min(profile.lossGraceMs, HELD_GRACE_MS_MAX);
        return this.#isPassed(message) && silentMs > profile.lossGraceMs;
      });
    }
    if (conversation.isAllCommitted) return true;
    // Waiting for an automatic commit would take most of the time. A later run finds what this one misses.
    const hasHadTime = now - conversation.deliveryAtMs > 1.2 * profile.workMs;
    return isCaughtUp(rig) && hasHadTime && (!profile.commitsPromptly || now - conversation.activeAtMs > RETRY_MS);
  }

  /** Without commits, a later message that took effect shows that the service has moved on. */
  #isPassed(message: Message): boolean {
    const { rig, feed, profile } = this.#search;
    const { offsets, commitAtMs, traits } = rig.conversation;
    // The later steps of a sequence have not been written yet.
    if (feed.source.isLog && !message.isAcknowledged) return false;
    if (offsets.duePlaces(message).length > 0) {
      if (commitAtMs !== null || traits.apis.has('OffsetCommit')) return rig.conversation.isCommitted(message);
      if (this.#search.rig.now() - this.#readyAtMs < TIMER_MS) return false;
    }
    if (!profile.waitsForHeld && isHeld(message, this.#readings, rig)) return true;
    // A producer has no reason to send a record again that Kafka has acknowledged.
    const isProducer = !feed.source.isLog && traits.fetchedTopics.size === 0;
    if (isProducer && message.isAcknowledged && message.places.length > 0) return true;
    return feed.sent
      .slice(feed.sent.lastIndexOf(message) + 1)
      .some(
        (later) =>
          later.partition === message.partition && later.isAcknowledged && !lacksEffect(later, this.#readings, rig),
      );
  }

  #followUp(): void {
    const { rig, feed, profile } = this.#search;
    const size = FOLLOW_UP_SIZES[this.#followUps];
    const waiting = this.#missing.filter((message) => !this.#isHeld(message) && !this.#isPassed(message));
    const now = this.#search.rig.now();
    // A slow handler must not get more work. The baseline does not know yet how slow it is.
    const idleMsMin = this.#injection === null ? TIMER_MS : RETRY_MS + profile.workMs / 2;
    const isTime =
      now - Math.max(rig.conversation.activeAtMs, this.#effectAtMs) > idleMsMin && now > this.#followUpAtMs;
    if (size === undefined || waiting.length === 0 || !isTime || !isCaughtUp(rig)) return;
    const partitions = [...new Set(waiting.map(({ partition }) => partition))];
    const length = feed.source.isLog ? size : 1;
    feed.give(partitions.flatMap((each) => Array.from({ length }, () => feed.createIn(each))));
    this.#followUps++;
    this.#followUpAtMs = now + TIMER_MS;
  }

  #result(isOverdue: boolean): Settled {
    const { conversation } = this.#search.rig;
    const isLeft = (message: Message): boolean => this.#isHeld(message) && !this.#patience.awaitsHeld;
    const missing = this.#missing.filter((message) => !isLeft(message));
    const skipped = missing.filter((message) => this.#isPassed(message) && !(isOverdue && this.#isHeld(message)));
    const uncommitted = this.#batch.filter((each) => !each.isPoison && !conversation.isCommitted(each));
    const unfinished = this.#missing.length > 0 ? missing : uncommitted;
    return {
      readings: this.#readings,
      skipped,
      stuck: isOverdue ? unfinished.filter((message) => !skipped.includes(message)) : [],
      completeAtMs: this.#completeAtMs,
      idleMs: this.#search.rig.now() - this.#progressAtMs,
      readError: this.#readError,
    };
  }
}

/** A message that is uncommitted in its topic is still the consumer's to process, whatever it has written. */
function isReleased(message: Message, { conversation }: Rig): boolean {
  return (
    conversation.offsets.duePlaces(message).length === 0 ||
    conversation.isCommitted(message) ||
    message.forwardedTo.size > 0
  );
}

/** Whether every message has been fetched or committed. */
export function isCaughtUp({ conversation: { offsets }, running }: Rig): boolean {
  return offsets.ends.every(
    ({ topic, partition, offset }) =>
      offsets.committed(topic, partition) >= offset ||
      running.some(({ positions }) => positions.get(`${topic}-${partition}`)! >= offset),
  );
}
