import type { JoinResult, SyncResult } from './classic-group.ts';

/**
 * The side effects of a classic group transition: responses to send and state to store. `group-shard.ts` executes them.
 *
 * `replies` are sent immediately. Responses that depend on `store` are produced by `done` after the commit.
 */
export interface Effects {
  readonly replies: (() => void)[];
  /** Store the group's current metadata with these assignments, then call `done` with NONE or an error. */
  store: {
    readonly assignments: ReadonlyMap<string, Buffer> | null;
    readonly done: (errorCode: number, now: Now) => Effects;
  } | null;
}

export interface Now {
  /** Monotonic time in ms, for deadlines. */
  readonly mono: number;
  /** Wall-clock time in ms, for stored timestamps. */
  readonly wall: number;
}

export interface RebalanceLimits {
  readonly initialRebalanceDelayMs: number;
  readonly sessionTimeoutMinMs: number;
  readonly sessionTimeoutMaxMs: number;
  readonly sizeMax: number;
}

const NO_BYTES = Buffer.alloc(0);

export function effects(): Effects {
  return { replies: [], store: null };
}

export function failedJoin(errorCode: number, memberId: string): JoinResult {
  return {
    errorCode,
    generationId: -1,
    protocolType: null,
    protocolName: null,
    leader: '',
    skipAssignment: false,
    memberId,
    members: [],
  };
}

export function failedSync(errorCode: number): SyncResult {
  return { errorCode, protocolType: null, protocolName: null, assignment: NO_BYTES };
}
