/**
 * How many messages a fault gives.
 *
 * Invariant: a size follows from the client's limits, or is a constant. A measured time only decides whether a check
 * can afford it, with a margin for a busy machine. A backlog that is smaller than required is a gap in the result.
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
const SHALLOW = 120;
const DEEP = 1200;
const DEEPEST = 2500;
/** For a handler that is very fast. */
const LARGE = 5000;
export const SMALLEST = 12;
/** The first partition gets most of a backlog, so that it alone exceeds the client's limits. */
export const FIRST_SHARE = 0.87;
const MARGIN = 1.2;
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

/** What the largest backlog of a check has left untried, if it was cut short. */
export function backlogGapsOf(search: Search): string[] {
  const { profile, rig } = search;
  const [given, required] = [profile.limits.backlog, requiredBacklogOf(search)];
  const { prefetch } = rig.conversation.traits;
  const limit = required > FULL ? prefetch : POLL_RECORDS;
  // The quick profile says that it has left out `backlog`.
  const isLeftOut = profile.isQuick === true && profile.backlogSize === undefined;
  if (given === 0 || given > limit || isLeftOut) return [];
  const messageMs = messageMsOf(profile);
  const name =
    required > FULL ? ', the prefetch limit' : rig.supports('groups') ? ', the default of max.poll.records' : '';
  const outageSeconds = Math.ceil((1.5 * required * messageMs) / backlogMsMaxOf({ outageMs: 10_000 })) * 10;
  const advice =
    profile.backlogSize === undefined
      ? 'Add a check with --faults backlog.'
      : `To try it, add a check with --faults backlog --outage ${outageSeconds}s.`;
  return [
    `A backlog of over ${limit} messages${name}: at ${Math.round(messageMs)} ms per message, it was scaled to ${given} messages. ${advice}`,
  ];
}
