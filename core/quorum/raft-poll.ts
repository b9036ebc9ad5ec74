import type { Raft } from './raft.ts';
import { completeExpiredFetches } from './raft-requests.ts';
import { abandonPreVote } from './raft-responses.ts';
import type {
  CandidateRole,
  FetchState,
  FollowerRole,
  ProspectiveRole,
  ResignedRole,
  UnattachedRole,
} from './roles.ts';

/**
 * Performs the timed work of the current role: handles expired deadlines and sends due requests. May change the role.
 */
const FETCH_WAIT_MAX_MS = 500;

export function poll(raft: Raft): void {
  const { role, nowMs } = raft;
  switch (role.kind) {
    case 'unattached':
      return pollUnattached(raft, role);
    case 'prospective':
      return pollProspective(raft, role);
    case 'candidate':
      return pollCandidate(raft, role);
    case 'follower':
      return pollFollower(raft, role);
    case 'leader': {
      completeExpiredFetches(raft, role);
      if (nowMs >= role.quorumDeadlineMs || raft.isRemovedLeader) return raft.becomeResigned();
      const silentMs = raft.settings.fetchTimeoutMs / 2;
      for (const id of role.outbox.due(nowMs)) {
        const { lastFetchMs } = role.voters.get(id)!;
        const silentFromMs = lastFetchMs + silentMs;
        // A voter that fetches knows the leader already. Compares the sum, not the difference: they may round
        // differently, and a postponed request must not be due at once.
        if (lastFetchMs >= 0 && nowMs < silentFromMs) role.outbox.postpone(id, silentFromMs);
        else role.outbox.sent(id, sendBeginEpoch(raft, id));
      }
      return;
    }
    case 'resigned':
      return pollResigned(raft, role);
  }
}

export function nextDeadlineMs(raft: Raft): number {
  const { role } = raft;
  switch (role.kind) {
    case 'unattached':
      if (searchedCount(raft) === 0) return role.electionDeadlineMs;
      return Math.min(role.electionDeadlineMs, fetchDueMs(raft, role.fetch));
    case 'prospective':
    case 'candidate':
      return Math.min(role.deadlineMs, role.ballot.outbox.nextDueMs);
    case 'follower':
      if (role.snapshot?.isInstalling === true) return Number.POSITIVE_INFINITY;
      return Math.min(role.fetchDeadlineMs, fetchDueMs(raft, role.fetch));
    case 'leader':
      if (raft.isRemovedLeader) return raft.nowMs;
      return Math.min(role.quorumDeadlineMs, role.outbox.nextDueMs, role.nextParkedDeadlineMs);
    case 'resigned':
      return Math.min(role.deadlineMs, role.outbox.nextDueMs);
  }
}

/** While a flush is pending there is no deadline: the `flushed` event triggers the next fetch. */
function fetchDueMs(raft: Raft, fetch: FetchState): number {
  return fetch.openId === null && raft.log.isSettled ? fetch.dueMs : Number.POSITIVE_INFINITY;
}

function pollUnattached(raft: Raft, role: UnattachedRole): void {
  if (raft.nowMs >= role.electionDeadlineMs) return raft.becomeProspective(-1, 0);
  if (searchedCount(raft) === 0 || raft.nowMs < fetchDueMs(raft, role.fetch)) return;
  sendFetch(raft, role.fetch, nextSearched(raft));
}

function searchedCount({ others, bootstrapIds }: Raft): number {
  return others.length + bootstrapIds.length;
}

/** The next node that may know the leader. */
function nextSearched(raft: Raft): number {
  const index = raft.nextPolledVoter % searchedCount(raft);
  raft.nextPolledVoter = index + 1;
  return raft.others[index] ?? raft.bootstrapIds[index - raft.others.length]!;
}

function sendBeginEpoch(raft: Raft, to: number): number {
  const voterDirectoryId = raft.voters.get(to)!.directoryId;
  return raft.send(to, { kind: 'beginEpoch', leaderId: raft.self, epoch: raft.epoch, voterDirectoryId });
}

function pollProspective(raft: Raft, { ballot, deadlineMs, leaderId, lostElections }: ProspectiveRole): void {
  if (ballot.granted.size >= raft.voters.majority) return raft.becomeCandidate(lostElections);
  if (raft.nowMs >= deadlineMs) return abandonPreVote(raft, leaderId);
  sendVotes(raft, { ballot, isPreVote: true });
}

function pollCandidate(raft: Raft, { ballot, deadlineMs, lostElections }: CandidateRole): void {
  if (ballot.granted.size >= raft.voters.majority) return raft.becomeLeader([...ballot.granted].sort((a, b) => a - b));
  if (raft.nowMs >= deadlineMs) return raft.becomeProspective(-1, lostElections + 1);
  sendVotes(raft, { ballot, isPreVote: false });
}

function sendVotes(
  raft: Raft,
  { ballot, isPreVote }: Pick<CandidateRole, 'ballot'> & { readonly isPreVote: boolean },
): void {
  const { self, epoch, log } = raft;
  for (const id of ballot.outbox.due(raft.nowMs)) {
    const request = { candidateId: self, epoch, lastEpoch: log.lastEpoch, endOffset: log.endOffset, isPreVote };
    const voterDirectoryId = raft.voters.get(id)!.directoryId;
    const ids = voterDirectoryId === undefined ? {} : { voterDirectoryId, candidateDirectoryId: raft.directoryId };
    ballot.outbox.sent(id, raft.send(id, { kind: 'vote', ...request, ...ids }));
  }
}

function pollFollower(raft: Raft, role: FollowerRole): void {
  const { nowMs } = raft;
  // Installing a snapshot takes time, in which no fetch is sent: that is not the leader's fault.
  if (role.snapshot?.isInstalling === true) return;
  if (nowMs >= role.fetchDeadlineMs) {
    if (raft.isElectable) return raft.becomeProspective(role.leaderId, 0);
    return raft.becomeUnattached(raft.epoch);
  }
  if (nowMs < fetchDueMs(raft, role.fetch)) return;
  if (role.snapshot === null) {
    // The leader and every voter that this node knows may have left the quorum, so every other retry goes elsewhere.
    role.isSearching = raft.bootstrapIds.length > 0 && role.fetch.failures > 0 && !role.isSearching;
    return sendFetch(raft, role.fetch, role.isSearching ? nextSearched(raft) : role.leaderId);
  }
  const { id: snapshotId, position } = role.snapshot;
  role.fetch.openId = raft.send(role.leaderId, {
    kind: 'fetchSnapshot',
    replicaId: raft.self,
    directoryId: raft.directoryId,
    epoch: raft.epoch,
    snapshotId,
    position,
    maxBytes: raft.settings.fetchSnapshotMaxBytes,
  });
}

function sendFetch(raft: Raft, fetch: FetchState, to: number): void {
  const { log } = raft;
  fetch.openId = raft.send(to, {
    kind: 'fetch',
    replicaId: raft.self,
    directoryId: raft.directoryId,
    epoch: raft.epoch,
    fetchOffset: log.endOffset,
    lastFetchedEpoch: log.lastEpoch,
    highWatermark: raft.highWatermark,
    // The response has to arrive within the fetch timeout.
    maxWaitMs: Math.min(FETCH_WAIT_MAX_MS, Math.floor(raft.settings.fetchTimeoutMs / 2)),
    maxBytes: raft.settings.fetchMaxBytes,
  });
}

function pollResigned(raft: Raft, role: ResignedRole): void {
  const { nowMs, self, epoch } = raft;
  // No leader announces itself to a removed voter, so it starts to look for one as soon as it can.
  const isDone = nowMs >= role.deadlineMs || (!raft.isElectable && role.outbox.isEmpty);
  // It led this epoch, so it can neither vote nor follow in it.
  if (isDone) return raft.becomeUnattached(epoch + 1);
  for (const id of role.outbox.due(nowMs)) {
    const { preferredCandidates } = role;
    role.outbox.sent(id, raft.send(id, { kind: 'endEpoch', leaderId: self, epoch, preferredCandidates }));
  }
}
