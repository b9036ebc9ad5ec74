/**
 * The logs of the learner's program, in Kafka's terms. A result that is a number is a Kafka error code.
 *
 * Invariant: no record or offset is cached, so clients see exactly what the program replies.
 */
import type { TopicImage } from '@mqlab/core/controller/image-content.ts';
import { isInternalTopic } from '@mqlab/core/controller/topic-name.ts';
import { Listeners } from '@mqlab/core/ports/listeners.ts';
import { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import type { RequestOf, Success } from '../host/protocol.ts';
import type { MappedPartition, Mapping } from './mapping.ts';
import { MESSAGES, type Report } from './messages.ts';
import { decodeRecord, type RecordContent } from './record-text.ts';
import { REQUEST_CHARACTERS_MAX, type Supervisor } from './supervisor.ts';

/** In characters. A program may write commands for each record, and the lines of an event are limited too. */
const RECORD_OVERHEAD = 256;

export interface Backend {
  readonly program: Pick<Supervisor, 'request'>;
  readonly mapping: Mapping;
  readonly report: Report;
}

interface Slice {
  readonly records: readonly RecordContent[];
  readonly start: number;
  readonly end: number;
}

export class Logs {
  readonly #backend: Backend;
  readonly #logs: Log[] = [];

  constructor(backend: Backend) {
    this.#backend = backend;
  }

  find(topic: TopicImage | undefined, index: number, isById = false): Log | number {
    if (topic === undefined) return isById ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    if (isInternalTopic(topic.name)) return ErrorCode.INVALID_TOPIC_EXCEPTION;
    const partition = this.#backend.mapping.partitionsOf(topic)[index];
    if (partition === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    return (this.#logs[partition.number] ??= new Log(this.#backend, partition));
  }
}

export class Log {
  /** The number of acknowledged appends. Subscribers are notified of each. */
  version = 0;
  readonly #backend: Backend;
  readonly #partition: MappedPartition;
  readonly #listeners = new Listeners();
  /** The mean of the last read. */
  #recordLength: number;

  constructor(backend: Backend, partition: MappedPartition) {
    this.#backend = backend;
    this.#partition = partition;
    this.#recordLength = partition.recordLengthMax;
  }

  get number(): number {
    return this.#partition.number;
  }

  subscribe(listener: () => void): () => void {
    return this.#listeners.add(listener);
  }

  /** Batches reach the program in the order of the calls. */
  async append(batch: Omit<RequestOf<'produce'>, 'type' | 'partition'>): Promise<Success<'produce'> | number> {
    const { program, mapping, report } = this.#backend;
    const characters = lengthOf(batch.records);
    if (characters > REQUEST_CHARACTERS_MAX) return ErrorCode.MESSAGE_TOO_LARGE;
    for (const { length } of batch.records) mapping.allowLength(this.#partition, length);
    await mapping.saved;
    const request = { type: 'produce', partition: this.number, ...batch } as const;
    const weight = Math.min(characters + batch.records.length * RECORD_OVERHEAD, REQUEST_CHARACTERS_MAX);
    const reply = await program.request(request, weight);
    // Clients retry this error, and know that the batch may have been written.
    if (reply === null) return ErrorCode.REQUEST_TIMED_OUT;
    if (reply.error === 'OUT_OF_ORDER_SEQUENCE') return ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
    if (reply.error !== undefined) {
      report(MESSAGES.badReply(request, reply));
      return ErrorCode.UNKNOWN_SERVER_ERROR;
    }
    this.version++;
    this.#listeners.notify();
    return reply;
  }

  /** Requests about `bytes` of records. The slice has at least one, unless the offset is outside the log. */
  async read(offset: number, bytes: number): Promise<Slice | number> {
    const { program, report } = this.#backend;
    const { number: partition, recordLengthMax } = this.#partition;
    const max = Math.max(1, Math.floor(Math.min(bytes / this.#recordLength, REQUEST_CHARACTERS_MAX / recordLengthMax)));
    const request = { type: 'fetch', partition, offset, max } as const;
    const reply = await program.request(request, max * recordLengthMax);
    if (reply === null) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    if (reply.error !== undefined || !isConsistent(request, reply)) {
      // The count is more useful than the first characters of the records.
      const shown = reply.error === undefined ? { ...reply, records: `(${reply.records.length} records)` } : reply;
      report(MESSAGES.badReply(request, shown));
      return ErrorCode.UNKNOWN_SERVER_ERROR;
    }
    const records: RecordContent[] = [];
    for (const text of reply.records) {
      const record = decodeRecord(text);
      if (record !== null) records.push(record);
      else if (records.length > 0) break;
      else {
        report(MESSAGES.corrupt(partition, offset, text));
        return ErrorCode.CORRUPT_MESSAGE;
      }
    }
    if (records.length > 0) this.#recordLength = lengthOf(reply.records) / reply.records.length;
    return { ...reply, records };
  }
}

function isConsistent({ offset, max }: RequestOf<'fetch'>, { records, start, end }: Success<'fetch'>): boolean {
  if (offset < start || offset >= end) return records.length === 0 && start <= end;
  return records.length >= 1 && records.length <= Math.min(max, end - offset);
}

function lengthOf(records: readonly string[]): number {
  return records.reduce((sum, { length }) => sum + length, 0);
}
