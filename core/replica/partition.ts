import { type AppendOrigin, type AppendResult, rejected } from '../log/append-result.ts';
import type { Log } from '../log/log.ts';
import type { LogConfig } from '../log/log-config.ts';
import { ErrorCode } from '../protocol/errors.ts';
import { numberedName } from '../protocol/numbered-name.ts';
import { proposeInSync } from './in-sync-proposal.ts';
import { LeaderState } from './leader-state.ts';
import type { InSyncReplicaResult, Leadership, ReplicaContext } from './leadership.ts';
import { PartitionListeners } from './partition-listeners.ts';
import {
  divergence,
  divergingRead,
  type FollowerPosition,
  failedRead,
  type IsolationLevel,
  NO_OFFSET,
  type PartitionRead,
  type ReadingFollower,
  type ReadRequest,
  readLog,
} from './partition-read.ts';
import type { PartitionSnapshot } from './partition-snapshot.ts';
import type { ReadableReplica } from './replica-selector.ts';

/**
 * This broker's replica of a partition: its log, its leader and, while this broker is the leader, the followers and the
 * ISR.
 *
 * Invariants:
 * - The high watermark never decreases while this broker is leader. It is the smallest log end offset in the maximal
 *   ISR (`leader-state.ts`). The leader's own records count once flush.messages allows them to be acknowledged.
 * - The high watermark does not advance while the ISR is smaller than min.insync.replicas (KIP-966).
 * - Only the leader appends client records, under its current epoch. The epoch is in the epoch cache before its first
 *   record. Requests with another epoch get FENCED_LEADER_EPOCH or UNKNOWN_LEADER_EPOCH.
 * - Metadata with an older partition epoch is ignored.
 * - A pending commit is tied to the tenure (an unbroken period of leadership) in which it was appended. A leader that
 *   stepped down and was re-elected may have lost the records in between.
 * - Listeners are notified after every change of the high watermark, the leader or the log start offset.
 *
 * ISR changes are in `in-sync-proposal.ts`. The follower side is in `follower-log.ts` and `replica-fetcher.ts`.
 */
interface AppendOutcome {
  readonly result: AppendResult;
  /** With flush.messages: the append may be acknowledged once this has resolved. */
  readonly flushed: Promise<void> | null;
  /** For `commitState`. */
  readonly tenure: number;
}

interface PartitionOptions {
  readonly topic: string;
  readonly partition: number;
  readonly topicId: string;
  readonly log: Log;
  readonly leadership: Leadership;
  readonly context: ReplicaContext;
}

/** How a change of the metadata affects this broker's role. */
type RoleChange = 'elected' | 'resigned' | 'unchanged';

export class Partition {
  readonly topic: string;
  readonly partition: number;
  readonly topicId: string;
  private readonly context: ReplicaContext;
  private currentLog: Log;
  private leadership: Leadership;
  /** null unless this broker leads. */
  private leading: LeaderState | null = null;
  /** Incremented when this broker becomes leader, and when it stops. */
  private tenureCount = 0;
  /** The error code for requests after the replica was removed; null before. */
  private absence: number | null = null;
  /** The end offset of this broker's own log, as far as it counts for the high watermark. */
  private ownOffset = 0;
  private isAdvanceScheduled = false;
  private readonly listeners = new PartitionListeners();

  constructor({ topic, partition, topicId, log, leadership, context }: PartitionOptions) {
    this.topic = topic;
    this.partition = partition;
    this.topicId = topicId;
    this.context = context;
    this.currentLog = log;
    this.leadership = leadership;
    if (leadership.leader === context.nodeId) this.beginLeading(leadership);
    this.advance();
  }

  /** Replaced when the replica moves to another log directory, so do not keep it across an await. */
  get log(): Log {
    return this.currentLog;
  }

  /** Switches to `log`, a full copy in another log directory. */
  replaceLog(log: Log): void {
    this.currentLog = log;
  }

  /** Notifies parked requests that the log directory has failed. */
  logFailed(): void {
    this.notify();
  }

  reconfigure(config: LogConfig): void {
    this.log.config = config;
    this.advance();
  }

  get leader(): number {
    return this.leadership.leader;
  }

  get leaderEpoch(): number {
    return this.leadership.leaderEpoch;
  }

  get partitionEpoch(): number {
    return this.leadership.partitionEpoch;
  }

  get replicas(): readonly number[] {
    return this.leadership.replicas;
  }

  /** The ISR that the controller committed. */
  get inSyncReplicas(): readonly number[] {
    return this.leading?.inSync.committed ?? this.leadership.inSyncReplicas;
  }

  /** min.insync.replicas, but at most the number of replicas. */
  get minInSyncReplicas(): number {
    return Math.min(this.log.config.minInSyncReplicas, this.leadership.replicas.length);
  }

  get isLeader(): boolean {
    return this.leading !== null && this.absence === null;
  }

  get isUnderReplicated(): boolean {
    return this.isLeader && this.inSyncReplicas.length < this.leadership.replicas.length;
  }

  get isUnderMinInSync(): boolean {
    return this.isLeader && this.inSyncReplicas.length < this.minInSyncReplicas;
  }

  get isReassigning(): boolean {
    return this.leadership.addingReplicas.length > 0 || this.leadership.removingReplicas.length > 0;
  }

  get highWatermark(): number {
    return this.log.highWatermark;
  }

  /**
   * False for a new leader whose high watermark has not reached the start of its epoch: clients may have seen a higher
   * one from the previous leader.
   */
  get isWatermarkKnown(): boolean {
    return this.leading === null || this.log.highWatermark >= this.leading.epochStartOffset;
  }

  /** The end offset for consumers with this isolation level. */
  readableEnd(isolationLevel: IsolationLevel): number {
    return isolationLevel === 'read_committed' ? this.log.lastStableOffset : this.log.highWatermark;
  }

  /** Returns NONE if this broker leads the partition in that epoch. −1 matches any epoch. */
  check(currentLeaderEpoch: number): number {
    const problem = this.checkReplica(currentLeaderEpoch);
    if (problem !== ErrorCode.NONE) return problem;
    return this.isLeader ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER;
  }

  /** Returns NONE if this broker has a replica, as leader or follower, in that epoch. −1 matches any epoch. */
  checkReplica(currentLeaderEpoch: number): number {
    if (this.absence !== null) return this.absence;
    if (this.log.offline !== null) return ErrorCode.KAFKA_STORAGE_ERROR;
    if (currentLeaderEpoch < 0 || currentLeaderEpoch === this.leaderEpoch) return ErrorCode.NONE;
    return currentLeaderEpoch < this.leaderEpoch ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.UNKNOWN_LEADER_EPOCH;
  }

  /** Appends one batch. Sets base offset and leader epoch in `records`, and does not keep it. */
  append(records: Buffer, acks: number, origin: AppendOrigin): AppendOutcome {
    const { tenureCount: tenure } = this;
    const problem = this.check(NO_OFFSET);
    if (problem !== ErrorCode.NONE) return { result: rejected(problem, ''), flushed: null, tenure };
    if (acks === -1 && this.isUnderMinInSync) {
      const message = `${this.inSyncReplicas.length} replicas are in sync, min.insync.replicas is ${this.minInSyncReplicas}.`;
      return { result: rejected(ErrorCode.NOT_ENOUGH_REPLICAS, message), flushed: null, tenure };
    }
    const result = this.log.append(records, this.leaderEpoch, origin);
    if (result.kind === 'rejected') return { result, flushed: null, tenure };
    const endOffset = this.log.logEndOffset;
    const flushed = this.log.flushAfterAppend();
    if (flushed === null) this.acknowledgeOwn(endOffset);
    else {
      flushed.then(
        () => {
          if (this.tenureCount === tenure) this.acknowledgeOwn(endOffset);
        },
        () => this.notify(), // The log is offline now.
      );
    }
    this.listeners.appended();
    return { result, flushed, tenure };
  }

  private acknowledgeOwn(offset: number): void {
    if (offset > this.ownOffset) this.ownOffset = offset;
    this.advance();
  }

  /**
   * The outcome of an append with acks=all that ends at `endOffset`: NONE, an error code, or null while it is pending.
   */
  commitState(tenure: number, endOffset: number): number | null {
    const { leading } = this;
    if (leading === null || tenure !== this.tenureCount) {
      const problem = this.check(NO_OFFSET);
      return problem === ErrorCode.NONE ? ErrorCode.NOT_LEADER_OR_FOLLOWER : problem;
    }
    if (this.log.highWatermark >= endOffset) {
      const isEnough = leading.inSync.maximal.length >= this.minInSyncReplicas;
      return isEnough ? ErrorCode.NONE : ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND;
    }
    const problem = this.check(NO_OFFSET);
    return problem === ErrorCode.NONE ? null : problem;
  }

  private advance(): void {
    const { leading, log } = this;
    if (leading === null || this.absence !== null || this.isUnderMinInSync) return;
    const committed = leading.replicatedOffset(this.ownOffset, log.logEndOffset);
    if (committed > log.highWatermark && log.updateHighWatermark(committed)) this.notify();
    if (committed < this.ownOffset) this.scheduleAdvance(leading);
  }

  /** A replica that has stopped fetching triggers no advance, so a timer has to. */
  private scheduleAdvance(leading: LeaderState): void {
    const waitMs = this.isAdvanceScheduled ? null : leading.msUntilSilent(this.log.logEndOffset);
    if (waitMs === null) return;
    this.isAdvanceScheduled = true;
    this.context.after(waitMs, () => {
      this.isAdvanceScheduled = false;
      this.advance();
    });
  }

  /** Reads, and changes nothing: a follower's position is recorded by `followerFetched`. */
  read(request: ReadRequest): PartitionRead {
    const { fetchOffset: offset, follower } = request;
    const problem = this.checkReader(request);
    if (problem !== ErrorCode.NONE) return failedRead(problem);
    const { log } = this;
    const diverging = divergence(log, offset, request.lastFetchedEpoch);
    if (typeof diverging === 'number') return failedRead(diverging);
    if (diverging !== null) return divergingRead(log, diverging);
    const end = follower === undefined ? this.readableEnd(request.isolationLevel) : log.logEndOffset;
    return readLog(log, request, end);
  }

  private checkReader({ follower, allowsFollower, currentLeaderEpoch }: ReadRequest): number {
    if (follower !== undefined) return this.checkFetch(follower, currentLeaderEpoch);
    return allowsFollower === true ? this.checkReplica(currentLeaderEpoch) : this.check(currentLeaderEpoch);
  }

  private checkFollower({ brokerId, brokerEpoch }: ReadingFollower, currentLeaderEpoch: number): number {
    if (this.leading?.follower(brokerId) === undefined) {
      // The follower's metadata differs from this broker's, so it should retry.
      return currentLeaderEpoch >= 0 ? ErrorCode.UNKNOWN_LEADER_EPOCH : ErrorCode.NOT_LEADER_OR_FOLLOWER;
    }
    const liveEpoch = this.context.brokers.liveEpochOf(brokerId);
    const isFormerSelf = brokerEpoch !== -1 && liveEpoch !== null && liveEpoch > brokerEpoch;
    return isFormerSelf ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.NONE;
  }

  /** Records a follower's fetch offset. Ignored if the fetch is rejected or the log diverges. */
  followerFetched(follower: ReadingFollower, position: FollowerPosition): void {
    const { log } = this;
    const { fetchOffset } = position;
    if (this.checkFetch(follower, position.currentLeaderEpoch) !== ErrorCode.NONE) return;
    if (fetchOffset < log.logStartOffset || fetchOffset > log.logEndOffset) return;
    if (divergence(log, fetchOffset, position.lastFetchedEpoch) !== null) return;
    this.updateFollower(follower, position);
  }

  private updateFollower(
    { brokerId, brokerEpoch }: ReadingFollower,
    { fetchOffset, logStartOffset }: FollowerPosition,
  ): void {
    const leading = this.leading!;
    const follower = leading.follower(brokerId)!;
    const startBefore = follower.logStartOffset;
    const fetch = { fetchOffset, logStartOffset, brokerEpoch };
    follower.fetched(fetch, this.log.logEndOffset, this.context.nowMs());
    if (leading.mayJoin(follower, this.log.highWatermark)) {
      proposeInSync(this, this.context, leading, leading.inSync.expand(brokerId));
    }
    this.advance();
    if (follower.logStartOffset !== startBefore) this.notify();
  }

  /** A cheap check that returns NONE if the follower may fetch in that epoch. */
  checkFetch(follower: ReadingFollower, currentLeaderEpoch: number): number {
    const problem = this.check(currentLeaderEpoch);
    return problem === ErrorCode.NONE ? this.checkFollower(follower, currentLeaderEpoch) : problem;
  }

  /** Followers in the ISR that have `offset`, from which a consumer could read (KIP-392). */
  readableReplicas(offset: number): readonly ReadableReplica[] {
    const { leading } = this;
    if (leading === null) return [];
    return [...leading.all()].filter(
      ({ brokerId, logStartOffset, logEndOffset }) =>
        leading.inSync.committed.includes(brokerId) && logEndOffset >= offset && logStartOffset <= offset,
    );
  }

  /** Records the high watermark that was sent to the follower. */
  noteSent(brokerId: number, highWatermark: number): void {
    const follower = this.leading?.follower(brokerId);
    if (follower !== undefined) follower.lastSentHighWatermark = highWatermark;
  }

  /** Whether there is a newer high watermark than the one last sent to the follower. */
  isBehindWatermark(brokerId: number): boolean {
    const follower = this.leading?.follower(brokerId);
    return follower !== undefined && follower.lastSentHighWatermark < this.log.highWatermark;
  }

  /** Proposes removing replicas that have lagged for replica.lag.time.max.ms. Called twice per such interval. */
  checkLag(): void {
    const { leading } = this;
    if (leading === null || this.absence !== null || this.log.offline !== null) return;
    const outOfSync = leading.outOfSync(this.log.logEndOffset);
    if (outOfSync.length > 0) proposeInSync(this, this.context, leading, leading.inSync.shrink(outOfSync));
    this.advance();
  }

  /** Whether the state that proposed a change is still current when the controller responds. */
  isWaiting(leading: LeaderState): boolean {
    return this.leading === leading && this.absence === null;
  }

  inSyncCommitted(
    leading: LeaderState,
    answer: Required<Pick<InSyncReplicaResult, 'inSyncReplicas' | 'partitionEpoch'>>,
  ): void {
    leading.commitInSync(answer.inSyncReplicas);
    this.leadership = { ...this.leadership, ...answer };
    this.advance();
    this.notify();
  }

  inSyncRefused(leading: LeaderState): void {
    leading.inSync.withdraw();
    this.advance();
    this.notify();
  }

  /**
   * Deletes records below `offset` (−1: the high watermark). Returns an error code and the low watermark, below which
   * every live replica has deleted them.
   */
  deleteRecords(offset: number): {
    readonly errorCode: number;
    readonly lowWatermark: number;
    readonly offset: number;
  } {
    const problem = this.check(NO_OFFSET);
    if (problem !== ErrorCode.NONE) return { errorCode: problem, lowWatermark: NO_OFFSET, offset };
    const until = offset === -1 ? this.log.highWatermark : offset;
    const refused = this.log.deleteRecordsBefore(until);
    if (refused !== null) return { errorCode: refused.errorCode, lowWatermark: NO_OFFSET, offset };
    this.notify();
    return { errorCode: ErrorCode.NONE, lowWatermark: this.lowWatermark, offset: until };
  }

  get lowWatermark(): number {
    return this.leading?.lowWatermark(this.log.logStartOffset) ?? this.log.logStartOffset;
  }

  /** Applies metadata, unless it is older than what is known. */
  changeLeadership(leadership: Leadership): RoleChange {
    if (leadership.leaderEpoch < this.leaderEpoch || leadership.partitionEpoch < this.partitionEpoch)
      return 'unchanged';
    // Known already from the response to AlterPartition; the next change may be pending.
    if (leadership.partitionEpoch === this.partitionEpoch && leadership.leaderEpoch === this.leaderEpoch) {
      return 'unchanged';
    }
    const isNewEpoch = leadership.leaderEpoch > this.leaderEpoch;
    const wasLeader = this.leading !== null;
    const isLeader = leadership.leader === this.context.nodeId;
    this.leadership = leadership;
    if (isLeader && this.leading !== null) {
      this.leading.update(leadership);
      if (isNewEpoch) {
        this.beginEpoch(leadership.leaderEpoch);
        this.leading.beginEpoch(leadership.inSyncReplicas, this.log.logEndOffset);
      }
    } else if (isLeader) this.beginLeading(leadership);
    else if (wasLeader) {
      this.leading = null;
      this.tenureCount++;
    }
    this.advance();
    this.notify();
    if (isLeader === wasLeader) return 'unchanged';
    return isLeader ? 'elected' : 'resigned';
  }

  private beginLeading(leadership: Leadership): void {
    const { log } = this;
    this.tenureCount++;
    this.beginEpoch(leadership.leaderEpoch);
    this.ownOffset = log.logEndOffset;
    this.leading = new LeaderState(this.context, leadership, log.logEndOffset);
  }

  /**
   * Adds the epoch to the epoch cache before it has records. A follower may have records of an intermediate epoch, and
   * must be able to find its truncation point. With no records and no followers, the first append adds it.
   */
  private beginEpoch(leaderEpoch: number): void {
    const { log } = this;
    const isAlone = this.leadership.replicas.length === 1;
    if (log.offline !== null || (isAlone && log.logEndOffset === log.logStartOffset)) return;
    log.epochs.assign(leaderEpoch, log.logEndOffset);
  }

  /**
   * Called when the topic is deleted or the replica reassigned. Later calls are rejected, and parked requests are
   * notified.
   */
  markDeleted(isElsewhere = false): void {
    this.absence = isElsewhere ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    this.leading = null;
    this.tenureCount++;
    this.notify();
    this.listeners.clear();
  }

  /** Called after a follower has adopted the leader's high watermark or log start offset. */
  followed(): void {
    this.notify();
  }

  /** Notifies of every new high watermark, log start and leader. Returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void {
    return this.listeners.onChange(listener);
  }

  /** Notifies of appends too: for parked fetches of followers. */
  get appends(): { subscribe(listener: () => void): () => void } {
    return { subscribe: (listener) => this.listeners.onAppend(listener) };
  }

  private notify(): void {
    this.listeners.changed();
  }

  /** For inspection and invariants. */
  inspect(): PartitionSnapshot {
    const { log, leading, leadership } = this;
    return {
      ...leadership,
      topic: this.topic,
      partition: this.partition,
      role: this.absence !== null ? 'deleted' : leading !== null ? 'leader' : 'follower',
      inSyncReplicas: this.inSyncReplicas,
      maximalInSyncReplicas: leading?.inSync.maximal ?? leadership.inSyncReplicas,
      logStartOffset: log.logStartOffset,
      highWatermark: log.highWatermark,
      logEndOffset: log.logEndOffset,
      epochs: log.epochs.entries,
      followers: leading === null ? [] : [...leading.all()].map((each) => ({ ...each })),
    };
  }
}

/** Unique in the cluster, also after a topic was deleted and created again. */
export function keyOf({ topicId, partition }: { readonly topicId: string; readonly partition: number }): string {
  return numberedName(topicId, partition);
}
