import { ErrorCode } from '../protocol/errors.ts';
import type { Raft } from './raft.ts';
import type { FetchResponse, FetchSnapshotResponse, PeerResponse, VoteResponse } from './raft-events.ts';
import { type SnapshotId, truncationOffset } from './raft-log.ts';
import type { FetchState, FollowerRole } from './roles.ts';

/**
 * How the core handles responses and failed requests. Any response, including an error, may report a newer epoch or
 * leader.
 */
const FAILURES_MAX = 6;
const NEVER = Number.POSITIVE_INFINITY;

export function handleResponse(raft: Raft, id: number, from: number, response: PeerResponse): void {
  const { role } = raft;
  const isFetch = (role.kind === 'follower' || role.kind === 'unattached') && role.fetch.openId === id;
  if (isFetch) fetchEnded(raft, role.fetch, response.errorCode !== ErrorCode.NONE);
  raft.learn(from, response.leaderId, response.epoch);
  switch (response.kind) {
    case 'vote':
      return handleVoteResponse(raft, id, from, response);
    case 'beginEpoch':
      return handleBeginResponse(raft, id, from, response.errorCode);
    case 'endEpoch':
      if (raft.role.kind === 'resigned') raft.role.outbox.remove(from);
      return;
    case 'fetch':
      if (isFetch) handleFetchResponse(raft, from, response);
      return;
    case 'fetchSnapshot':
      if (isFetch) handleSnapshotResponse(raft, from, response);
  }
}

export function handleFailure(raft: Raft, id: number, from: number, isUnreachable: boolean): void {
  const { role, nowMs } = raft;
  const { retryBackoffMs } = raft.settings;
  switch (role.kind) {
    case 'prospective':
    case 'candidate':
      return role.ballot.outbox.failed(from, id, nowMs, retryBackoffMs);
    case 'leader':
    case 'resigned':
      return role.outbox.failed(from, id, nowMs, retryBackoffMs);
    case 'follower':
      if (role.fetch.openId !== id) return;
      fetchEnded(raft, role.fetch, true);
      if (isUnreachable && from === role.leaderId) leaderUnreachable(raft, role);
      return;
    case 'unattached':
      if (role.fetch.openId === id) fetchEnded(raft, role.fetch, true);
  }
}

/**
 * The leader refused the connection, so its process has exited, and a restarted one will not lead this epoch again. The
 * pre-vote therefore starts after a short random delay instead of the fetch timeout. Voters that can still reach the
 * leader reject it. This happens once per leader.
 */
function leaderUnreachable(raft: Raft, role: FollowerRole): void {
  if (!role.hasFetchedFromLeader) return;
  role.hasFetchedFromLeader = false;
  role.fetchDeadlineMs = Math.min(role.fetchDeadlineMs, raft.nowMs + raft.electionBackoffMs(0));
}

/** The next fetch is due immediately, or with exponential backoff after failures. */
function fetchEnded(raft: Raft, fetch: FetchState, isFailed: boolean): void {
  fetch.openId = null;
  const backoffMs = isFailed ? raft.settings.retryBackoffMs * 2 ** fetch.failures : 0;
  fetch.failures = isFailed ? Math.min(fetch.failures + 1, FAILURES_MAX) : 0;
  fetch.dueMs = raft.nowMs + backoffMs;
}

function handleVoteResponse(raft: Raft, id: number, from: number, response: VoteResponse): void {
  const { role } = raft;
  if (role.kind !== 'candidate' && role.kind !== 'prospective') return;
  // The response belongs to an earlier election.
  if (response.isPreVote !== (role.kind === 'prospective') || response.epoch !== raft.epoch) return;
  if (!raft.others.includes(from)) return;
  const { granted, rejected, outbox } = role.ballot;
  if (response.errorCode !== ErrorCode.NONE) {
    return outbox.failed(from, id, raft.nowMs, raft.settings.retryBackoffMs);
  }
  outbox.remove(from);
  (response.isGranted ? granted : rejected).add(from);
  if (granted.size >= raft.voters.majority) {
    if (role.kind === 'candidate') raft.becomeLeader([...granted].sort((a, b) => a - b));
    else raft.becomeCandidate(role.lostElections);
  } else if (raft.voters.ids.length - rejected.size < raft.voters.majority) {
    if (role.kind === 'candidate') {
      role.deadlineMs = Math.min(role.deadlineMs, raft.nowMs + raft.electionBackoffMs(role.lostElections));
    } else abandonPreVote(raft, role.leaderId);
  }
}

/** The pre-vote failed: back to following the leader, or to waiting for one. */
export function abandonPreVote(raft: Raft, leaderId: number): void {
  if (leaderId >= 0) raft.becomeFollower(leaderId, raft.epoch);
  else raft.becomeUnattached(raft.epoch);
}

function handleBeginResponse(raft: Raft, id: number, from: number, errorCode: number): void {
  const { role, nowMs } = raft;
  if (role.kind !== 'leader') return;
  if (errorCode === ErrorCode.NONE) role.outbox.succeeded(from, id, nowMs + raft.settings.fetchTimeoutMs / 2);
  else role.outbox.failed(from, id, nowMs, raft.settings.retryBackoffMs);
}

/** The follower's role; null when the response is not from the leader that it follows. */
function followerOf(raft: Raft, from: number, epoch: number): FollowerRole | null {
  const { role } = raft;
  return role.kind === 'follower' && role.leaderId === from && raft.epoch === epoch ? role : null;
}

function leaderResponded(raft: Raft, role: FollowerRole): void {
  raft.leaderHeard(role.leaderId);
  role.hasFetchedFromLeader = true;
  role.fetchDeadlineMs = raft.nowMs + raft.settings.fetchTimeoutMs;
}

function handleFetchResponse(raft: Raft, from: number, response: FetchResponse): void {
  const role = followerOf(raft, from, response.epoch);
  if (role === null) return;
  if (response.errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER) role.hasFetchedFromLeader = false;
  if (response.errorCode !== ErrorCode.NONE) return;
  leaderResponded(raft, role);
  const { log } = raft;
  if (response.diverging !== null) {
    const offset = truncationOffset(log, response.diverging);
    if (offset < raft.highWatermark) {
      const { epoch, offset: end } = response.diverging;
      const claim = `node ${from} reports that epoch ${epoch} ends at ${end}`;
      throw new Error(
        `${claim}: truncating to ${offset} would remove committed records (high watermark ${raft.highWatermark})`,
      );
    }
    raft.emit({ kind: 'truncate', offset });
  } else if (response.snapshotId !== null) {
    if (response.snapshotId.offset <= raft.highWatermark) {
      // This node has all of it, and another fetch would get the same response.
      throw new Error(
        `node ${from} offers a snapshot that ends at ${response.snapshotId.offset}, which this node already has`,
      );
    }
    role.snapshot = { id: response.snapshotId, position: 0, isInstalling: false };
  } else {
    if (response.records !== null && response.records.length > 0) {
      raft.emit({ kind: 'appendFetched', records: response.records });
      role.fetch.dueMs = NEVER; // Do not fetch again until the records are flushed.
      raft.highWatermarkAfterAppend = response.highWatermark;
    } else raft.raiseHighWatermark(response.highWatermark);
  }
}

/** The log was flushed. */
export function handleFlushed(raft: Raft, isRefused: boolean): void {
  const { role, log } = raft;
  if (role.kind === 'leader') {
    raft.raiseHighWatermark(role.committedOffset(log.flushedOffset));
    return;
  }
  if (role.kind !== 'follower' || role.fetch.dueMs !== NEVER) return;
  if (isRefused) fetchEnded(raft, role.fetch, true);
  else {
    role.fetch.dueMs = raft.nowMs;
    raft.raiseHighWatermark(raft.highWatermarkAfterAppend);
  }
}

function handleSnapshotResponse(raft: Raft, from: number, response: FetchSnapshotResponse): void {
  const role = followerOf(raft, from, response.epoch);
  if (role === null || role.snapshot === null) return;
  const { snapshot } = role;
  const isSame = response.snapshotId.offset === snapshot.id.offset && response.snapshotId.epoch === snapshot.id.epoch;
  if (response.errorCode !== ErrorCode.NONE || !isSame || response.position !== snapshot.position) {
    // The leader no longer has this snapshot. Its next fetch response names another.
    if (response.errorCode !== ErrorCode.NOT_LEADER_OR_FOLLOWER) role.snapshot = null;
    return;
  }
  leaderResponded(raft, role);
  const { bytes, position, size } = response;
  snapshot.position += bytes.length;
  snapshot.isInstalling = snapshot.position >= size;
  raft.emit({ kind: 'snapshotChunk', snapshotId: snapshot.id, position, bytes, isLast: snapshot.isInstalling });
}

/** Whether that snapshot is complete and about to replace the log. */
export function isInstalling(raft: Raft, { offset, epoch }: SnapshotId): boolean {
  const { role } = raft;
  if (role.kind !== 'follower' || role.snapshot?.isInstalling !== true) return false;
  return role.snapshot.id.offset === offset && role.snapshot.id.epoch === epoch;
}

export function handleInstalled(raft: Raft, id: SnapshotId, isValid: boolean): void {
  const { role } = raft;
  if (isValid) raft.raiseHighWatermark(id.offset);
  if (role.kind !== 'follower' || !isInstalling(raft, id)) return;
  role.snapshot = null;
  role.fetchDeadlineMs = raft.nowMs + raft.settings.fetchTimeoutMs;
  fetchEnded(raft, role.fetch, !isValid);
}
