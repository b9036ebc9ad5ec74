import { ErrorCode } from '../protocol/errors.ts';
import type { LeaderRole, ParkedFetch } from './leader.ts';
import type { Raft } from './raft.ts';
import type {
  BeginEpochRequest,
  EndEpochRequest,
  FetchRequest,
  FetchResponse,
  FetchSnapshotRequest,
  PeerRequest,
  VoteRequest,
} from './raft-events.ts';
import { isAsUpToDate, validateFetchPosition } from './raft-log.ts';

/** How the core handles requests of other nodes. A fetch for which there is nothing yet is parked. */
const NOTHING = Buffer.alloc(0);

export function handleRequest(raft: Raft, token: number, request: PeerRequest): void {
  switch (request.kind) {
    case 'vote':
      return handleVote(raft, token, request);
    case 'beginEpoch':
      return handleBeginEpoch(raft, token, request);
    case 'endEpoch':
      return handleEndEpoch(raft, token, request);
    case 'fetch':
      return handleFetch(raft, token, request);
    case 'fetchSnapshot':
      return handleFetchSnapshot(raft, token, request);
  }
}

/**
 * Whether both nodes have static voters. If not, the sender may know a voter change that this node has yet to fetch, so
 * this node's voters say nothing about the request.
 */
function isAmongStatic(raft: Raft, voterDirectoryId: string | undefined): boolean {
  return raft.isStatic && voterDirectoryId === undefined;
}

/** Rejects requests from an older epoch, and in a static quorum those from nodes that are not voters. */
function voterError(raft: Raft, nodeId: number, epoch: number, voterDirectoryId?: string): number {
  if (nodeId < 0 || epoch < 0) return ErrorCode.INVALID_REQUEST;
  if (epoch < raft.epoch) return ErrorCode.FENCED_LEADER_EPOCH;
  const isAccepted = raft.voters.has(nodeId) || !isAmongStatic(raft, voterDirectoryId);
  return isAccepted && nodeId !== raft.self ? ErrorCode.NONE : ErrorCode.INCONSISTENT_VOTER_SET;
}

/** The request is meant for a disk that this node no longer has. */
function isForOtherDisk(raft: Raft, voterDirectoryId: string | undefined): boolean {
  return voterDirectoryId !== undefined && voterDirectoryId !== raft.directoryId;
}

function handleVote(raft: Raft, token: number, request: VoteRequest): void {
  const { candidateId, isPreVote, voterDirectoryId } = request;
  let errorCode = voterError(raft, candidateId, request.epoch, voterDirectoryId);
  if (!raft.isVoter && isAmongStatic(raft, voterDirectoryId)) errorCode = ErrorCode.INCONSISTENT_VOTER_SET;
  if (isForOtherDisk(raft, voterDirectoryId)) errorCode = ErrorCode.INVALID_VOTER_KEY;
  if (request.endOffset < 0 || request.lastEpoch < 0 || request.lastEpoch > request.epoch) {
    errorCode = ErrorCode.INVALID_REQUEST;
  }
  let isGranted = false;
  if (errorCode === ErrorCode.NONE) {
    if (request.epoch > raft.epoch) raft.joinEpoch(request.epoch);
    isGranted = canGrant(raft, request);
    if (isGranted && !isPreVote && raft.votedId !== candidateId) {
      // Restarts the election timeout: the candidate gets time to win.
      raft.becomeUnattached(raft.epoch);
      raft.vote(candidateId, request.candidateDirectoryId);
    }
  }
  raft.emit({ kind: 'response', token, response: { kind: 'vote', errorCode, ...raft.leader, isGranted, isPreVote } });
}

function canGrant(raft: Raft, request: VoteRequest): boolean {
  const { role, votedId, votedDirectoryId = request.candidateDirectoryId } = raft;
  // This voter may have lost its disk, and cannot tell whether the candidate has everything that was committed.
  if (raft.log.endOffset === 0 && request.endOffset > 0 && raft.nowMs < raft.abstainsUntilMs) return false;
  const isUpToDate = isAsUpToDate(raft.log, { offset: request.endOffset, epoch: request.lastEpoch });
  if (request.isPreVote) {
    // A node that is in contact with its leader rejects every pre-vote.
    const hasLeader = role.kind === 'leader' || (role.kind === 'follower' && role.hasFetchedFromLeader);
    return isUpToDate && !hasLeader;
  }
  if (votedId >= 0) return votedId === request.candidateId && votedDirectoryId === request.candidateDirectoryId;
  return isUpToDate && raft.leaderId < 0 && role.kind !== 'resigned';
}

function handleBeginEpoch(raft: Raft, token: number, request: BeginEpochRequest): void {
  const { leaderId, epoch, voterDirectoryId } = request;
  let errorCode = voterError(raft, leaderId, epoch, voterDirectoryId);
  if (errorCode === ErrorCode.NONE && raft.isOtherLeader(leaderId, epoch)) errorCode = ErrorCode.INVALID_REQUEST;
  if (errorCode === ErrorCode.NONE) {
    raft.learn(leaderId, leaderId, epoch);
    raft.leaderHeard(leaderId);
    // As in Kafka, a node with a new disk still learns the leader from the request.
    if (isForOtherDisk(raft, voterDirectoryId)) errorCode = ErrorCode.INVALID_VOTER_KEY;
  }
  raft.emit({ kind: 'response', token, response: { kind: 'beginEpoch', errorCode, ...raft.leader } });
}

function handleEndEpoch(raft: Raft, token: number, request: EndEpochRequest): void {
  const { leaderId, epoch, preferredCandidates } = request;
  let errorCode = voterError(raft, leaderId, epoch);
  if (errorCode === ErrorCode.NONE && raft.isOtherLeader(leaderId, epoch)) errorCode = ErrorCode.INVALID_REQUEST;
  if (errorCode === ErrorCode.NONE) {
    raft.learn(leaderId, leaderId, epoch);
    const { role } = raft;
    if (role.kind === 'follower') {
      const rank = preferredCandidates.indexOf(raft.self);
      const isFirst = rank === 0;
      const backoffMs = isFirst ? 0 : raft.electionBackoffMs(rank < 0 ? preferredCandidates.length : rank);
      role.hasFetchedFromLeader = false;
      role.fetchDeadlineMs = Math.min(role.fetchDeadlineMs, raft.nowMs + backoffMs);
    }
  }
  raft.emit({ kind: 'response', token, response: { kind: 'endEpoch', errorCode, ...raft.leader } });
}

/** Returns NONE if this node is the leader of exactly that epoch. */
function leaderError(raft: Raft, epoch: number): number {
  if (epoch < raft.epoch) return ErrorCode.FENCED_LEADER_EPOCH;
  if (epoch > raft.epoch) return ErrorCode.UNKNOWN_LEADER_EPOCH;
  return raft.role.kind === 'leader' ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER;
}

function fetchResponse(raft: Raft, fields: Partial<FetchResponse>): FetchResponse {
  const { leaderId, epoch } = raft.leader;
  const {
    errorCode = ErrorCode.NONE,
    diverging = null,
    snapshotId = null,
    records = NOTHING,
    readFrom = null,
  } = fields;
  return {
    kind: 'fetch',
    errorCode,
    leaderId: fields.leaderId ?? leaderId,
    epoch,
    highWatermark: raft.highWatermark,
    logStartOffset: raft.log.startOffset,
    diverging,
    snapshotId,
    records,
    readFrom,
  };
}

function handleFetch(raft: Raft, token: number, request: FetchRequest): void {
  const { replicaId, epoch, fetchOffset, lastFetchedEpoch } = request;
  const response = (fields: Partial<FetchResponse>): void =>
    raft.emit({ kind: 'response', token, response: fetchResponse(raft, fields) });
  if (fetchOffset < 0 || lastFetchedEpoch < 0 || epoch < 0 || request.maxWaitMs < 0 || replicaId === raft.self) {
    return response({ errorCode: ErrorCode.INVALID_REQUEST });
  }
  const errorCode = leaderError(raft, epoch);
  const { role, log, nowMs } = raft;
  if (errorCode !== ErrorCode.NONE || role.kind !== 'leader') return response({ errorCode });
  role.voterHeard(replicaId, nowMs, request.directoryId);
  const position = validateFetchPosition(log, fetchOffset, lastFetchedEpoch);
  if (position.kind === 'diverging') return response({ diverging: position.end });
  if (position.kind === 'snapshot') return response({ snapshotId: position.id });
  role.fetched(replicaId, request.directoryId, fetchOffset, log.endOffset, nowMs);
  raft.raiseHighWatermark(role.committedOffset(log.flushedOffset));
  const fetch: ParkedFetch = { ...request, token, deadlineMs: nowMs + request.maxWaitMs };
  if (request.maxWaitMs === 0 || hasNews(raft, fetch)) return completeFetch(raft, fetch);
  for (const replaced of role.park(fetch)) completeFetch(raft, replaced);
}

/** There are new records for the fetcher, or a new high watermark. */
function hasNews(raft: Raft, fetch: ParkedFetch): boolean {
  return fetch.fetchOffset < raft.log.endOffset || fetch.highWatermark < raft.highWatermark;
}

function completeFetch(raft: Raft, { token, fetchOffset, maxBytes }: ParkedFetch): void {
  const readFrom = fetchOffset < raft.log.endOffset ? { offset: fetchOffset, maxBytes } : null;
  const records = readFrom === null ? NOTHING : null;
  raft.emit({ kind: 'response', token, response: fetchResponse(raft, { records, readFrom }) });
}

/** Call this when the log has grown or the high watermark has advanced. */
export function completeParkedFetches(raft: Raft): void {
  if (raft.role.kind !== 'leader') return;
  for (const fetch of raft.role.unpark((each) => hasNews(raft, each))) completeFetch(raft, fetch);
}

export function completeExpiredFetches(raft: Raft, role: LeaderRole): void {
  for (const fetch of role.unpark(({ deadlineMs }) => deadlineMs <= raft.nowMs)) completeFetch(raft, fetch);
}

/** Called when this node loses leadership. */
export function rejectParkedFetches(raft: Raft, role: LeaderRole): void {
  for (const { token } of role.unpark(() => true)) {
    const fields = { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, leaderId: -1 };
    raft.emit({ kind: 'response', token, response: fetchResponse(raft, fields) });
  }
}

function handleFetchSnapshot(raft: Raft, token: number, request: FetchSnapshotRequest): void {
  const { snapshotId, position } = request;
  const isValid = position >= 0 && request.epoch >= 0 && request.maxBytes > 0;
  const errorCode = isValid ? leaderError(raft, request.epoch) : ErrorCode.INVALID_REQUEST;
  const isServed = errorCode === ErrorCode.NONE && raft.role.kind === 'leader';
  if (isServed && raft.role.kind === 'leader') raft.role.voterHeard(request.replicaId, raft.nowMs, request.directoryId);
  const maxBytes = isServed ? request.maxBytes : 0;
  raft.emit({
    kind: 'response',
    token,
    response: {
      kind: 'fetchSnapshot',
      errorCode,
      ...raft.leader,
      snapshotId,
      position,
      size: 0,
      bytes: NOTHING,
      maxBytes,
    },
  });
}
