/** What the search knows about the service's behavior without faults. */
import type { Call } from '../rig/conversation.ts';
import type { Rig } from '../rig/rig.ts';
import type { Feed } from './feed.ts';

export interface ObservedPoint extends Pick<Call, 'channel' | 'label' | 'protocol'> {
  readonly point: string;
  /** No message in the middle of a batch had this point. */
  readonly isAtEnd: boolean;
}

export interface Profile {
  /** In the order in which they occurred. */
  points: readonly ObservedPoint[];
  /** From the delivery of a full batch until all its effects were visible. */
  workMs: number;
  /** Whether a commit follows the work at once. Otherwise the service commits on a timer, or never. */
  commitsPromptly: boolean;
  /** The batch for timed faults. It is large enough to keep a fast service busy. */
  timed: { readonly size: number; readonly workMs: number };
  /** How long a missing effect may still take after its message was last seen. */
  lossGraceMs: number;
  /** How long the service may make no progress. */
  stuckMs: number;
  /** Why two instances cannot run together, once that has been seen. */
  singleInstance: string | null;
}

/** What every step of the search works with. */
export interface Search {
  readonly rig: Rig;
  readonly feed: Feed;
  readonly profile: Profile;
}

export const START_MS_MAX = 120_000;
/** How long to wait for an automatic commit. The default interval of common clients is at most 5 s. */
export const COMMIT_WAIT_MS = 5800;
/** The messages in a run of the search: three in each of two partitions. */
export const FULL_SIZE = 6;

export function initialProfile(stuckMs: number): Profile {
  const timed = { size: FULL_SIZE, workMs: 0 };
  return {
    points: [],
    workMs: 0,
    commitsPromptly: false,
    timed,
    lossGraceMs: stuckMs / 2,
    stuckMs,
    singleInstance: null,
  };
}

/** A pause in the service's traffic that is too long to be the time between two steps of its handler. */
export function quietMsOf({ workMs }: Profile): number {
  return 100 + workMs / 3;
}
