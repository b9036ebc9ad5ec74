/** What the search knows about the service's behavior. Faults choose their points and their waits from it. */

import { isPublish, isToBroker } from '../broker-terms.ts';
import type { History } from '../judge/history.ts';
import { EMPTY_LEDGER, type Ledger } from '../judge/ledger.ts';
import type { Suspicion } from '../judge/suspicions.ts';
import type { ViolationKind } from '../kinds.ts';
import type { Warning } from '../result.ts';
import type { Call } from '../rig/conversation.ts';
import type { Message } from '../rig/messages.ts';
import type { Rig } from '../rig/rig.ts';
import type { Feed } from '../sources/feed.ts';
import { REACTION_MS } from '../timing.ts';

export interface ObservedPoint
  extends Pick<
    Call,
    | 'channel'
    | 'label'
    | 'protocol'
    | 'role'
    | 'roles'
    | 'shape'
    | 'isInTransaction'
    | 'bytes'
    | 'ownErrors'
    | 'isUnacknowledged'
  > {
  readonly point: string;
  readonly service: string;
  /** No message in the middle of a batch had this point. */
  readonly isAtEnd: boolean;
  /** For a write without an id: a fault fires at the request with this ordinal. See `../run/write-order.ts`. */
  readonly ordinal?: string;
}

/** A dependency that a service writes without faults. */
export interface Written {
  readonly service: string;
  readonly channel: string;
  /** A write has contained an id, so messages cause it. */
  readonly hasIds: boolean;
}

export interface Profile {
  /** In the order in which they occurred. */
  points: readonly ObservedPoint[];
  written: readonly Written[];
  /** From the delivery of a full batch until all its effects were visible. */
  workMs: number;
  /** From the delivery of a batch until the first request for it. It is long if the service collects records. */
  bufferMs: number;
  /** The time per message in a backlog, once it has been measured. */
  messageMs: number | null;
  /** The size at which `backlog` has stopped growing. */
  backlogSize?: number;
  /** A backlog has reached its final size, so the load on the machine no longer changes that. */
  isSized?: boolean;
  /** Whether a commit follows the work at once. Otherwise the service commits on a timer, or never. */
  commitsPromptly: boolean;
  /** The batch for timed faults. It is large enough to keep a fast service busy. */
  timed: { readonly size: number; readonly workMs: number };
  /** How long a missing effect may still take after its message was last seen. */
  lossGraceMs: number;
  /** How long the service may make no progress. */
  stuckMs: number;
  /** One of its own timers has outlasted a wait, so later runs do not wait for it. */
  hasLongTimer?: boolean;
  /** The same for the claim of a paused instance. */
  hasLongClaim?: boolean;
  /** By service: why two instances cannot run together, once that has been seen. */
  singleInstance: Map<string, { readonly reason: string; readonly isFenced: boolean }>;
  /** Where the unfinished messages stood at the latest read. */
  ledger: Ledger;
  /** The last run ended with the service stuck, so the next one must clear it first. */
  isBlocked: boolean;
  /** The messages that mqlab has skipped or reset after a stall. They cannot be judged. */
  readonly discarded: Set<Message>;
  /** The ids that were not committed when an instance was killed, because this system cannot stop it cleanly. */
  readonly interrupted: Set<string>;
  /** The records of `--input` that the service dead-letters without any fault, with `{id}` in place of their ids. */
  readonly badRecords: Set<string>;
  /** What the check has noticed so far, besides violations. */
  readonly warnings: Warning[];
  /** By id: how often the duplicated messages had taken effect at the latest verdict, and when the current run began. */
  duplicated: { latest: Readonly<Record<string, number>>; before: Readonly<Record<string, number>> };
  /** See `withstoodAfter`. */
  withstood: ReadonlyMap<string, boolean>;
  /** The run in which it stopped cleanly without any commit, and then read its messages again. */
  uncommittedRestart?: History;
  /** Those that the search has yet to confirm. */
  readonly suspicions: Suspicion[];
  /** The destinations that it calls after an acknowledgement, where a kill for that has been tried or is listed. */
  deferred: ReadonlySet<string>;
  /** What it cannot try or judge. */
  readonly notes: string[];
  /** Where a verdict rests on less than it should: a fault that was cut short, or a wait that was too long. */
  readonly gaps: string[];
  /** Why a search without a violation is inconclusive, whatever faults it tries. */
  gap?: string;
  /** The service has rejected a message in a run without a fault. */
  rejectsByRule?: boolean;
  /** The search tries only the quick profile, by choice or because it has found a duplicate. */
  isQuick?: boolean;
  /** The kinds of violation that it has found, and now overlooks in order to find a worse one. */
  overlooked?: readonly ViolationKind[];
  /** The scenario that is replayed comes from a search without crashes. */
  isGraceful?: boolean | undefined;
  /** The service continues its work on finished messages, on a slow timer. */
  hasLateWork?: boolean;
  /** Messages that came one at a time had all of their effects. */
  hasReference?: boolean;
  /** The longest delay of deferred work. With `--send`, how many messages were awaited, and whether records lack ids. */
  readonly relay: { awaited: number; delayMs: number; isAnonymous: boolean };
  readonly reach: Reach;
}

/** How far the faults have gone. `limits.ts` compares that with the limits of the service. */
export interface Reach {
  /** The longest outage of anything, that of the broker, and the largest backlog. */
  outageMs: number;
  brokerOutageMs: number;
  backlog: number;
  /** The most messages that a backlog had in one partition. */
  laneBacklog: number;
  /** The records between two commits in a backlog. Unless it `isWhole`, a larger backlog may show more. */
  batch?: { readonly records: number; readonly isWhole: boolean; readonly isSequential: boolean };
  /** What became of a member whose work outlasted its poll interval. */
  latePoll?: 'removed' | 'kept';
  /** What became of its heartbeats while a call was pending. `silent` was too short to cost the connection. */
  heartbeats?: 'missed' | 'silent' | 'kept' | undefined;
  /** The messages that a producer took while the broker took none, how fast, and what it did then. */
  buffered?: { readonly messages: number; readonly messageMs: number; readonly hasPushedBack: boolean };
}

/** What every step of the search works with. */
export interface Search {
  readonly rig: Rig;
  readonly feed: Feed;
  readonly profile: Profile;
}

export { START_MS_MAX, TIMER_MS as COMMIT_WAIT_MS } from '../timing.ts';

/** The messages in a run of the search: three in each of two partitions. */
export const FULL_SIZE = 6;

export function initialProfile(stuckMs: number): Profile {
  return {
    points: [],
    written: [],
    workMs: 0,
    bufferMs: 0,
    messageMs: null,
    commitsPromptly: false,
    timed: { size: FULL_SIZE, workMs: 0 },
    lossGraceMs: stuckMs / 2,
    stuckMs,
    singleInstance: new Map(),
    ledger: EMPTY_LEDGER,
    isBlocked: false,
    discarded: new Set(),
    interrupted: new Set(),
    badRecords: new Set(),
    warnings: [],
    notes: [],
    gaps: [],
    suspicions: [],
    duplicated: { latest: {}, before: {} },
    withstood: new Map(),
    deferred: new Set(),
    relay: { awaited: 0, delayMs: 0, isAnonymous: false },
    reach: { outageMs: 0, brokerOutageMs: 0, backlog: 0, laneBacklog: 0 },
  };
}

/** The time for a batch, without the time for which the service collects records. */
export function handlerMsOf({ workMs, bufferMs }: Profile): number {
  return bufferMs > REACTION_MS ? Math.max(0, workMs - bufferMs) : workMs;
}

/** A pause in the service's traffic that is too long to be the time between two steps of its handler. */
export function quietMsOf(profile: Profile): number {
  return Math.min(2000, 100 + handlerMsOf(profile) / 3);
}

/** Until a backlog has measured it, the estimate includes fixed delays and is too high. */
export function messageMsOf({ messageMs, timed }: Profile): number {
  return messageMs ?? Math.max(1, timed.workMs / timed.size);
}

/** Records for how long a channel has been unavailable without a break. */
export function noteOutage({ rig, profile: { reach } }: Search, channel: string, ms: number): void {
  reach.outageMs = Math.max(reach.outageMs, ms);
  if (channel === rig.conversation.broker) reach.brokerOutageMs = Math.max(reach.brokerOutageMs, ms);
}

/** A request by which the handler does its work. */
export function isWork({ channel, protocol }: Pick<Call, 'channel' | 'protocol'>): boolean {
  return isToBroker({ protocol }) ? isPublish(channel) : channel !== 'delivery' && channel !== 'acknowledged';
}
