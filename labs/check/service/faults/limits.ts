/**
 * The table of a service's limits: how each is known, what shows that a fault crossed it, and which options cross it.
 *
 * Invariant: `crossed` rests on what a run gave or observed, never on the list of faults.
 */
import type { RetryPolicy, ServiceLimit } from '../result.ts';
import type { ClientDefaults } from '../rig/broker-facts.ts';
import { BACKLOG_MAX, FIRST_SHARE, FULL, MARGIN } from './dose.ts';
import { fillMsMaxOf, hasOutbox } from './full-buffer.ts';
import { SILENT_TIMEOUTS, worstOf } from './heartbeat.ts';
import { clientDefaultsOf, pollIntervalMsOf } from './polls.ts';
import { isWork, messageMsOf, type Reach, type Search } from './profile.ts';

/** A batch that takes this share of the poll interval comes near it. */
const NEAR = 0.5;
/** Longer than the default delivery timeouts of producers. */
const LONG_RETRIES_MS = 360_000;
/** The next try at a limit of unknown size goes this much further. */
const FURTHER = 10;

interface Evidence extends Search {
  readonly reach: Reach;
  readonly defaults: ClientDefaults;
  readonly retries: readonly RetryPolicy[];
  /** Those of the violations. */
  readonly causes: readonly string[];
}

/** A check that crosses a limit, and about how long its fault takes. */
interface Crossing {
  readonly options: string;
  readonly ms: number;
}

interface Row extends Omit<ServiceLimit, 'name' | 'status' | 'options'> {
  readonly isCrossed: boolean;
  readonly isAvoided?: boolean;
  readonly crossing: Crossing | undefined;
}

const LIMITS: Readonly<Record<ServiceLimit['name'], (evidence: Evidence) => Row | Row[]>> = {
  'poll-interval'(evidence) {
    const { reach, profile, defaults } = evidence;
    const ms = pollIntervalMsOf(evidence);
    if (ms === undefined) return [];
    const { value: records } = batchOf(evidence);
    const { records: seen = 1, isWhole, isSequential } = reach.batch ?? {};
    const { latencyMs = 0 } = evidence.rig.settings;
    const isSlowedOut = latencyMs > 0 && reach.latePoll === 'removed';
    const messageMs = isSlowedOut ? latencyMs + (profile.messageMs ?? 0) : profile.messageMs;
    const isPolled = isWhole || defaults.pollRecords! >= seen;
    const isNear = (size: number): boolean => reach.latePoll !== 'kept' && size * (messageMs ?? 0) >= NEAR * ms;
    const risk = isSlowedOut || (isPolled && isNear(seen)) ? 'seen' : isNear(records) ? 'assumed' : undefined;
    const latency = `--faults latency --latency ${roundedUp((MARGIN * ms) / 1000 / (isSequential && isPolled ? seen : 1))}s`;
    return {
      ...{ value: ms / 1000, unit: 'seconds', source: defaults.pollIntervalMs ? 'default' : 'traffic' },
      ...(reach.latePoll !== 'kept' && { budgetSeconds: secondsOf(ms / records) }),
      ...(messageMs !== null && { messageSeconds: secondsOf(messageMs) }),
      ...(risk && { risk }),
      isCrossed: reach.latePoll === 'removed',
      isAvoided: reach.latePoll === 'kept',
      crossing:
        evidence.feed.source.isLog && profile.points.some(isWork)
          ? { options: latency, ms: 2 * MARGIN * ms }
          : undefined,
    };
  },

  batch(evidence) {
    if (pollIntervalMsOf(evidence) === undefined) return [];
    const { value, source } = batchOf(evidence);
    if (value === 1) return [];
    const isOpen = source === 'at-least';
    const size = isOpen ? Math.max(FULL, FURTHER * value) : MARGIN * value;
    const isCrossed = source === 'traffic' || (!isOpen && evidence.reach.laneBacklog > value);
    return { value, unit: 'messages', source, isCrossed, crossing: backlogOf(evidence, size) };
  },

  'session-timeout'({ rig, reach }) {
    const ms = rig.conversation.traits.sessionMs;
    if (ms === 0) return [];
    const crossing = { options: `--faults broker-outage --outage ${Math.ceil((MARGIN * ms) / 1000)}s`, ms: 4 * ms };
    return { value: ms / 1000, unit: 'seconds', source: 'traffic', isCrossed: reach.brokerOutageMs > ms, crossing };
  },

  heartbeat({ rig, reach, profile, feed }) {
    const ms = rig.conversation.traits.heartbeatMs;
    if (ms === 0) return [];
    const options = `--faults latency --latency ${Math.ceil((SILENT_TIMEOUTS * ms) / 1000)}s`;
    const isCrossed = reach.heartbeats === 'missed';
    return {
      ...{ value: ms / 1000, unit: 'seconds', source: 'traffic', isCrossed, isAvoided: reach.heartbeats === 'kept' },
      ...(isCrossed && { risk: 'seen' }),
      crossing: feed.source.isLog && profile.points.some(isWork) ? { options, ms: SILENT_TIMEOUTS * ms } : undefined,
    };
  },

  prefetch(evidence) {
    const value = evidence.rig.conversation.traits.prefetch;
    if (value === 0) return [];
    const crossing = backlogOf(evidence, MARGIN * value);
    return { value, unit: 'messages', source: 'traffic', isCrossed: evidence.reach.backlog > value, crossing };
  },

  'fetch-size'(evidence) {
    const { rig, reach } = evidence;
    const messageBytes = recordBytesOf(evidence, 'fetched');
    const value = Math.min(...rig.conversation.traits.fetchBytes);
    if (!(value > 0 && value < Infinity)) return [];
    const crossing = backlogOf(evidence, (MARGIN * value) / FIRST_SHARE / messageBytes);
    return { value, unit: 'bytes', source: 'traffic', isCrossed: reach.laneBacklog * messageBytes > value, crossing };
  },

  'producer-buffer'(evidence) {
    const { feed, reach, defaults, causes } = evidence;
    if (reach.buffered === undefined) return [];
    const { messages, messageMs, hasPushedBack } = reach.buffered;
    const { buffer } = defaults;
    const held = buffer && buffer.value / (buffer.unit === 'bytes' ? recordBytesOf(evidence, 'produced') : 1);
    const size = Math.ceil(roundedUp(held ? MARGIN * held : FURTHER * messages));
    const canFill = size <= BACKLOG_MAX && (size / MARGIN) * messageMs < fillMsMaxOf(evidence);
    const crossing = canFill
      ? { options: `--faults broker-outage --backlog ${size}`, ms: size * messageMs }
      : undefined;
    const seen = { value: messages, unit: 'messages', crossing } as const;
    if (causes.includes('full-buffer')) return { ...seen, source: 'at-most', isCrossed: true };
    const { isLog } = feed.source;
    if (hasPushedBack && !isLog) return { ...seen, source: 'at-least', isCrossed: true };
    // A consumer may not have handed to its producer all that it fetched.
    if (!held) return { ...seen, source: isLog ? 'unknown' : 'at-least', isCrossed: false, isAvoided: hasPushedBack };
    const isAtRisk = !isLog && !hasOutbox(evidence) && messages <= held;
    const { records = 1, isWhole = false } = reach.batch ?? {};
    // A consumer that commits each batch after its output buffers no more than that batch.
    const isBounded = isLog && evidence.profile.commitsPromptly && records <= held && (isWhole || messages > held);
    const isAvoided = hasPushedBack || isBounded;
    const outcome = { isCrossed: messages > held && !isAvoided, isAvoided };
    return { ...buffer, source: 'default', ...outcome, crossing, ...(isAtRisk && { risk: 'seen' }) };
  },

  retries: ({ retries, rig }) =>
    retries.flatMap(({ target, attempts: value, outcome }) => {
      if (outcome === 'acknowledged') return [];
      const isCrossed = outcome !== 'retrying';
      const ms = Math.max(LONG_RETRIES_MS, 2 * rig.settings.outageMs);
      const crossing = { options: `--faults lasting-error --outage ${ms / 1000}s`, ms: retries.length * ms };
      return { target, value, unit: 'attempts', source: isCrossed ? 'traffic' : 'at-least', isCrossed, crossing };
    }),
};

/** @param causes Those of the violations. After one, no limit is worth a warning. */
export function limitsOf(
  jobs: readonly Search[],
  retries: readonly RetryPolicy[],
  causes: readonly string[],
): ServiceLimit[] {
  const search = jobs.find(({ profile }) => profile.backlogSize !== undefined) ?? jobs[0]!;
  const { rig, feed, profile } = search;
  const evidence = { rig, feed, profile, retries, causes, reach: reachOf(jobs), defaults: clientDefaultsOf(search) };
  return (Object.keys(LIMITS) as ServiceLimit['name'][]).flatMap((name) =>
    [LIMITS[name](evidence)].flat().map(({ isCrossed, isAvoided, crossing, risk, ...row }): ServiceLimit => {
      const status = isCrossed ? 'crossed' : isAvoided ? 'avoided' : 'not-crossed';
      const options = status === 'not-crossed' && crossing && optionsOf(crossing, search);
      return { name, ...row, status, ...(options && { options }), ...(risk && causes.length === 0 && { risk }) };
    }),
  );
}

export function reachOf(jobs: readonly Search[]): Reach {
  const all = jobs.map(({ profile }) => profile.reach);
  const merged: Reach = Object.assign({}, ...all);
  for (const key of ['outageMs', 'brokerOutageMs', 'backlog', 'laneBacklog'] as const)
    merged[key] = Math.max(...all.map((each) => each[key]));
  merged.heartbeats = worstOf(all.map(({ heartbeats }) => heartbeats));
  return merged;
}

function batchOf({ reach: { batch }, defaults: { pollRecords = 1 } }: Evidence): Pick<Row, 'value' | 'source'> {
  if (batch?.isWhole) return { value: batch.records, source: 'traffic' };
  if (batch !== undefined && batch.records > pollRecords) return { value: batch.records, source: 'at-least' };
  return { value: pollRecords, source: 'default' };
}

function recordBytesOf({ rig }: Search, direction: 'fetched' | 'produced'): number {
  const { bytes, records } = rig.conversation.traits.largestBatch[direction];
  return bytes / records;
}

function backlogOf({ profile, feed }: Search, messages: number): Crossing | undefined {
  const size = Math.ceil(roundedUp(messages));
  if (!(size > 0 && size <= BACKLOG_MAX) || !feed.source.isLog) return undefined;
  return { options: `--faults backlog --backlog ${size}`, ms: size * messageMsOf(profile) };
}

function optionsOf({ options, ms }: Crossing, { rig: { settings } }: Search): string {
  const timeLimit = 2 * ms > settings.timeLimitMs && `--time-limit ${Math.ceil((2 * ms) / 3_600_000)}h`;
  return [options, settings.isQuick && '--profile default', timeLimit].filter(Boolean).join(' ');
}

/** To two significant digits. */
function roundedUp(value: number): number {
  const step = 10 ** (Math.floor(Math.log10(value)) - 1);
  return Number((Math.ceil(value / step - 1e-9) * step).toPrecision(2));
}

function secondsOf(ms: number): number {
  return Number((ms / 1000).toPrecision(3));
}
