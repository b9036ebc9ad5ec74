/**
 * How many messages a fault gives.
 *
 * Invariant: a size follows from the client's limits, or is a constant. A measured time only decides whether a check
 * can afford it, with a margin for a busy machine. `limits.ts` says what a smaller size has left uncrossed.
 */
import {
  backlogMsMaxOf,
  DEEP_BACKLOG_MS_MAX,
  DEFAULT_OUTAGE_MS,
  LARGE_MESSAGE_MS_MAX,
  POLL_INTERVAL_MS_MAX,
  REACTION_MS,
  SCALED_BACKLOG_MS,
} from '../timing.ts';
import { FULL_SIZE, handlerMsOf, messageMsOf, type Search } from './profile.ts';

/** The default of `max.poll.records`, which no request shows. */
const POLL_RECORDS = 500;
export const FULL = 600;
/** These overflow the queues inside clients and services, which often hold 100 or 1,000 messages. */
export const SHALLOW = 120;
export const DEEP = 1200;
const DEEPEST = 2500;
/** For a handler that is very fast. */
export const LARGE = 5000;
export const BACKLOG_MAX = 150_000;
export const SMALLEST = 12;
/** The first partition gets most of a backlog, so that it alone exceeds the client's limits. */
export const FIRST_SHARE = 0.87;
/** A fault goes this far beyond a limit. */
export const MARGIN = 1.2;
const SLOWDOWN_MAX = 4;

/** How many times longer a backlog may take because other programs use the cores. A short `--outage` rules that out. */
function slowdownOf({ rig: { settings, machine } }: Search): number {
  if (settings.isBrief || settings.outageMs < DEFAULT_OUTAGE_MS) return 1;
  // The check itself keeps about one process per core busy.
  return Math.min(SLOWDOWN_MAX, Math.max(1, machine.load() - 1));
}

/** More than one poll, and more than the prefetch limit. */
function requiredBacklogOf({ rig }: Search): number {
  const beyondPrefetch = Math.ceil(MARGIN * rig.conversation.traits.prefetch);
  // A higher limit stands for none.
  return beyondPrefetch > LARGE ? FULL : Math.max(FULL, beyondPrefetch);
}

/** More than the prefetch limit. Without one, more than a service usually has in flight. */
export function sizeBeyondWindowOf({ rig }: Search): number {
  const { prefetch } = rig.conversation.traits;
  return prefetch === 0 || prefetch > LARGE ? DEEP : Math.ceil(MARGIN * prefetch);
}

/**
 * @param messageMs The time of a batch divided by its size, which includes any wait for a timer.
 * @param busyMs The same without that wait.
 */
export function backlogSizeOf(search: Search, messageMs: number, busyMs = Infinity): number {
  const { settings } = search.rig;
  if (settings.backlog !== undefined) return settings.backlog;
  const idleMs = messageMs / slowdownOf(search);
  const affordable = backlogMsMaxOf(settings) / idleMs;
  if (busyMs <= LARGE_MESSAGE_MS_MAX && LARGE <= affordable) return LARGE;
  const beyondFetch = sizesBeyondFetchOf(search).filter((each) => each * idleMs <= DEEP_BACKLOG_MS_MAX);
  if (FULL <= affordable)
    return Math.max(FULL, ...beyondFetch, Math.min(requiredBacklogOf(search), Math.floor(affordable)));
  const ms = Math.max(SCALED_BACKLOG_MS, 1.6 * intervalToOutlast(search, messageMs));
  // A service that keeps the order of each key needs several keys for each request in flight.
  const smallest = SMALLEST * (settings.minConcurrency ?? 1);
  return Math.min(FULL, Math.max(smallest, Math.round(ms / messageMs)));
}

/** Small messages cannot reach a limit in bytes. The proxy then fills the responses instead: see `hasFullFetches`. */
function sizesBeyondFetchOf({ rig, feed }: Search): number[] {
  const bytes = Math.max(1, Buffer.byteLength(feed.sent.at(-1)?.value ?? ''));
  return [...rig.conversation.traits.fetchBytes]
    .map((limit) => Math.ceil((MARGIN * limit) / FIRST_SHARE / bytes))
    .filter((size) => size > FULL && size <= DEEPEST);
}

/** The time that the group allows for one poll, or 0 if that is too long or a full poll fits in it. */
function intervalToOutlast({ rig }: Search, messageMs: number): number {
  const { pollIntervalMs } = rig.conversation.traits;
  return pollIntervalMs <= POLL_INTERVAL_MS_MAX && POLL_RECORDS * messageMs > pollIntervalMs ? pollIntervalMs : 0;
}

/** The messages that the service drains in `ms`. One that can afford a full backlog gets a fixed number at least. */
export function sizeWithin({ rig, profile }: Search, ms: number): number {
  // Before a backlog has measured the handler, a flush interval would count as work.
  const isUnmeasured = profile.messageMs === null && profile.bufferMs > REACTION_MS;
  const messageMs = isUnmeasured ? Math.max(1, handlerMsOf(profile) / FULL_SIZE) : messageMsOf(profile);
  const isAffordable = FULL * messageMs <= backlogMsMaxOf(rig.settings);
  return Math.max(isAffordable ? SHALLOW : 1, Math.ceil(ms / messageMs));
}

/** The same for a backlog behind slow calls, which fills the service's own queues. */
export function deepSizeWithin(search: Search, ms: number): number {
  const isAffordable = DEEP * messageMsOf(search.profile) <= DEEP_BACKLOG_MS_MAX;
  return Math.min(DEEPEST, Math.max(isAffordable ? DEEP : 2 * SMALLEST, sizeWithin(search, ms)));
}
