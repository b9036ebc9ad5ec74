/** Reads the effects into the ledger until it says that a wait is over, and restarts the service whenever it exits. */

import { quietMsOf, type Search } from '../faults/profile.ts';
import type { BatchWait, LateWait, Limits } from '../judge/context.ts';
import { eventsOf, type Read } from '../judge/history.ts';
import { type Entry, ledgerOf } from '../judge/ledger.ts';
import type { Message } from '../rig/messages.ts';
import { hasEffect, isMissing, type Readings, readEffects, unreadable } from '../rig/readings.ts';
import {
  BUSY_READ_INTERVAL_MS,
  READ_INTERVAL_MS_MAX,
  READ_INTERVAL_MS_MIN,
  RETRY_MS,
  readPauseMsOf,
  TIMER_MS,
} from '../timing.ts';
import type { Injection } from './injection.ts';
import { idsOf, record } from './observe.ts';
import { Timers } from './timers.ts';

/** Later traffic can make a service commit past a message, or flush a buffer. */
const FOLLOW_UP_SIZES = [1, 12, 120];
/** A service that exits more often than this without progress is in a crash loop. */
export const EXITS_MAX = 4;

export interface Settled {
  readonly readings: Readings;
  /** The read that ended each wait. `skipped` and `stuck` are what the ledger makes of them. */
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

export interface Patience extends Partial<Limits> {
  readonly isProbe?: boolean;
  /** Earlier runs have shown that the timers of the service do not end its stall. */
  readonly ignoresTimers?: boolean;
}

/** Without an injection, every message needs an effect whatever the guarantee. */
export async function awaitMessages(
  search: Search,
  batch: readonly Message[],
  injection: Injection | null,
  { isProbe = false, ignoresTimers, ...given }: Patience = {},
): Promise<Settled> {
  const { rig, feed, profile } = search;
  const { conversation } = rig;
  const limits = limitsOf(search, { held: injection === null ? 'await' : 'leave', ...given });
  const followUp = followUpsOf(search, batch, injection !== null);
  let timers = injection === null || ignoresTimers || rig.settings.isBrief ? undefined : new Timers(search);
  let readings: Readings = new Map();
  let progress = { mark: '', atMs: rig.now(), starts: rig.starts };
  let [effects, missing] = [
    { mark: '', atMs: 0 },
    { count: Infinity, atMs: 0 },
  ];
  const advance = (mark = progress.mark): unknown => (progress = { mark, atMs: rig.now(), starts: rig.starts });
  const refresh = async (): Promise<null> => {
    readings = await readEffects(rig);
    const judged = limits.ignoresTotals ? new Map(readings) : readings;
    const count = batch.filter((each) => isMissing(each, judged, rig, injection === null)).length;
    missing = { count, atMs: count < missing.count ? rig.now() : missing.atMs };
    // A total that grows beyond what is due is no progress.
    const growth = readings.shortfall?.withHeld ? [...readings.growth!.values()] : [];
    const sizes = [...[...readings.values()].map(({ size }) => size), ...growth].join();
    if (sizes !== effects.mark) effects = { mark: sizes, atMs: rig.now() };
    const mark = `${sizes} ${count} ${batch.filter((each) => conversation.isCommitted(each)).length} ${reachedBy(search)}`;
    if (mark !== progress.mark) advance(mark);
    return null;
  };
  for (let [readAtMs, intervalMs] = [rig.now(), 0]; ; await rig.tick()) {
    if (injection?.isActive) {
      advance();
      [readAtMs, intervalMs] = [rig.now(), 0];
      continue;
    }
    await rig.supervise();
    const [atMs, { activeAtMs }] = [rig.now(), conversation];
    const isQuiet = atMs - activeAtMs > quietMsOf(profile) && rig.isUp && !feed.isBusy;
    const isDue =
      atMs >= readAtMs + Math.max(isQuiet ? intervalMs : BUSY_READ_INTERVAL_MS, readPauseMsOf(batch.length));
    if (!isDue && rig.starts - progress.starts < limits.startsMax) continue;
    // The database may be locked, or the service may not have created its table yet.
    const readError = await refresh().catch((error: Error) => error);
    readAtMs = rig.now();
    intervalMs = Math.min(READ_INTERVAL_MS_MIN + (readAtMs - progress.atMs) / 2, READ_INTERVAL_MS_MAX);
    if (injection?.isActive) continue;
    if (isQuiet && readError === null && missing.count === 0) injection?.onComplete();
    const timer = timers?.observe(progress.atMs);
    const wait: BatchWait = {
      ...{ kind: 'batch', ids: idsOf(batch), isProbe, limits, ...(timer && { timer }) },
      ...{ progressAtMs: progress.atMs, starts: rig.starts - progress.starts, effectAtMs: effects.atMs },
      ...{ deliveryAtMs: conversation.deliveryAtMs, activeAtMs: conversation.activeAtMs },
      ...{ isAllCommitted: conversation.isAllCommitted, isCaughtUp: rig.isCaughtUp },
      fault: injection && { hasFired: injection.hasFired, isPending: injection.isPending },
      isStill: isQuiet && readError === null && conversation.activeAtMs === activeAtMs && rig.isUp,
      hasWorked: feed.sent.some((each) => hasEffect(each, readings, rig)),
      startingAtMs: rig.isUp ? null : rig.latest!.startedAtMs,
    };
    const read = record(search, relevantTo(search, batch), readings, wait, atMs);
    const [{ deadline }, idleMs] = [profile.ledger, readAtMs - progress.atMs];
    if (!deadline) return withReads(search, { readings, readError, completeAtMs: missing.atMs, idleMs }, [read]);
    if (deadline.name === 'timer' && timer!.isRunning && idleMs > timer!.waitMs) {
      await timers!.giveUp();
      timers = undefined;
      advance();
    } else followUp(wait);
  }
}

function limitsOf({ rig, profile }: Search, given: Partial<Limits> & Pick<Limits, 'held'>): Limits {
  const { stuckMs = profile.stuckMs } = given;
  return {
    graceMs: profile.lossGraceMs,
    stuckMs,
    lateMs: stuckMs < profile.stuckMs ? stuckMs : rig.settings.lateTimeoutMs,
    startMs: rig.startMs === 0 ? rig.restartMsMax : stuckMs + 6 * rig.startMs,
    startsMax: EXITS_MAX + rig.settings.services.length,
    workMs: 1.2 * profile.workMs,
    commitMs: profile.commitsPromptly ? RETRY_MS : 0,
    ...(rig.supports('acknowledgements') && profile.commitsPromptly && { awaitsAcknowledgements: true }),
    ignoresTotals: false,
    awaitsOvertaken: !rig.settings.isBrief,
    ...given,
  };
}

/** A wait reads only its own messages, those of its run and of the sums, and those that are still unfinished. */
function relevantTo({ rig: { conversation, totals }, feed, profile }: Search, own: readonly Message[]): Message[] {
  const relevant = new Set([...own, ...conversation.batch, ...(totals.effects.length > 0 ? totals.open : [])]);
  return feed.sent.filter((each) => relevant.has(each) || profile.ledger.entries.get(each.id)?.status === 'pending');
}

/** The number of messages with a successful call since the fault. A long transaction shows no other progress. */
function reachedBy({ rig }: Search): number {
  const requests = eventsOf(rig.conversation.eventsSince(rig.healedAtMs), 'request');
  return new Set(requests.flatMap(({ ids, outcome, isError }) => (outcome === undefined || isError ? [] : ids))).size;
}

/** Returns a function that gives further messages when they are due. */
function followUpsOf({ rig, feed, profile }: Search, batch: readonly Message[], hasFault: boolean) {
  let [count, nextAtMs, hasGiven] = [0, 0, false];
  return ({ isStill, isCaughtUp, activeAtMs, effectAtMs, progressAtMs, limits }: BatchWait): void => {
    const [now, size] = [rig.now(), FOLLOW_UP_SIZES[count]];
    const isWaiting = (entry?: Entry): boolean => entry?.stage === 'uncommitted' && entry.effects.length > 0;
    const lanes = new Set(
      batch.flatMap((each) => (isWaiting(profile.ledger.entries.get(each.id)) ? each.partition : [])),
    );
    // A slow handler must not get more work. The baseline does not know yet how slow it is.
    const isIdle = now - Math.max(activeAtMs, effectAtMs) > (hasFault ? RETRY_MS + profile.workMs / 2 : TIMER_MS);
    if (size !== undefined && lanes.size > 0 && isStill && isCaughtUp && isIdle && now > nextAtMs) {
      const length = feed.source.isLog ? size : 1;
      feed.give([...lanes].flatMap((each) => Array.from({ length }, () => feed.createIn(each))));
      [count, nextAtMs, hasGiven] = [count + 1, now + TIMER_MS, true];
    }
    // Before a pause counts as a stall, new messages show whether the service has stopped, or only put some aside.
    const isDue = now - progressAtMs > limits.stuckMs / 2 && limits.awaitsOvertaken && limits.lateMs > limits.stuckMs;
    if (hasGiven || !isDue || !hasFault || !feed.source.isLog || !rig.isUp) return;
    hasGiven = true;
    feed.give(feed.createRound());
  };
}

/** Leaves the service alone until the messages have their effects, or their deadlines have passed. */
export async function awaitDeadlines(search: Search, wait: LateWait, onWaiting?: () => void): Promise<Readings> {
  const { rig, profile } = search;
  const messages = wait.ids.map((id) => rig.conversation.messages.get(id)!);
  await rig.tick();
  for (let readAtMs = rig.now(); ; await rig.wait(READ_INTERVAL_MS_MAX)) {
    const atMs = rig.now();
    const readings = await readEffects(rig).catch((error) => (atMs - readAtMs > TIMER_MS ? unreadable(error) : null));
    if (readings === null) continue;
    record(search, relevantTo(search, messages), readings, wait, (readAtMs = atMs));
    if (profile.ledger.deadline === undefined) return readings;
    onWaiting?.();
    await rig.supervise();
  }
}

export function withReads({ feed }: Search, rest: Omit<Settled, 'skipped' | 'stuck'>, reads: readonly Read[]): Settled {
  const { entries } = ledgerOf(reads);
  const all = (status: Entry['status']): Message[] => feed.sent.filter(({ id }) => entries.get(id)?.status === status);
  return { ...rest, reads, skipped: all('lost'), stuck: all('stuck') };
}
