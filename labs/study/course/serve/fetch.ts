/**
 * Fetch: builds one uncompressed batch per partition from the replies of the learner's program.
 *
 * As in Kafka, only the first record of a response can exceed the byte limits. Fetch sessions are declined, and batches
 * have no leader epoch.
 */
import { type Handler, handlerOf } from '@mqlab/core/broker/dispatch/handler.ts';
import { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import { Fetch } from '@mqlab/core/protocol/messages/01-fetch.ts';
import { RecordBatchBuilder } from '@mqlab/core/protocol/record-batch-builder.ts';
import type { Log, Logs } from './logs.ts';

const TOPIC_IDS_SINCE = 13;
const RESPONSE_BYTES_MAX = 16 * 1024 * 1024;
/** Per partition and response. A program may return one record at a time. */
const READS_MAX = 100;

interface Fetched {
  readonly errorCode: number;
  readonly start: number;
  readonly end: number;
  readonly records: Buffer;
  /** Whether the log has records that the response lacks, so that waiting would add nothing. */
  readonly hasMore: boolean;
}

const NOTHING: Fetched = { errorCode: ErrorCode.NONE, start: -1, end: -1, records: Buffer.alloc(0), hasMore: false };

export function fetchHandler(logs: Logs): Handler {
  return handlerOf(Fetch, async ({ image, clock, purgatory }, request, { apiVersion, connection }) => {
    if (request.sessionEpoch > 0) return { errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND, responses: [] };
    const deadlineMs = clock.monotonic() + request.maxWaitMs;
    const bytesMax = Math.min(request.maxBytes, RESPONSE_BYTES_MAX);
    const isById = apiVersion >= TOPIC_IDS_SINCE;
    const topics = request.topics.map(({ topic, topicId, partitions }) => ({
      topic,
      topicId,
      partitions: partitions.map((wanted) => {
        const log = logs.find(isById ? image.topicById(topicId) : image.topics.get(topic), wanted.partition, isById);
        return { ...wanted, log, version: -1, fetched: NOTHING };
      }),
    }));
    const reads = topics.flatMap(({ partitions }) => partitions);
    const versionOf = (log: Log | number): number => (typeof log === 'number' ? 0 : log.version);
    const isOutdated = ({ log, version }: (typeof reads)[number]): boolean => version !== versionOf(log);

    for (let bytes = 0; ;) {
      for (const read of reads.filter(isOutdated)) {
        read.version = versionOf(read.log);
        bytes -= read.fetched.records.length;
        const limit = Math.min(read.partitionMaxBytes, bytesMax - bytes);
        read.fetched = await readBatch(read.log, read.fetchOffset, limit);
        if (bytes > 0 && read.fetched.records.length > limit)
          read.fetched = { ...read.fetched, records: NOTHING.records, hasMore: true };
        bytes += read.fetched.records.length;
      }
      const timeoutMs = deadlineMs - clock.monotonic();
      const isFinal = reads.some(({ fetched }) => fetched.hasMore || fetched.errorCode !== ErrorCode.NONE);
      if (isFinal || bytes >= request.minBytes || timeoutMs <= 0) break;
      if (reads.some(isOutdated)) continue;
      const partitions = reads.flatMap(({ log }) => (typeof log === 'number' ? [] : [log]));
      if ((await purgatory.park({ partitions, timeoutMs, connection, isSatisfied: () => true })) !== 'condition') break;
    }

    return {
      responses: topics.map(({ partitions, ...topic }) => ({
        ...topic,
        partitions: partitions.map(({ partition, fetched: { errorCode, start, end, records } }) => ({
          partitionIndex: partition,
          errorCode,
          highWatermark: end,
          lastStableOffset: end,
          logStartOffset: start,
          abortedTransactions: [],
          records,
        })),
      })),
    };
  });
}

/** The batch exceeds `bytesMax` only if its first record does. */
async function readBatch(log: Log | number, baseOffset: number, bytesMax: number): Promise<Fetched> {
  if (typeof log === 'number') return { ...NOTHING, errorCode: log };
  if (baseOffset < 0) return { ...NOTHING, errorCode: ErrorCode.OFFSET_OUT_OF_RANGE };
  const first = await log.read(baseOffset, bytesMax);
  if (typeof first === 'number') return { ...NOTHING, errorCode: first };
  let { start, end, records } = first;
  if (baseOffset < start || baseOffset > end)
    return { ...NOTHING, start, end, errorCode: ErrorCode.OFFSET_OUT_OF_RANGE };
  if (records.length === 0) return { ...NOTHING, start, end };
  const batch = new RecordBatchBuilder({ baseOffset, bytesMax, partitionLeaderEpoch: -1 });
  for (let reads = 1; ; reads++) {
    const fits = records.every(({ timestamp, key, value, headers }) => batch.tryAppend(timestamp, key, value, headers));
    const offset = baseOffset + batch.recordCount;
    // Filling the last bytes would take many small reads.
    if (!fits || offset >= end || batch.bytes >= bytesMax / 2 || reads === READS_MAX) break;
    const next = await log.read(offset, bytesMax - batch.bytes);
    // The client's next fetch gets the error.
    if (typeof next === 'number' || next.records.length === 0) break;
    ({ end, records } = next);
  }
  const hasMore = baseOffset + batch.recordCount < end;
  return { errorCode: ErrorCode.NONE, start, end, records: batch.build(), hasMore };
}
