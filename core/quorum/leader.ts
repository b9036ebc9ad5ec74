import { ZERO_UUID } from '../protocol/writer.ts';
import { Outbox } from './outbox.ts';
import type { VoterSet } from './voters.ts';

/**
 * The leader's view of the other replicas: their flushed offsets and last fetch times.
 *
 * Invariants:
 * - An offset is committed once a majority of voters has flushed it and a record of this epoch is below it (Raft
 *   §5.4.2).
 * - At most one fetch per replica is parked, for at most its maxWaitMs.
 */
export interface Replica {
  /** The replica has flushed everything below this offset. −1 until its first fetch. */
  endOffset: number;
  lastFetchMs: number;
  /** When it was last caught up with the leader, or −1. */
  lastCaughtUpMs: number;
  /** The leader's log end at its last fetch. */
  leaderEndOffset: number;
  directoryId: string;
}

/** A fetch that waits for new records or a new high watermark. */
export interface ParkedFetch {
  readonly token: number;
  readonly replicaId: number;
  readonly fetchOffset: number;
  readonly highWatermark: number;
  readonly maxBytes: number;
  readonly deadlineMs: number;
}

const OBSERVER_EXPIRY_MS = 300_000;
const OBSERVERS_MAX = 10_000;
/** Fetches without a replica id, whose senders cannot be distinguished. */
const ANONYMOUS_PARKED_MAX = 100;

export class LeaderRole {
  readonly kind = 'leader';
  /** The offset of the epoch's first record. */
  readonly epochStartOffset: number;
  readonly grantingVoters: readonly number[];
  /** BeginQuorumEpoch requests to the other voters. */
  readonly outbox: Outbox;
  readonly voters = new Map<number, Replica>();
  readonly observers = new Map<number, Replica>();
  parked: ParkedFetch[] = [];
  /** Voters that have fetched since the last time a majority had. */
  private readonly heard = new Set<number>();
  private readonly self: number;
  private voterSet: VoterSet;
  private readonly quorumTimeoutMs: number;
  private quorumDeadline: number;

  constructor(options: {
    readonly self: number;
    readonly voters: VoterSet;
    readonly grantingVoters: readonly number[];
    readonly epochStartOffset: number;
    readonly quorumTimeoutMs: number;
    readonly nowMs: number;
  }) {
    const { self, voters, nowMs } = options;
    const others = voters.except(self);
    for (const id of others) this.voters.set(id, newReplica());
    this.epochStartOffset = options.epochStartOffset;
    this.grantingVoters = options.grantingVoters;
    this.outbox = new Outbox(others, nowMs);
    this.self = self;
    this.voterSet = voters;
    this.quorumTimeoutMs = options.quorumTimeoutMs;
    this.quorumDeadline = nowMs + options.quorumTimeoutMs;
  }

  /** Adopts a new voter set. A replica keeps its progress when it changes between voter and observer. */
  setVoters(voters: VoterSet, nowMs: number): void {
    for (const [id, replica] of this.voters) {
      if (voters.has(id)) continue;
      this.voters.delete(id);
      this.outbox.remove(id);
      if (replica.lastFetchMs >= 0 && !this.observers.has(id)) this.observers.set(id, replica);
    }
    for (const id of voters.except(this.self)) {
      if (this.voters.has(id)) continue;
      const observer = this.observers.get(id);
      this.voters.set(id, observer !== undefined && voters.isVoter(id, observer.directoryId) ? observer : newReplica());
      this.observers.delete(id);
      this.outbox.add(id, nowMs);
    }
    this.voterSet = voters;
    this.heard.clear();
    this.quorumDeadline = nowMs + this.quorumTimeoutMs;
  }

  /** When the leader resigns unless a majority has fetched (check quorum). */
  get quorumDeadlineMs(): number {
    return this.voters.size === 0 ? Number.POSITIVE_INFINITY : this.quorumDeadline;
  }

  /** Records a fetch by a voter. */
  voterHeard(replicaId: number, nowMs: number, directoryId?: string): void {
    if (this.voter(replicaId, directoryId) === undefined) return;
    this.heard.add(replicaId);
    if (this.heard.size + (this.isVoter ? 1 : 0) < this.voterSet.majority) return;
    this.heard.clear();
    this.quorumDeadline = nowMs + this.quorumTimeoutMs;
  }

  /** Records that a replica has everything below `fetchOffset`. */
  fetched(replicaId: number, directoryId: string, fetchOffset: number, logEndOffset: number, nowMs: number): void {
    const replica = this.voter(replicaId, directoryId) ?? this.observer(replicaId, directoryId, nowMs);
    if (replica === null) return;
    if (fetchOffset >= logEndOffset) replica.lastCaughtUpMs = nowMs;
    else if (replica.lastFetchMs >= 0 && fetchOffset >= replica.leaderEndOffset) {
      replica.lastCaughtUpMs = Math.max(replica.lastCaughtUpMs, replica.lastFetchMs);
    }
    replica.endOffset = fetchOffset;
    replica.lastFetchMs = nowMs;
    replica.leaderEndOffset = logEndOffset;
    replica.directoryId = directoryId;
  }

  /** False from the moment the leader appends its own removal. */
  private get isVoter(): boolean {
    return this.voterSet.has(this.self);
  }

  private voter(replicaId: number, directoryId: string | undefined): Replica | undefined {
    return this.voterSet.isVoter(replicaId, directoryId) ? this.voters.get(replicaId) : undefined;
  }

  private observer(replicaId: number, directoryId: string, nowMs: number): Replica | null {
    if (replicaId < 0) return null;
    const known = this.observers.get(replicaId);
    if (known?.directoryId === directoryId) return known;
    this.observers.delete(replicaId);
    for (const [id, { lastFetchMs }] of this.observers) {
      if (nowMs - lastFetchMs > OBSERVER_EXPIRY_MS) this.observers.delete(id);
    }
    if (this.observers.size >= OBSERVERS_MAX) return null;
    const replica = newReplica();
    this.observers.set(replicaId, replica);
    return replica;
  }

  /**
   * The offset that a majority has flushed, counting the leader at `flushedOffset` if it is a voter. −1 until that
   * includes a record of this epoch.
   */
  committedOffset(flushedOffset: number): number {
    const offsets = this.isVoter ? [flushedOffset] : [];
    for (const { endOffset } of this.voters.values()) offsets.push(endOffset);
    const offset = offsets.sort((a, b) => b - a)[this.voterSet.majority - 1]!;
    return offset > this.epochStartOffset ? offset : -1;
  }

  /** Returns the parked fetches that it replaces. */
  park(fetch: ParkedFetch): ParkedFetch[] {
    const isOld = (each: ParkedFetch) => each.replicaId === fetch.replicaId;
    const same = this.parked.filter(isOld);
    const replaced = fetch.replicaId >= 0 ? same : same.slice(0, Math.max(0, same.length + 1 - ANONYMOUS_PARKED_MAX));
    this.parked = this.parked.filter((each) => !replaced.includes(each));
    this.parked.push(fetch);
    return replaced;
  }

  /** Removes and returns the fetches for which `isDone` is true. */
  unpark(isDone: (fetch: ParkedFetch) => boolean): ParkedFetch[] {
    if (this.parked.length === 0) return this.parked;
    const done = this.parked.filter(isDone);
    if (done.length > 0) this.parked = this.parked.filter((each) => !done.includes(each));
    return done;
  }

  get nextParkedDeadlineMs(): number {
    return this.parked.reduce((least, { deadlineMs }) => Math.min(least, deadlineMs), Number.POSITIVE_INFINITY);
  }

  /** The other voters, those with the longest logs first. */
  successors(): number[] {
    return [...this.voters].sort(([, a], [, b]) => b.endOffset - a.endOffset).map(([id]) => id);
  }
}

function newReplica(): Replica {
  return { endOffset: -1, lastFetchMs: -1, lastCaughtUpMs: -1, leaderEndOffset: -1, directoryId: ZERO_UUID };
}
