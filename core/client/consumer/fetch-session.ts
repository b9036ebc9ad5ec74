import { ErrorCode } from '../../protocol/errors.ts';

/**
 * The client side of an incremental fetch session (KIP-227). Both sides remember the partitions and offsets, so that
 * requests and responses contain only changes.
 *
 *     full, epoch 0 ─ response with an ID ─→ epoch 1, 2, …: changed and forgotten partitions ─ error ─→ full again
 *
 * Invariant: after `request`, the broker fetches exactly the requested partitions. No I/O happens here.
 *
 * A session uses broker memory and helps only when most partitions are idle, so it is used only for many partitions.
 */
export interface PartitionFetch {
  readonly partition: number;
  readonly fetchOffset: number;
  readonly currentLeaderEpoch: number;
  readonly lastFetchedEpoch: number;
}

export interface TopicFetch<W extends PartitionFetch = PartitionFetch> {
  readonly topic: string;
  readonly topicId: string;
  readonly partitions: readonly W[];
}

export const SESSION_PARTITIONS_MIN = 10;
const NO_SESSION_EPOCH = -1;
const FULL_EPOCH = 0;
const EPOCH_MAX = 0x7fff_ffff;

interface Known extends PartitionFetch {
  readonly topic: string;
  readonly topicId: string;
}

export class FetchSession {
  private id = 0;
  private epoch = FULL_EPOCH;
  private known = new Map<string, Known>();
  /** The broker's session state after the request in flight. */
  private next = new Map<string, Known>();

  /** Builds the session and partition fields of a Fetch request. */
  request<W extends PartitionFetch>(wanted: readonly TopicFetch<W>[]) {
    if (this.epoch === FULL_EPOCH) {
      const count = wanted.reduce((sum, { partitions }) => sum + partitions.length, 0);
      const isFew = count < SESSION_PARTITIONS_MIN;
      if (isFew) return { sessionId: this.id, sessionEpoch: NO_SESSION_EPOCH, topics: wanted, forgottenTopicsData: [] };
    }
    this.next = new Map();
    for (const { topic, topicId, partitions } of wanted) {
      for (const { partition, fetchOffset, currentLeaderEpoch, lastFetchedEpoch } of partitions) {
        const known = { topic, topicId, partition, fetchOffset, currentLeaderEpoch, lastFetchedEpoch };
        this.next.set(`${topicId}/${topic}-${partition}`, known);
      }
    }
    if (this.epoch === FULL_EPOCH)
      return { sessionId: this.id, sessionEpoch: FULL_EPOCH, topics: wanted, forgottenTopicsData: [] };
    const topics = wanted
      .map((each) => ({
        ...each,
        partitions: each.partitions.filter((wish) =>
          this.isNews(`${each.topicId}/${each.topic}-${wish.partition}`, wish),
        ),
      }))
      .filter(({ partitions }) => partitions.length > 0);
    const forgotten = new Map<string, { topic: string; topicId: string; partitions: number[] }>();
    for (const [key, { topic, topicId, partition }] of this.known) {
      if (this.next.has(key)) continue;
      const group = forgotten.get(`${topicId}/${topic}`) ?? { topic, topicId, partitions: [] };
      forgotten.set(`${topicId}/${topic}`, group);
      group.partitions.push(partition);
    }
    return { sessionId: this.id, sessionEpoch: this.epoch, topics, forgottenTopicsData: [...forgotten.values()] };
  }

  private isNews(key: string, wish: PartitionFetch): boolean {
    const known = this.known.get(key);
    return (
      known === undefined ||
      known.fetchOffset !== wish.fetchOffset ||
      known.currentLeaderEpoch !== wish.currentLeaderEpoch ||
      known.lastFetchedEpoch !== wish.lastFetchedEpoch
    );
  }

  /** Returns false if the broker rejected the session. The next request is then a full one and needs no backoff. */
  onAnswer(errorCode: number, sessionId: number): boolean {
    switch (errorCode) {
      case ErrorCode.FETCH_SESSION_ID_NOT_FOUND:
        this.id = 0;
        this.restart();
        return false;
      case ErrorCode.INVALID_FETCH_SESSION_EPOCH:
      case ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR:
        this.restart();
        return false;
    }
    if (errorCode !== ErrorCode.NONE || sessionId === 0) {
      this.id = sessionId;
      this.restart();
    } else {
      this.id = sessionId;
      this.epoch = this.epoch === EPOCH_MAX ? 1 : this.epoch + 1;
      this.known = this.next;
    }
    return true;
  }

  /** Called when the broker's state is unknown. The next request is a full one, and closes any existing session. */
  restart(): void {
    this.epoch = FULL_EPOCH;
    this.known = new Map();
  }
}
