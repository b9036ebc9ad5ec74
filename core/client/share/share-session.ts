import { ErrorCode } from '../../protocol/errors.ts';
import type { TopicPartition } from '../consumer/topic-partition.ts';
import { type AcknowledgementBatch, batchesOf, type OffsetAcknowledgement } from './acknowledgements.ts';

/** A partition with its topic ID. */
export interface SharePartition extends TopicPartition {
  readonly key: string;
  readonly topicId: string;
}

export interface PartitionAcks {
  readonly place: SharePartition;
  readonly offsets: Map<number, OffsetAcknowledgement>;
}

interface RequestTopic {
  readonly topicId: string;
  readonly partitions: {
    readonly partitionIndex: number;
    readonly acknowledgementBatches: readonly AcknowledgementBatch[];
  }[];
}

const FIRST_EPOCH = 0;
const FINAL_EPOCH = -1;
const EPOCH_MAX = 0x7fff_ffff;

/** Error codes that mean the broker no longer has the session. */
const SESSION_GONE: ReadonlySet<number> = new Set([
  ErrorCode.SHARE_SESSION_NOT_FOUND,
  ErrorCode.INVALID_SHARE_SESSION_EPOCH,
  ErrorCode.SHARE_SESSION_LIMIT_REACHED,
]);

/**
 * The share session with one broker. It tracks the session's partitions, so that requests contain only changes and
 * acknowledgements. No I/O.
 *
 * Invariant: requests are sequential, each with the next epoch. A session starts with a fetch without acknowledgements.
 */
export class ShareSession {
  private epoch = FIRST_EPOCH;
  private partitions = new Map<string, SharePartition>();

  get isNew(): boolean {
    return this.epoch === FIRST_EPOCH;
  }

  /** Sets the session's partitions, and returns the request fields for that change. */
  fetch(wanted: readonly SharePartition[], acks: readonly PartitionAcks[]) {
    const next = new Map(wanted.map((place) => [place.key, place]));
    const isSame = (place: SharePartition): boolean => this.partitions.get(place.key)?.topicId === place.topicId;
    const added = this.isNew ? wanted : wanted.filter((place) => !isSame(place));
    const removed = this.isNew
      ? []
      : [...this.partitions.values()].filter((place) => next.get(place.key)?.topicId !== place.topicId);
    this.partitions = next;
    const forgotten = new Map<string, number[]>();
    for (const { topicId, partition } of removed)
      forgotten.set(topicId, [...(forgotten.get(topicId) ?? []), partition]);
    return {
      shareSessionEpoch: this.epoch,
      topics: topicsOf(added, acks),
      forgottenTopicsData: [...forgotten].map(([topicId, partitions]) => ({ topicId, partitions })),
    };
  }

  acknowledge(acks: readonly PartitionAcks[], isFinal: boolean) {
    return { shareSessionEpoch: isFinal ? FINAL_EPOCH : this.epoch, topics: topicsOf([], acks) };
  }

  onAnswer(errorCode: number): void {
    if (SESSION_GONE.has(errorCode)) this.restart();
    else this.epoch = this.epoch === EPOCH_MAX ? 1 : this.epoch + 1;
  }

  restart(): void {
    this.epoch = FIRST_EPOCH;
    this.partitions.clear();
  }
}

function topicsOf(places: readonly SharePartition[], acks: readonly PartitionAcks[]): RequestTopic[] {
  const said = new Map<string, { place: SharePartition; batches: readonly AcknowledgementBatch[] }>();
  for (const place of places) said.set(place.key, { place, batches: [] });
  for (const { place, offsets } of acks) said.set(place.key, { place, batches: batchesOf(offsets) });
  const topics = new Map<string, RequestTopic>();
  for (const { place, batches } of said.values()) {
    const topic = topics.get(place.topicId) ?? { topicId: place.topicId, partitions: [] };
    topics.set(place.topicId, topic);
    topic.partitions.push({ partitionIndex: place.partition, acknowledgementBatches: batches });
  }
  return [...topics.values()];
}
