import { ZERO_UUID } from '../protocol/writer.ts';
import { LeaderRole } from './leader.ts';
import { Outbox } from './outbox.ts';
import type { QuorumSettings } from './quorum-settings.ts';
import type { Effect, ElectionState, HeardLeader, LeaderAndEpoch, PeerRequest, RaftEvent } from './raft-events.ts';
import type { RaftLog } from './raft-log.ts';
import { nextDeadlineMs, poll } from './raft-poll.ts';
import { completeParkedFetches, handleRequest, rejectParkedFetches } from './raft-requests.ts';
import { handleFailure, handleFlushed, handleInstalled, handleResponse } from './raft-responses.ts';
import { type Ballot, newBallot, newFetchState, type Role } from './roles.ts';
import type { VoterSet } from './voters.ts';

/**
 * The Raft core, in KRaft's variant where followers fetch (KIP-595). This file has the state and the role transitions.
 * Requests, responses and timeouts are handled in `raft-requests.ts`, `raft-responses.ts` and `raft-poll.ts`, and
 * voter changes in `raft-voters.ts`.
 *
 * The core is pure. Time, the log and random numbers are inputs, and `step` returns effects for the caller to execute.
 *
 * Invariants:
 * - The epoch and the high watermark never decrease, and a node votes once per epoch.
 * - The epoch and vote are persisted before anything that depends on them is sent: `step` always puts `persist` first.
 */
interface RaftOptions {
  readonly self: number;
  /** The id of this node's metadata log directory. */
  readonly directoryId?: string;
  /** The static voters, which apply while the log has no VotersRecord. */
  readonly voters: VoterSet;
  /** The ids under which requests are sent to the bootstrap servers. */
  readonly bootstrapIds?: readonly number[];
  readonly settings: QuorumSettings;
  readonly log: RaftLog;
  /** 0 ≤ x < 1. */
  readonly random: () => number;
  readonly election: ElectionState;
  readonly highWatermark: number;
  readonly nowMs: number;
}

/** The most role transitions in one step. A sole voter becomes leader after six. */
const POLLS_MAX = 20;
const ELECTION_BACKOFF_BASE_MS = 100;
const BACKOFF_DOUBLINGS_MAX = 10;
/** Long enough for the other voters to start and hold an election. */
const ABSTENTION_FETCH_TIMEOUTS = 3;

export class Raft {
  readonly self: number;
  readonly directoryId: string;
  /** The voters as of the start of the current step. */
  voters: VoterSet;
  others: readonly number[];
  readonly bootstrapIds: readonly number[];
  readonly settings: QuorumSettings;
  readonly log: RaftLog;
  role: Role;
  epoch: number;
  votedId: number;
  votedDirectoryId: string | undefined;
  /** Everything below is committed, as far as this node knows; −1: unknown. */
  highWatermark: number;
  /** Index into `others` and then `bootstrapIds`: where a node that looks for the leader fetches next. */
  nextPolledVoter = 0;
  /** The leader's high watermark, to be applied once the records that came with it are flushed. */
  highWatermarkAfterAppend = -1;
  nowMs: number;
  /** The leader that this node followed last; null when this node has led since. */
  lastLeader: HeardLeader | null = null;
  /** Until then, a voter that started with an empty disk votes only for candidates with an empty log. */
  readonly abstainsUntilMs: number;
  private readonly random: () => number;
  private readonly staticVoters: VoterSet;
  private effects: Effect[] = [];
  private persisted: ElectionState;
  /** The last epoch that this node led. It never leads it again. */
  private ledEpoch = -1;
  private reportedHighWatermark: number;
  private reported: LeaderAndEpoch & { readonly isLeader: boolean };
  private lastRequestId = 0;

  constructor(options: RaftOptions) {
    const { self, election, nowMs } = options;
    this.self = self;
    this.directoryId = options.directoryId ?? ZERO_UUID;
    this.staticVoters = options.voters;
    this.voters = options.log.latestVoters?.voters ?? options.voters;
    this.others = this.voters.except(self);
    this.bootstrapIds = options.bootstrapIds ?? [];
    this.settings = options.settings;
    this.log = options.log;
    this.random = options.random;
    this.persisted = election;
    this.nowMs = nowMs;
    // The log can be ahead of the file: the file is missing, or older.
    this.epoch = Math.max(election.epoch, options.log.lastEpoch);
    this.abstainsUntilMs = this.epoch === 0 ? nowMs + ABSTENTION_FETCH_TIMEOUTS * this.settings.fetchTimeoutMs : nowMs;
    const isCurrent = this.epoch === election.epoch;
    this.votedId = isCurrent ? election.votedId : -1;
    this.votedDirectoryId = isCurrent ? election.votedDirectoryId : undefined;
    this.highWatermark = options.highWatermark;
    this.reportedHighWatermark = options.highWatermark;
    const leaderId = isCurrent ? election.leaderId : -1;
    if (leaderId === self) this.ledEpoch = this.epoch;
    this.role = leaderId >= 0 && leaderId !== self ? this.newFollower(leaderId) : this.newUnattached();
    this.reported = { leaderId: -1, epoch: -1, isLeader: false };
  }

  get isVoter(): boolean {
    return this.voters.isVoter(this.self, this.directoryId);
  }

  /** Whether controller.quorum.voters decides who votes. */
  get isStatic(): boolean {
    return this.voters === this.staticVoters && this.voters.ids.length > 0;
  }

  /**
   * Whether this node starts elections. A removed voter does until its removal is committed, because its log may be the
   * only one that can win (section 4.2.2 of Ongaro's dissertation on Raft).
   */
  get isElectable(): boolean {
    if (this.isVoter) return true;
    const latest = this.log.latestVoters;
    return !!latest && latest.offset >= this.highWatermark && !!latest.previous?.isVoter(this.self, this.directoryId);
  }

  /** A leader resigns in the step after the one that commits its removal, so that it can acknowledge the removal. */
  get isRemovedLeader(): boolean {
    return this.isLeader && !this.isVoter && this.log.latestVoters!.offset < this.reportedHighWatermark;
  }

  get leaderId(): number {
    const { role } = this;
    if (role.kind === 'leader') return this.self;
    return role.kind === 'follower' ? role.leaderId : -1;
  }

  get leader(): LeaderAndEpoch {
    return { leaderId: this.leaderId, epoch: this.epoch };
  }

  /** This node leads, and all that was committed in earlier epochs is below the high watermark. */
  get isLeader(): boolean {
    return this.role.kind === 'leader' && this.highWatermark > this.role.epochStartOffset;
  }

  /** When `step` must next be called if no event arrives. */
  get nextDeadlineMs(): number {
    return nextDeadlineMs(this);
  }

  step(event: RaftEvent, nowMs: number): readonly Effect[] {
    this.nowMs = Math.max(this.nowMs, nowMs);
    this.adoptVoters();
    this.handle(event);
    let polls = 0;
    for (let before = null as Role | null; before !== this.role;) {
      if (++polls > POLLS_MAX)
        throw new Error(`state transitions do not settle; now ${this.role.kind} in epoch ${this.epoch}`);
      before = this.role;
      poll(this);
    }
    return this.takeEffects();
  }

  /** The log changes between steps, so its latest voters apply from the next step on. */
  private adoptVoters(): void {
    const voters = this.log.latestVoters?.voters ?? this.staticVoters;
    if (voters === this.voters) return;
    this.voters = voters;
    this.others = voters.except(this.self);
    const { role } = this;
    if (role.kind === 'leader') role.setVoters(voters, this.nowMs);
    else if (role.kind !== 'follower' && role.kind !== 'resigned') this.becomeUnattached(this.epoch);
  }

  private handle(event: RaftEvent): void {
    switch (event.kind) {
      case 'tick':
        return;
      case 'appended':
        return completeParkedFetches(this);
      case 'flushed':
        return handleFlushed(this, event.isRefused);
      case 'request':
        return handleRequest(this, event.token, event.request);
      case 'response':
        return handleResponse(this, event.id, event.from, event.response);
      case 'failed':
        return handleFailure(this, event.id, event.from, event.isUnreachable);
      case 'installed':
        return handleInstalled(this, event.snapshotId, event.isValid);
      case 'resign':
        if (this.role.kind === 'leader') this.becomeResigned();
    }
  }

  emit(effect: Effect): void {
    this.effects.push(effect);
  }

  /** Returns the request's id. */
  send(to: number, request: PeerRequest): number {
    const id = ++this.lastRequestId;
    this.emit({ kind: 'send', id, to, request });
    return id;
  }

  private takeEffects(): Effect[] {
    const { epoch, leaderId, votedId, votedDirectoryId, isLeader, highWatermark } = this;
    const effects = this.effects;
    this.effects = [];
    const before = this.persisted;
    // As in Kafka: a restarted node must see that it led this epoch, or it could lead it again.
    const persistedLeaderId = leaderId < 0 && this.ledEpoch === epoch ? this.self : leaderId;
    if (before.epoch !== epoch || before.leaderId !== persistedLeaderId || before.votedId !== votedId) {
      this.persisted = { epoch, leaderId: persistedLeaderId, votedId, votedDirectoryId };
      effects.unshift({ kind: 'persist', election: this.persisted });
    }
    if (highWatermark > this.reportedHighWatermark) {
      this.reportedHighWatermark = highWatermark;
      effects.push({ kind: 'highWatermark', offset: highWatermark });
    }
    const { reported } = this;
    if (reported.leaderId !== leaderId || reported.epoch !== epoch || reported.isLeader !== isLeader) {
      this.reported = { leaderId, epoch, isLeader };
      const effect: Effect = { kind: 'leader', leader: { leaderId, epoch }, isLeader };
      // A leader that was deposed must stop before the other effects are carried out.
      if (reported.isLeader) effects.unshift(effect);
      else effects.push(effect);
    }
    return effects;
  }

  electionTimeoutMs(): number {
    return this.settings.electionTimeoutMs * (1 + this.random());
  }

  /** A random backoff with a growing bound, so that candidates that split the vote do not collide again. */
  electionBackoffMs(lostElections: number): number {
    const boundMs = ELECTION_BACKOFF_BASE_MS * 2 ** Math.min(lostElections + 1, BACKOFF_DOUBLINGS_MAX);
    return this.random() * Math.min(boundMs, this.settings.electionBackoffMaxMs);
  }

  /** A request or response came from the leader itself. */
  leaderHeard(leaderId: number): void {
    this.lastLeader = { leaderId, heardMs: this.nowMs };
  }

  raiseHighWatermark(offset: number): void {
    const next = Math.min(offset, this.log.endOffset);
    if (next <= this.highWatermark) return;
    this.highWatermark = next;
    if (this.role.kind === 'leader') completeParkedFetches(this);
  }

  private enter(role: Role): void {
    if (this.role.kind === 'leader') {
      rejectParkedFetches(this, this.role);
      this.lastLeader = null;
    }
    this.role = role;
  }

  private raiseEpoch(epoch: number): void {
    if (epoch < this.epoch) throw new Error(`cannot go back from epoch ${this.epoch} to ${epoch}`);
    if (epoch > this.epoch) this.vote(-1);
    this.epoch = epoch;
  }

  vote(candidateId: number, directoryId?: string): void {
    this.votedId = candidateId;
    this.votedDirectoryId = directoryId;
  }

  private newBallot(): Ballot {
    return newBallot(this.isVoter ? this.self : null, this.others, this.nowMs);
  }

  private newUnattached(electionDeadlineMs = this.newElectionDeadlineMs()): Role {
    return { kind: 'unattached', electionDeadlineMs, fetch: newFetchState(this.nowMs) };
  }

  private newElectionDeadlineMs(): number {
    if (!this.isElectable) return Number.POSITIVE_INFINITY;
    return this.others.length === 0 ? this.nowMs : this.nowMs + this.electionTimeoutMs();
  }

  /** When this node would start an election if it stayed in its role. */
  private electionDueMs(): number {
    const { role } = this;
    if (!this.isElectable) return Number.POSITIVE_INFINITY;
    switch (role.kind) {
      case 'unattached':
        return role.electionDeadlineMs;
      case 'prospective':
      case 'candidate':
        return role.deadlineMs;
      case 'follower':
        return role.fetchDeadlineMs;
      case 'leader':
      case 'resigned':
        return this.newElectionDeadlineMs();
    }
  }

  private newFollower(leaderId: number): Role {
    return {
      kind: 'follower',
      leaderId,
      fetchDeadlineMs: this.nowMs + this.settings.fetchTimeoutMs,
      fetch: newFetchState(this.nowMs),
      hasFetchedFromLeader: false,
      snapshot: null,
    };
  }

  becomeUnattached(epoch: number): void {
    this.enter(this.newUnattached());
    this.raiseEpoch(epoch);
  }

  /**
   * Adopts a later epoch. The election deadline is kept, because otherwise other nodes' failed elections could postpone
   * this node's forever.
   */
  joinEpoch(epoch: number): void {
    this.enter(this.newUnattached(this.electionDueMs()));
    this.raiseEpoch(epoch);
  }

  becomeFollower(leaderId: number, epoch: number): void {
    if (leaderId === this.self)
      throw new Error(`node ${leaderId} is reported as the leader of epoch ${epoch}, but is not`);
    const { leader } = this;
    if (epoch === this.epoch && leader.leaderId >= 0 && leader.leaderId !== leaderId) {
      throw new Error(`nodes ${leader.leaderId} and ${leaderId} both lead epoch ${epoch}`);
    }
    this.enter(this.newFollower(leaderId));
    this.raiseEpoch(epoch);
  }

  /** Node `from` reports this leader and epoch. A newer epoch is adopted, and so is a leader where none was known. */
  learn(from: number, leaderId: number, epoch: number): void {
    if (epoch < this.epoch) return;
    const { role } = this;
    // In a pre-vote, followers that have not noticed yet still report the old leader: only the leader itself counts.
    const isDoubted = role.kind === 'prospective' && role.leaderId === leaderId && from !== leaderId;
    const isLeaderKnown = this.leaderId >= 0 || role.kind === 'resigned' || isDoubted;
    if (leaderId >= 0 && (epoch > this.epoch || !isLeaderKnown)) {
      if (leaderId !== this.self) this.becomeFollower(leaderId, epoch);
      else {
        // This node led the epoch before its restart: it has to wait for the next one.
        if (epoch > this.epoch) this.joinEpoch(epoch);
        if (this.votedId !== this.self) this.vote(this.self);
      }
    } else if (epoch > this.epoch) this.joinEpoch(epoch);
  }

  /** Whether this node knows another leader for that epoch. */
  isOtherLeader(leaderId: number, epoch: number): boolean {
    return epoch === this.epoch && this.leaderId >= 0 && this.leaderId !== leaderId;
  }

  becomeProspective(leaderId: number, lostElections: number): void {
    this.enter({
      kind: 'prospective',
      leaderId,
      ballot: this.newBallot(),
      deadlineMs: this.nowMs + this.electionTimeoutMs(),
      lostElections,
    });
  }

  becomeCandidate(lostElections: number): void {
    this.raiseEpoch(this.epoch + 1);
    this.vote(this.self, this.isStatic ? undefined : this.directoryId);
    this.enter({
      kind: 'candidate',
      ballot: this.newBallot(),
      deadlineMs: this.nowMs + this.electionTimeoutMs(),
      lostElections,
    });
  }

  becomeLeader(grantingVoters: readonly number[]): void {
    this.ledEpoch = this.epoch;
    this.enter(
      new LeaderRole({
        self: this.self,
        voters: this.voters,
        grantingVoters,
        epochStartOffset: this.log.endOffset,
        quorumTimeoutMs: this.settings.fetchTimeoutMs * 1.5,
        nowMs: this.nowMs,
      }),
    );
    this.emit({ kind: 'appendLeaderChange', epoch: this.epoch, grantingVoters });
  }

  becomeResigned(): void {
    const { role } = this;
    if (role.kind !== 'leader') throw new Error(`a ${role.kind} cannot resign`);
    this.enter({
      kind: 'resigned',
      outbox: new Outbox(this.others, this.nowMs),
      preferredCandidates: role.successors(),
      deadlineMs: this.nowMs + this.electionTimeoutMs(),
    });
  }
}
