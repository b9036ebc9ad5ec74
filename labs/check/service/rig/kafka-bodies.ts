/** Reads the messages and offsets in decoded Kafka requests. */
import type { Produce } from '@mqlab/core/protocol/messages/00-produce.ts';
import { recordsOf } from '@mqlab/core/protocol/record.ts';
import { batchesIn, type RecordBatch } from '@mqlab/core/protocol/record-batch.ts';
import type { RequestOf } from '@mqlab/core/protocol/schema.ts';
import type { Conversation } from './conversation.ts';
import type { Message } from './messages.ts';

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

export interface GroupOffset {
  readonly group: string;
  readonly partition: number;
  readonly offset: number;
}

export function topicOf({ name, topic, topicId = '' }: NamedTopic, { topicNames }: Conversation): string {
  return name || topic || (topicNames.get(topicId) ?? topicId);
}

export function batchesOf(records: unknown): RecordBatch[] {
  return Buffer.isBuffer(records) ? [...batchesIn(records)] : [];
}

/** The key, value and header values of a record, in which an id can occur. */
export function recordText(record: {
  readonly key: unknown;
  readonly value: unknown;
  readonly headers: readonly { readonly value: unknown }[];
}): string {
  return [record.key, record.value, ...record.headers.map(({ value }) => value)].map((part) => part ?? '').join(' ');
}

export function producedIn(
  { topicData }: ProduceRequest,
  conversation: Conversation,
): { readonly topic: string; readonly messages: Message[]; readonly batches: RecordBatch[] }[] {
  return topicData.map((entry) => {
    const batches = entry.partitionData.flatMap(({ records }) => batchesOf(records));
    return { topic: topicOf(entry, conversation), batches, messages: conversation.messages.in(textOf(batches)) };
  });
}

function textOf(batches: readonly RecordBatch[]): string {
  try {
    return batches.flatMap((batch) => [...recordsOf(batch)].map(recordText)).join('\n');
  } catch {
    // The broker rejects a corrupt batch.
    return '';
  }
}

/** The offsets that a request commits for the input topic. */
export function offsetsIn(
  request: CommitRequest,
  conversation: Conversation,
  topic: string | undefined,
): GroupOffset[] {
  return request.topics
    .filter((entry) => topicOf(entry, conversation) === topic)
    .flatMap(({ partitions }) => partitions)
    .filter(({ partitionIndex, committedOffset }) => partitionIndex < conversation.log.length && committedOffset >= 0)
    .map((each) => ({ group: request.groupId, partition: each.partitionIndex, offset: each.committedOffset }));
}
