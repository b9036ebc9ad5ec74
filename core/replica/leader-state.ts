import { FollowerState, UNKNOWN_OFFSET } from './follower-state.ts';
import { InSyncReplicas } from './in-sync-replicas.ts';
import type { Leadership, ReplicaContext } from './leadership.ts';

/** A live follower fetches more often: replica.fetch.wait.max.ms is half of this. */
const SILENCE_MS_MAX = 1000;

/**
 * The leader-only state of a partition: followers, the ISR and the epoch start offset. It exists while this broker is
 * leader. `partition.ts` owns the log and the high watermark.
 */
export class LeaderState {
  readonly inSync: InSyncReplicas;
  /** The log end offset when the leader epoch began. */
  epochStartOffset: number;
  private readonly context: ReplicaContext;
  private readonly followers = new Map<number, FollowerState>();

  constructor(context: ReplicaContext, leadership: Leadership, logEndOffset: number) {
    this.context = context;
    this.epochStartOffset = logEndOffset;
    this.inSync = new InSyncReplicas(leadership.inSyncReplicas);
    this.assign(leadership);
    const nowMs = context.nowMs();
    for (const follower of this.followers.values()) {
      follower.begin(leadership.inSyncReplicas.includes(follower.brokerId), nowMs);
    }
  }

  follower(brokerId: number): FollowerState | undefined {
    return this.followers.get(brokerId);
  }

  all(): Iterable<FollowerState> {
    return this.followers.values();
  }

  /** Newer metadata of the partition, which this broker still leads. */
  update(leadership: Leadership): void {
    this.assign(leadership);
    this.commitInSync(leadership.inSyncReplicas);
  }

  /** The controller committed this ISR. Removed replicas have to fetch again before they count as catching up. */
  commitInSync(inSyncReplicas: readonly number[]): void {
    for (const brokerId of this.inSync.committed) {
      if (!inSyncReplicas.includes(brokerId)) this.followers.get(brokerId)?.leaveInSync();
    }
    this.inSync.commit(inSyncReplicas);
  }

  /** In the order of assignment, which makes iteration deterministic. */
  private assign({ replicas }: Leadership): void {
    const before = new Map(this.followers);
    this.followers.clear();
    for (const brokerId of replicas) {
      if (brokerId === this.context.nodeId) continue;
      this.followers.set(brokerId, before.get(brokerId) ?? new FollowerState(brokerId));
    }
  }

  beginEpoch(inSyncReplicas: readonly number[], logEndOffset: number): void {
    this.epochStartOffset = logEndOffset;
    const nowMs = this.context.nowMs();
    for (const follower of this.followers.values()) {
      follower.beginEpoch(inSyncReplicas.includes(follower.brokerId), nowMs, logEndOffset);
    }
  }

  /**
   * The smallest log end offset of the maximal ISR. A replica that has caught up and is about to join the ISR counts
   * too: otherwise the high watermark could stay ahead of it, and it would never join. One that has stopped fetching
   * does not hold back the high watermark (in Kafka it does for replica.lag.time.max.ms).
   */
  replicatedOffset(ownOffset: number, logEndOffset: number): number {
    const { maximal } = this.inSync;
    let offset = ownOffset;
    for (const follower of this.followers.values()) {
      if (follower.logEndOffset >= offset) continue;
      if (maximal.includes(follower.brokerId) || this.isAboutToJoin(follower, logEndOffset))
        offset = follower.logEndOffset;
    }
    return offset;
  }

  private isAboutToJoin(follower: FollowerState, logEndOffset: number): boolean {
    const { context } = this;
    const [nowMs, lagTimeMaxMs] = [context.nowMs(), context.lagTimeMaxMs()];
    return (
      nowMs - follower.lastFetchMs <= SILENCE_MS_MAX &&
      follower.isCaughtUp(logEndOffset, nowMs, lagTimeMaxMs) &&
      this.isEligible(follower)
    );
  }

  /**
   * The time until a catching-up replica that holds back the high watermark counts as silent, or null if there is none.
   */
  msUntilSilent(logEndOffset: number): number | null {
    const { maximal } = this.inSync;
    if (maximal.length > this.followers.size) return null;
    let untilMs: number | null = null;
    for (const follower of this.followers.values()) {
      if (maximal.includes(follower.brokerId) || follower.logEndOffset >= logEndOffset) continue;
      if (!this.isAboutToJoin(follower, logEndOffset)) continue;
      const leftMs = SILENCE_MS_MAX + 1 - (this.context.nowMs() - follower.lastFetchMs);
      untilMs = Math.max(untilMs ?? 0, leftMs);
    }
    return untilMs;
  }

  private isEligible({ brokerId, brokerEpoch }: FollowerState): boolean {
    return brokerEpoch !== null && this.context.brokers.isEligible(brokerId, brokerEpoch);
  }

  /**
   * Whether a replica has reached the high watermark and the epoch start offset, and so may join the ISR. Call it only
   * right after its fetch, because a dead replica could also qualify while the high watermark is stalled.
   */
  mayJoin(follower: FollowerState, highWatermark: number): boolean {
    if (this.inSync.pending !== null || this.inSync.committed.includes(follower.brokerId)) return false;
    const hasAll = follower.logEndOffset >= highWatermark && follower.logEndOffset >= this.epochStartOffset;
    return hasAll && this.isEligible(follower);
  }

  /** Members of the ISR that lag behind. */
  outOfSync(logEndOffset: number): number[] {
    if (this.inSync.pending !== null) return [];
    const { nodeId } = this.context;
    const nowMs = this.context.nowMs();
    const lagTimeMaxMs = this.context.lagTimeMaxMs();
    return this.inSync.committed.filter((brokerId) => {
      const follower = this.followers.get(brokerId);
      return brokerId !== nodeId && follower?.isCaughtUp(logEndOffset, nowMs, lagTimeMaxMs) !== true;
    });
  }

  /** Adds the broker epoch of each replica's last fetch, or −1 if it has not fetched from this leader. */
  withEpochs(inSyncReplicas: readonly number[]): { readonly brokerId: number; readonly brokerEpoch: number }[] {
    return inSyncReplicas.map((brokerId) => ({
      brokerId,
      brokerEpoch:
        brokerId === this.context.nodeId
          ? this.context.brokerEpoch()
          : (this.followers.get(brokerId)?.brokerEpoch ?? UNKNOWN_OFFSET),
    }));
  }

  /** The smallest log start offset of the live replicas: records below are deleted everywhere. */
  lowWatermark(logStartOffset: number): number {
    let lowest = logStartOffset;
    for (const follower of this.followers.values()) {
      if (follower.logStartOffset < lowest && this.context.brokers.liveEpochOf(follower.brokerId) !== null) {
        lowest = follower.logStartOffset;
      }
    }
    return lowest;
  }
}
