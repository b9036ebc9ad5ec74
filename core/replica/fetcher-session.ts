import { ErrorCode } from '../protocol/errors.ts';

/**
 * The follower's side of an incremental fetch session (KIP-227). It tracks the partitions in the leader's session, to
 * compute the next request.
 *
 * Invariant: after `answered`, the leader's session holds exactly the partitions of the last `next`. After any failure
 * the next request is a full fetch, which closes the old session.
 */
export interface WantedPartition {
  readonly key: string;
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly currentLeaderEpoch: number;
  readonly fetchOffset: number;
  readonly lastFetchedEpoch: number;
  readonly logStartOffset: number;
}

export interface SessionRequest {
  readonly sessionId: number;
  readonly sessionEpoch: number;
  readonly named: readonly WantedPartition[];
  readonly forgotten: readonly WantedPartition[];
}

const NO_SESSION = 0;
const FULL = 0;
const EPOCH_MAX = 0x7fff_ffff;
const NOTHING: ReadonlyMap<string, WantedPartition> = new Map();

export class FetcherSession {
  private id = NO_SESSION;
  private epoch = FULL;
  /** The partitions of the leader's session. */
  private known: ReadonlyMap<string, WantedPartition> = NOTHING;

  /** `wanted` must not be modified afterward. */
  next(wanted: ReadonlyMap<string, WantedPartition>): SessionRequest {
    const before = this.epoch === FULL ? NOTHING : this.known;
    this.known = wanted;
    const named: WantedPartition[] = [];
    for (const [key, each] of wanted) if (!isSame(before.get(key), each)) named.push(each);
    const forgotten: WantedPartition[] = [];
    for (const [key, each] of before) if (!wanted.has(key)) forgotten.push(each);
    return { sessionId: this.id, sessionEpoch: this.epoch, named, forgotten };
  }

  /** Returns false if the leader does not have the session, so a full fetch is needed. */
  answered(errorCode: number, sessionId: number): boolean {
    if (errorCode !== ErrorCode.NONE) {
      this.broken();
      return false;
    }
    if (sessionId === NO_SESSION) {
      this.id = NO_SESSION;
      this.epoch = FULL;
    } else {
      this.epoch = sessionId !== this.id || this.epoch === EPOCH_MAX ? 1 : this.epoch + 1;
      this.id = sessionId;
    }
    return true;
  }

  /** Resets the session after a lost request or a dropped response. The next request is a full fetch. */
  broken(): void {
    this.epoch = FULL;
  }
}

function isSame(a: WantedPartition | undefined, b: WantedPartition): boolean {
  return (
    a !== undefined &&
    a.fetchOffset === b.fetchOffset &&
    a.currentLeaderEpoch === b.currentLeaderEpoch &&
    a.lastFetchedEpoch === b.lastFetchedEpoch &&
    a.logStartOffset === b.logStartOffset
  );
}
