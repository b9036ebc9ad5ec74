import type { LeaderRole } from './leader.ts';
import { Outbox } from './outbox.ts';
import type { SnapshotId } from './raft-log.ts';

/**
 * The Raft roles and their per-role state. The epoch, vote and high watermark outlive a role and are in `raft.ts`.
 *
 *     unattached → prospective → candidate → leader → resigned
 *         ↑            ↕             follower ← any role that learns the epoch's leader
 */
export type Role = UnattachedRole | ProspectiveRole | CandidateRole | LeaderRole | FollowerRole | ResignedRole;

/** One fetch at a time, with backoff after failures. */
export interface FetchState {
  openId: number | null;
  failures: number;
  dueMs: number;
}

export function newFetchState(nowMs: number): FetchState {
  return { openId: null, failures: 0, dueMs: nowMs };
}

/** Knows no leader: waits for one, and sends fetches to the voters and bootstrap servers in turn to find it. */
export interface UnattachedRole {
  readonly kind: 'unattached';
  /** When a voter starts an election. Observers never do. */
  readonly electionDeadlineMs: number;
  readonly fetch: FetchState;
}

export interface Ballot {
  readonly granted: Set<number>;
  readonly rejected: Set<number>;
  /** The voters that have not responded. */
  readonly outbox: Outbox;
}

/** `self` is null if the candidate's own vote does not count. */
export function newBallot(self: number | null, others: readonly number[], nowMs: number): Ballot {
  return { granted: new Set(self === null ? [] : [self]), rejected: new Set(), outbox: new Outbox(others, nowMs) };
}

/** Runs a pre-vote: checks whether it would be elected, without bumping the epoch (KIP-996). */
export interface ProspectiveRole {
  readonly kind: 'prospective';
  /** The leader that it followed; −1: none. */
  readonly leaderId: number;
  readonly ballot: Ballot;
  readonly deadlineMs: number;
  /** Elections lost in a row. */
  readonly lostElections: number;
}

/** Has bumped the epoch and voted for itself, and requests votes. */
export interface CandidateRole {
  readonly kind: 'candidate';
  readonly ballot: Ballot;
  /** Shortened to the election backoff once the election is lost. */
  deadlineMs: number;
  readonly lostElections: number;
}

export interface FollowerRole {
  readonly kind: 'follower';
  readonly leaderId: number;
  fetchDeadlineMs: number;
  readonly fetch: FetchState;
  /** True after a successful fetch, until the leader resigns. Pre-votes are rejected while it is true. */
  hasFetchedFromLeader: boolean;
  /** The last fetch did not go to the leader, but to a node that may know a later one. */
  isSearching?: boolean;
  /** A snapshot that is being fetched. */
  snapshot: { readonly id: SnapshotId; position: number; isInstalling: boolean } | null;
}

/** Led the epoch and stepped down: waits for the next epoch. */
export interface ResignedRole {
  readonly kind: 'resigned';
  readonly outbox: Outbox;
  readonly preferredCandidates: readonly number[];
  readonly deadlineMs: number;
}
