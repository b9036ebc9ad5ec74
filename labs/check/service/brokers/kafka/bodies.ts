/** Reads the messages and offsets in decoded Kafka requests. */

import type { Produce } from '@mqlab/core/protocol/messages/00-produce.ts';
import { recordsOf } from '@mqlab/core/protocol/record.ts';
import { batchesIn, type RecordBatch } from '@mqlab/core/protocol/record-batch.ts';
import type { RequestOf } from '@mqlab/core/protocol/schema.ts';
import type { Conversation } from '../../rig/conversation.ts';
import type { Message } from '../../rig/messages.ts';
import type { Place } from '../../rig/place.ts';

const PARTITIONS_MAX = 10_000;

export type ProduceRequest = RequestOf<typeof Produce>;

/** Depending on the API and its version, a topic has a name or an id. */
interface NamedTopic {
  readonly name?: string | null;
  readonly topic?: string;
  readonly topicId?: string;
}

/** OffsetCommit or TxnOffsetCommit. */
export type CommitRequest = {
  readonly groupId: string;
  readonly topics: readonly (NamedTopic & {
    readonly partitions: readonly { readonly partitionIndex: number; readonly committedOffset: number }[];
  })[];
};

export interface GroupOffset extends Place {
  readonly group: string;
}

/** What a Produce request has for one topic. */
interface ProducedTopic {
  readonly topic: string;
  readonly messages: Message[];
  readonly batches: RecordBatch[];
  /** The messages in the records of each partition, by position. */
  readonly partitions: { readonly partition: number; readonly messages: readonly (readonly Message[])[] }[];
}

export function topicOf({ name, topic, topicId = '' }: NamedTopic, { topicNames }: Conversation): string {
  return name || topic || (topicNames.get(topicId) ?? topicId);
}

export function batchesOf(records: unknown): RecordBatch[] {
  return Buffer.isBuffer(records) ? [...batchesIn(records)] : [];
}

/** The key, value and header values of a record, in which an id can occur. */
export function recordText(
  record: { readonly key: unknown; readonly value: unknown; readonly headers: readonly { readonly value: unknown }[] },
  decode: (bytes: Buffer) => string = String,
): string {
  const parts = [record.key, record.value].map((part) => (Buffer.isBuffer(part) ? decode(part) : part));
  return [...parts, ...record.headers.map(({ value }) => value)].map((part) => part ?? '').join(' ');
}

export function producedIn({ topicData }: ProduceRequest, conversation: Conversation): ProducedTopic[] {
  return topicData.map((entry) => {
    const partitions = entry.partitionData.map(({ index, records }) => ({
      partition: index,
      messages: messagesIn(batchesOf(records), conversation),
    }));
    return {
      topic: topicOf(entry, conversation),
      batches: entry.partitionData.flatMap(({ records }) => batchesOf(records)),
      messages: [...new Set(partitions.flatMap(({ messages }) => messages.flat()))],
      partitions,
    };
  });
}

function messagesIn(batches: readonly RecordBatch[], { messages, decode }: Conversation): Message[][] {
  try {
    return batches.flatMap((batch) => [...recordsOf(batch)].map((record) => messages.in(recordText(record, decode))));
  } catch {
    // The broker rejects a corrupt batch.
    return [];
  }
}

/** The offsets that a request commits, in one topic or in all. */
export function offsetsIn(request: CommitRequest, conversation: Conversation, only?: string): GroupOffset[] {
  return request.topics.flatMap((entry) => {
    const topic = topicOf(entry, conversation);
    return entry.partitions
      .filter(({ committedOffset }) => committedOffset >= 0 && topic === (only ?? topic))
      .filter(({ partitionIndex }) => partitionIndex >= 0 && partitionIndex < PARTITIONS_MAX)
      .map((each) => ({ group: request.groupId, topic, partition: each.partitionIndex, offset: each.committedOffset }));
  });
}
