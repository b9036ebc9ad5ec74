/**
 * Counts or samples the records in a range of offsets by fetching them.
 *
 * The difference of two offsets is only an upper bound. Transaction markers, aborted records and records removed by
 * compaction use offsets too. A consumer that has processed everything on a transactional topic usually commits the
 * offset of the last marker, so its offset lag never reaches zero.
 */
import { Fetch } from '../../protocol/messages/01-fetch.ts';
import { batchesIn } from '../../protocol/record-batch.ts';
import type { ResponseOf } from '../../protocol/schema.ts';
import { ClientError } from '../client-error.ts';
import type { BatchView } from '../consumer/batch-view.ts';
import { FetchedPartition } from '../consumer/fetched-partition.ts';
import { PartitionState } from '../consumer/subscription.ts';
import { groupByTopic, keyOf, type TopicPartition } from '../consumer/topic-partition.ts';
import type { TopicMetadata } from '../metadata.ts';
import type { AdminCalls } from './admin-calls.ts';
import { leadersOf } from './log-ends.ts';
import { asPart, type ItemResults } from './parts.ts';

/** The progress of a count. It can be passed to `countRecords` again, with a higher `endOffset`. */
export interface RecordCount extends TopicPartition {
  /** The count stops before this offset. */
  endOffset: number;
  /** The first offset that has not been fetched. */
  nextOffset: number;
  /** The committed records before `nextOffset`. */
  records: number;
  /** The offset of the first of them. Null while there is none. */
  firstRecordOffset: number | null;
  firstRecordTimestamp?: number;
  /** `nextOffset` is the last stable offset: everything after it waits for an open transaction. */
  isAtOpenTransaction: boolean;
  bytes: number;
  /** Why the last attempt failed, for example TOPIC_AUTHORIZATION_FAILED. */
  error: ClientError | null;
}

interface CountOptions {
  /** The most Fetch requests to send to each broker. A response has about 1 MiB at most. */
  readonly requestsMax: number;
  readonly timeoutMs: number;
  /** Current metadata, if the caller has it. */
  readonly topics?: ItemResults<TopicMetadata>;
}

/** A count that has found a record stops after this many bytes. */
const COUNT_BYTES_MAX = 64 * 1024;
const RESPONSE_BYTES_MAX = 1024 * 1024;
/** Later versions identify topics by id. */
const FETCH_VERSION_MAX = 12;
const READ_COMMITTED = 1;

export function newRecordCount({ topic, partition }: TopicPartition, from: number, endOffset: number): RecordCount {
  const nothing = { records: 0, firstRecordOffset: null, isAtOpenTransaction: false, bytes: 0, error: null };
  return { topic, partition, endOffset, nextOffset: from, ...nothing };
}

/** The records that were counted, plus one for each offset that was not fetched. */
export function recordsAtMost({ records, nextOffset, endOffset }: RecordCount): number {
  return records + Math.max(0, endOffset - nextOffset);
}

/** Advances the counts in place, shortest range first. A count that fails keeps its progress and gets an `error`. */
export async function countRecords(
  calls: AdminCalls,
  counts: readonly RecordCount[],
  options: CountOptions,
): Promise<void> {
  const remaining = ({ nextOffset, endOffset }: RecordCount): number => endOffset - nextOffset;
  const open = counts.filter(isOpen).sort((a, b) => remaining(a) - remaining(b));
  if (open.length === 0) return;
  const leaders = await leadersOf(calls, open, options).catch(asPart);
  const byLeader = new Map<number, RecordCount[]>();
  for (const [count, leader] of leaders instanceof ClientError
    ? open.map((each) => [each, leaders] as const)
    : leaders) {
    count.error = typeof leader === 'number' ? null : leader;
    if (typeof leader !== 'number') continue;
    if (!byLeader.has(leader)) byLeader.set(leader, []);
    byLeader.get(leader)!.push(count);
  }
  await Promise.all([...byLeader].map(([leader, own]) => countAtLeader(calls, leader, own, options)));
}

function isOpen({ nextOffset, endOffset, records, bytes, error }: RecordCount): boolean {
  if (error?.kind === 'TOPIC_AUTHORIZATION_FAILED' || error?.kind === 'CORRUPT_MESSAGE') return false;
  return nextOffset < endOffset && (records === 0 || bytes < COUNT_BYTES_MAX);
}

async function countAtLeader(
  calls: AdminCalls,
  leader: number,
  counts: readonly RecordCount[],
  { requestsMax, timeoutMs }: CountOptions,
): Promise<void> {
  let left = counts;
  for (let requests = 0; requests < requestsMax && left.length > 0; requests++) {
    // A request can name each partition only once.
    const sent = new Map<string, RecordCount>();
    for (const count of left) if (!sent.has(keyOf(count))) sent.set(keyOf(count), count);
    const response = await fetch(calls, leader, [...sent.values()], timeoutMs).catch(asPart);
    if (response instanceof ClientError) {
      for (const count of left) count.error = response;
      return;
    }
    const finished = new Set<RecordCount>();
    for (const { topic, partitions } of response.responses) {
      for (const data of partitions) {
        const count = sent.get(keyOf({ topic, partition: data.partitionIndex }));
        if (count === undefined) continue;
        count.error = calls.refusal(data.errorCode, `records of ${keyOf(count)}`) ?? advance(count, data);
        if (count.error !== null || count.isAtOpenTransaction || !isOpen(count)) finished.add(count);
      }
    }
    if (response.throttleTimeMs > 0) return;
    left = left.filter((count) => !finished.has(count));
  }
}

async function fetch(
  calls: AdminCalls,
  leader: number,
  counts: readonly RecordCount[],
  timeoutMs: number,
): Promise<ResponseOf<typeof Fetch>> {
  const topics = [...groupByTopic(counts)].map(([topic, own]) => ({
    topic,
    partitions: own.map(({ partition, nextOffset, bytes }) => ({
      partition,
      fetchOffset: nextOffset,
      // Grows while a long aborted transaction is skipped.
      partitionMaxBytes: Math.min(RESPONSE_BYTES_MAX, COUNT_BYTES_MAX + bytes),
    })),
  }));
  const body = { maxWaitMs: 0, minBytes: 0, maxBytes: RESPONSE_BYTES_MAX, isolationLevel: READ_COMMITTED, topics };
  const response = await calls.atBroker(leader, Fetch, body, { versionMax: FETCH_VERSION_MAX, timeoutMs });
  calls.check(response.errorCode, `records of broker ${leader}`);
  return response;
}

type PartitionData = ResponseOf<typeof Fetch>['responses'][number]['partitions'][number];

function opened(count: RecordCount, data: PartitionData): { bytes: Buffer; fetched: FetchedPartition } {
  const bytes = data.records ?? Buffer.alloc(0);
  const state = new PartitionState(count.topic, count.partition);
  return {
    bytes,
    fetched: new FetchedPartition(state, count.nextOffset, bytes, data.abortedTransactions ?? [], false),
  };
}

/** Returns the error if the batches cannot be decoded. */
function advance(count: RecordCount, data: PartitionData): ClientError | null {
  const { bytes, fetched } = opened(count, data);
  let { records, firstRecordOffset, firstRecordTimestamp } = count;
  try {
    const batches: BatchView[] = [];
    fetched.takeBatches(batches, Number.POSITIVE_INFINITY);
    for (const batch of batches) {
      while (batch.next() && batch.offset < count.endOffset) {
        records++;
        firstRecordOffset ??= batch.offset;
        firstRecordTimestamp ??= batch.timestamp;
      }
    }
  } catch (error) {
    return asPart(error);
  }
  const nextOffset = Math.min(fetched.nextOffset, count.endOffset);
  const isAtOpenTransaction =
    nextOffset < count.endOffset && data.lastStableOffset >= 0 && nextOffset >= data.lastStableOffset;
  Object.assign(count, {
    records,
    firstRecordOffset,
    firstRecordTimestamp,
    nextOffset,
    isAtOpenTransaction,
    bytes: count.bytes + bytes.length,
  });
  return null;
}

interface KeySample extends Pick<RecordCount, 'nextOffset' | 'firstRecordOffset' | 'bytes'> {
  /** Of the committed records before `nextOffset`. They are views of the response. */
  readonly keys: readonly (Buffer | null)[];
  /** The stored size of the fetched batches, divided by the offsets that they cover. */
  readonly bytesPerOffset: number;
}

/** Reads the first keys of a range with one request. The response has 64 KiB at most, or one batch if that is larger. */
export async function sampleKeys(
  calls: AdminCalls,
  { from, until, ...place }: TopicPartition & { readonly from: number; readonly until: number },
  options: Omit<CountOptions, 'requestsMax'> & { readonly recordsMax: number },
): Promise<KeySample> {
  const [count, leader] = (await leadersOf(calls, [newRecordCount(place, from, until)], options))[0]!;
  if (leader instanceof ClientError) throw leader;
  const data = (await fetch(calls, leader, [count], options.timeoutMs)).responses[0]?.partitions[0];
  // A throttled response is empty.
  if (data === undefined) return { ...count, keys: [], bytesPerOffset: 0 };
  calls.check(data.errorCode, `records of ${keyOf(place)}`);
  const { bytes, fetched } = opened(count, data);
  const keys: (Buffer | null)[] = [];
  let [end, firstRecordOffset] = [until, count.firstRecordOffset];
  let [storedBytes, storedFrom, storedUntil] = [0, from, from + 1];
  try {
    for (let hasMore = true; hasMore && fetched.nextOffset < end;) {
      const batches: BatchView[] = [];
      hasMore = fetched.takeBatches(batches, 1);
      for (const batch of batches) {
        while (batch.next() && batch.offset < end) {
          firstRecordOffset ??= batch.offset;
          if (keys.push(batch.key) === options.recordsMax) end = batch.offset + 1;
        }
      }
    }
    for (const batch of batchesIn(bytes)) {
      storedBytes += batch.bytes;
      [storedFrom, storedUntil] = [Math.min(storedFrom, batch.baseOffset), batch.nextOffset];
    }
  } catch {
    // Batches that cannot be decoded give an empty sample, whose bytes still count.
    return { ...count, keys: [], bytes: bytes.length, bytesPerOffset: 0 };
  }
  const bytesPerOffset = storedBytes / Math.max(1, storedUntil - storedFrom);
  return {
    keys,
    firstRecordOffset,
    nextOffset: Math.min(fetched.nextOffset, end),
    bytes: bytes.length,
    bytesPerOffset,
  };
}
