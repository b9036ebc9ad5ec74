/**
 * Waits until the service has finished with the messages of a run, and restarts it whenever it exits.
 *
 * It only observes. `../judge/waiting.ts` says from each read whether the wait is over.
 */

import { quietMsOf, type Search, START_MS_MAX } from '../faults/profile.ts';
import type { BatchWait, Limits } from '../judge/context.ts';
import { eventsOf, type MessageState, type Read } from '../judge/history.ts';
import { unfinishedOf } from '../judge/progress.ts';
import { outcomeOfWait } from '../judge/waiting.ts';
import type { Message } from '../rig/messages.ts';
import { hasEffect, isMissing, type Readings, readEffects } from '../rig/readings.ts';
import type { Rig } from '../rig/rig.ts';
import { BUSY_READ_INTERVAL_MS, READ_INTERVAL_MS_MAX, READ_INTERVAL_MS_MIN, RETRY_MS, TIMER_MS } from '../timing.ts';
import type { Injection } from './injection.ts';
import { idsOf, readOf } from './observe.ts';
import { Timers } from './timers.ts';

/** Later traffic can make a service commit past a message, or flush a buffer. */
const FOLLOW_UP_SIZES = [1, 12, 120];
/** A service that exits more often than this without progress is in a crash loop. */
const EXITS_MAX = 4;

export interface Settled {
  readonly readings: Readings;
  /** The read that ended each wait. `skipped` and `stuck` are what the judge makes of them. */
  readonly reads?: readonly Read[];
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
  readonly isProbe?: boolean;
  readonly stuckMs?: number;
  readonly exitsMax?: number;
  /** Earlier runs have shown that the timers of the service do not end its stall. */
  readonly ignoresTimers?: boolean;
}

export class Settling {
  readonly #search: Search;
  readonly #batch: readonly Message[];
  readonly #injection: Injection | null;
  readonly #patience: Patience;
  #readings: Readings = new Map();
  #readError: Error | null = null;
  #missing: number;
  #completeAtMs = 0;
  #progressAtMs: number;
  #startsAtProgress: number;
  #progress = '';
  /** The number of effects in each source, and when it last changed. */
  #sizes = '';
  #effectAtMs = 0;
  /** A position in the history. */
  #faultEndsAtMs = 0;
  /** Undefined if they are not waited for. */
  #timers: Timers | undefined;
  #hasOffered = false;
  #followUps = 0;
  #followUpAtMs = 0;

  /** Without an injection, every message needs an effect whatever the guarantee. */
  constructor(search: Search, batch: readonly Message[], injection: Injection | null, patience: Patience = {}) {
    this.#search = search;
    this.#batch = batch;
    this.#progressAtMs = search.rig.now();
    this.#missing = batch.length;
    this.#injection = injection;
    this.#patience = { awaitsHeld: injection === null, ...patience };
    this.#startsAtProgress = search.rig.starts;
    if (injection !== null && !patience.ignoresTimers && !search.rig.settings.isBrief)
      this.#timers = new Timers(search);
  }

  async wait(): Promise<Settled> {
    const { rig, feed, profile } = this.#search;
    let intervalMs = READ_INTERVAL_MS_MIN;
    let busyReadAtMs = rig.now() + BUSY_READ_INTERVAL_MS;
    for (let readAtMs = 0; ; await rig.tick()) {
      if (this.#injection?.isActive) {
        this.#faultEndsAtMs = rig.now();
        this.#onProgress();
        busyReadAtMs = rig.now() + BUSY_READ_INTERVAL_MS;
        continue;
      }
      await rig.supervise();
      const beganMs = rig.now();
      const { activeAtMs } = rig.conversation;
      const isQuiet = beganMs - activeAtMs > quietMsOf(profile) && rig.isUp && !feed.isBusy;
      const isDue = isQuiet ? beganMs > readAtMs + intervalMs : beganMs > busyReadAtMs;
      if (!isDue && rig.starts - this.#startsAtProgress < this.#limits.startsMax) continue;
      const hasProgressed = await this.#read();
      readAtMs = rig.now();
      busyReadAtMs = readAtMs + BUSY_READ_INTERVAL_MS;
      intervalMs = hasProgressed ? READ_INTERVAL_MS_MIN : Math.min(intervalMs * 1.5, READ_INTERVAL_MS_MAX);
      if (this.#injection?.isActive) continue;
      if (isQuiet && this.#readError === null && this.#missing === 0) this.#injection?.onComplete();
      const isStill = isQuiet && this.#readError === null && rig.conversation.activeAtMs === activeAtMs && rig.isUp;
      const read = this.#observe(beganMs, isStill);
      const { isOver, open, isOutwaited } = outcomeOfWait(read);
      if (isOver) {
        const times = { completeAtMs: this.#completeAtMs, idleMs: readAtMs - this.#progressAtMs };
        return withReads(this.#search, { readings: this.#readings, readError: this.#readError, ...times }, [read]);
      }
      if (isOutwaited) {
        await this.#timers!.giveUp();
        this.#timers = undefined;
        this.#onProgress();
      }
      if (isStill) this.#followUp(open);
      this.#offerMore();
    }
  }

  get #limits(): Limits {
    const { rig, profile } = this.#search;
    const { stuckMs = profile.stuckMs, exitsMax = EXITS_MAX, awaitsHeld, ignoresTotals = false } = this.#patience;
    return {
      graceMs: profile.lossGraceMs,
      stuckMs,
      lateMs: stuckMs < profile.stuckMs ? stuckMs : rig.settings.lateTimeoutMs,
      startMs: rig.startMs === 0 ? START_MS_MAX : stuckMs + 6 * rig.startMs,
      startsMax: exitsMax + rig.settings.services.length,
      workMs: 1.2 * profile.workMs,
      commitMs: profile.commitsPromptly ? RETRY_MS : 0,
      held: !profile.waitsForHeld ? 'ignore' : awaitsHeld ? 'await' : 'leave',
      ...(rig.supports('acknowledgements') && profile.commitsPromptly && { awaitsAcknowledgements: true }),
      ignoresTotals,
      awaitsOvertaken: !rig.settings.isBrief,
    };
  }

  #observe(atMs: number, isStill: boolean): Read {
    const { rig, feed } = this.#search;
    const { isAllCommitted, deliveryAtMs, activeAtMs, batch } = rig.conversation;
    const timer = this.#timers?.observe(this.#progressAtMs);
    const wait: BatchWait = {
      kind: 'batch',
      ids: idsOf(this.#batch),
      isProbe: this.#patience.isProbe ?? false,
      fault: this.#injection && { hasFired: this.#injection.hasFired, isPending: this.#injection.isPending },
      ...{ isStill, isAllCommitted, deliveryAtMs, activeAtMs },
      isCaughtUp: isCaughtUp(rig),
      hasWorked: feed.sent.some((each) => hasEffect(each, this.#readings, rig)),
      startingAtMs: rig.isUp ? null : rig.latest!.startedAtMs,
      progressAtMs: this.#progressAtMs,
      starts: rig.starts - this.#startsAtProgress,
      effectAtMs: this.#effectAtMs,
      ...(timer && { timer }),
      limits: this.#limits,
    };
    const relevant = new Set([...this.#batch, ...batch, ...(rig.totals.effects.length > 0 ? rig.totals.open : [])]);
    const messages = feed.sent.filter((each) => relevant.has(each));
    return readOf(rig, messages, this.#readings, wait, atMs);
  }

  #onProgress(): void {
    this.#progressAtMs = this.#search.rig.now();
    this.#startsAtProgress = this.#search.rig.starts;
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
    if (missing.length < this.#missing || this.#completeAtMs === 0) this.#completeAtMs = rig.now();
    this.#missing = missing.length;
    const committed = this.#batch.filter((each) => rig.conversation.isCommitted(each));
    // A total that grows beyond what is due is no progress.
    const growth = this.#readings.shortfall?.withHeld ? [...this.#readings.growth!.values()] : [];
    const sizes = [...[...this.#readings.values()].map(({ size }) => size), ...growth].join();
    if (sizes !== this.#sizes) [this.#sizes, this.#effectAtMs] = [sizes, rig.now()];
    const progress = `${sizes} ${missing.length} ${committed.length} ${this.#reached()}`;
    if (progress === this.#progress) return false;
    this.#progress = progress;
    this.#onProgress();
    return true;
  }

  /** The number of messages with a successful call since the fault. A long transaction shows no other progress. */
  #reached(): number {
    const requests = eventsOf(this.#search.rig.conversation.eventsSince(this.#faultEndsAtMs), 'request');
    return new Set(requests.flatMap(({ ids, outcome, isError }) => (outcome === undefined || isError ? [] : ids))).size;
  }

  /** Before a pause counts as a stall, new messages show whether the service has stopped, or only put some aside. */
  #offerMore(): void {
    const { rig, feed } = this.#search;
    const { stuckMs, lateMs, awaitsOvertaken } = this.#limits;
    const isDue =
      rig.now() - this.#progressAtMs > stuckMs / 2 && awaitsOvertaken && lateMs > stuckMs && this.#followUps === 0;
    if (this.#hasOffered || !isDue || this.#injection === null || !feed.source.isLog || !rig.isUp) return;
    this.#hasOffered = true;
    feed.give(feed.createRound());
  }

  #followUp(waiting: readonly MessageState[]): void {
    const { rig, feed, profile } = this.#search;
    const size = FOLLOW_UP_SIZES[this.#followUps];
    const now = rig.now();
    // A slow handler must not get more work. The baseline does not know yet how slow it is.
    const idleMsMin = this.#injection === null ? TIMER_MS : RETRY_MS + profile.workMs / 2;
    const isTime =
      now - Math.max(rig.conversation.activeAtMs, this.#effectAtMs) > idleMsMin && now > this.#followUpAtMs;
    if (size === undefined || waiting.length === 0 || !isTime || !isCaughtUp(rig)) return;
    const partitions = [...new Set(waiting.map(({ lane }) => lane))];
    const length = feed.source.isLog ? size : 1;
    feed.give(partitions.flatMap((each) => Array.from({ length }, () => feed.createIn(each))));
    this.#followUps++;
    this.#followUpAtMs = now + TIMER_MS;
  }
}

export function withReads(
  { feed }: Search,
  settled: Omit<Settled, 'skipped' | 'stuck'>,
  reads: readonly Read[],
): Settled {
  const { passed, stuck } = unfinishedOf(reads);
  const skipped = feed.sent.filter(({ id }) => passed.has(id));
  return { ...settled, reads, skipped, stuck: feed.sent.filter(({ id }) => stuck.has(id)) };
}

/** Whether every message has been fetched or committed. */
export function isCaughtUp({ conversation, running }: Rig): boolean {
  return conversation.consumption.isCaughtUp(running);
}
