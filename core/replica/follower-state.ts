/**
 * The leader's view of one follower, derived from its fetches: its log end offset and when it was last caught up.
 *
 * A fetch at the leader's log end offset counts as caught up now. A fetch at the log end offset of the previous fetch
 * counts as caught up at that time (KIP-16). A follower that is always slightly behind therefore stays in the ISR.
 */
export const UNKNOWN_OFFSET = -1;
const NEVER = Number.NEGATIVE_INFINITY;

interface FollowerFetch {
  readonly fetchOffset: number;
  readonly logStartOffset: number;
  readonly brokerEpoch: number;
}

export class FollowerState {
  readonly brokerId: number;
  logEndOffset = UNKNOWN_OFFSET;
  logStartOffset = UNKNOWN_OFFSET;
  lastFetchMs = NEVER;
  lastCaughtUpMs = NEVER;
  /** From its last fetch; null before the first one. */
  brokerEpoch: number | null = null;
  /** The high watermark in the last response: a parked fetch completes as soon as there is a newer one. */
  lastSentHighWatermark = UNKNOWN_OFFSET;
  /** The leader's log end at the last fetch. */
  private leaderEndAtFetch = UNKNOWN_OFFSET;

  constructor(brokerId: number) {
    this.brokerId = brokerId;
  }

  /** Called when this broker becomes leader. ISR members get replica.lag.time.max.ms for their first fetch. */
  begin(isInSync: boolean, nowMs: number): void {
    this.lastCaughtUpMs = isInSync ? nowMs : NEVER;
  }

  /** Called when this broker stays leader in a new epoch. Followers outside the ISR must fetch before they can join. */
  beginEpoch(isInSync: boolean, nowMs: number, leaderEndOffset: number): void {
    this.leaderEndAtFetch = leaderEndOffset;
    this.lastFetchMs = isInSync ? nowMs : NEVER;
    this.lastCaughtUpMs = isInSync ? nowMs : NEVER;
  }

  /**
   * The controller removed it from the ISR (a failed disk, a shutdown): it has to fetch again before the high watermark
   * waits for it.
   */
  leaveInSync(): void {
    this.lastCaughtUpMs = NEVER;
  }

  fetched({ fetchOffset, logStartOffset, brokerEpoch }: FollowerFetch, leaderEndOffset: number, nowMs: number): void {
    if (fetchOffset >= leaderEndOffset) this.lastCaughtUpMs = Math.max(this.lastCaughtUpMs, nowMs);
    else if (fetchOffset >= this.leaderEndAtFetch) {
      this.lastCaughtUpMs = Math.max(this.lastCaughtUpMs, this.lastFetchMs);
    }
    this.logEndOffset = fetchOffset;
    this.logStartOffset = logStartOffset;
    this.brokerEpoch = brokerEpoch;
    this.leaderEndAtFetch = Math.max(this.leaderEndAtFetch, leaderEndOffset);
    this.lastFetchMs = nowMs;
  }

  isCaughtUp(leaderEndOffset: number, nowMs: number, lagTimeMaxMs: number): boolean {
    return this.logEndOffset === leaderEndOffset || nowMs - this.lastCaughtUpMs <= lagTimeMaxMs;
  }
}
