/**
 * Logs and consumer groups in memory. Requests and responses are the decoded bodies of Kafka's APIs, with the fields
 * that the proxy and the script's client read. Records are real batches.
 */
import { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import { batchesIn, type RecordBatch } from '@mqlab/core/protocol/record-batch.ts';
import type { Clock } from '../../../service/clock.ts';
import { Group, type JoinRequest, type Membership } from './group.ts';

export const [LATEST, EARLIEST] = [-1, -2];
const { NONE } = ErrorCode;

interface Topic<Partition> {
  readonly name: string;
  readonly partitions: readonly Partition[];
}

interface Topics<Partition> {
  readonly topics: readonly Topic<Partition>[];
}

type InGroup = { readonly groupId: string };
type FetchRequest = Topics<{ partition: number; fetchOffset: number; partitionMaxBytes: number }> & {
  maxWaitMs: number;
  maxBytes: number;
};

interface ProduceRequest {
  readonly acks: number;
  readonly topicData: readonly {
    readonly name: string;
    readonly partitionData: readonly { readonly index: number; readonly records: Buffer }[];
  }[];
}

class Log {
  startOffset = 0;
  endOffset = 0;
  readonly #batches: { readonly nextOffset: number; readonly bytes: Buffer }[] = [];
  /** By producer id, the last batch. */
  readonly #producers = new Map<number, RecordBatch>();

  /** Returns the base offset. The retry of an idempotent producer is not stored again. */
  append(records: Buffer): number {
    const bytes = Buffer.from(records);
    const [batch] = [...batchesIn(bytes)] as [RecordBatch];
    const last = this.#producers.get(batch.producerId);
    if (batch.baseSequence >= 0 && last?.baseSequence === batch.baseSequence) return last.baseOffset;
    batch.baseOffset = this.endOffset;
    this.endOffset = batch.nextOffset;
    this.#producers.set(batch.producerId, batch);
    this.#batches.push({ nextOffset: batch.nextOffset, bytes });
    return batch.baseOffset;
  }

  /** Whole batches, and at least one if there is one. */
  read(offset: number, bytesMax: number): Buffer {
    const parts: Buffer[] = [];
    let size = 0;
    const first = this.#batches.findLastIndex(({ nextOffset }) => nextOffset <= offset) + 1;
    for (const { bytes } of this.#batches.slice(first)) {
      size += bytes.length;
      if (size > bytesMax && parts.length > 0) break;
      parts.push(bytes);
    }
    return Buffer.concat(parts);
  }
}

export class KafkaServer {
  readonly topics = new Map<string, Log[]>();
  readonly #clock: Clock;
  readonly #groups = new Map<string, Group>();
  /** Each ends the wait of a Fetch request, if that has records by now. */
  readonly #waiting = new Set<() => void>();

  readonly apis = {
    Metadata: ({ topics }: { topics: readonly { name: string }[] }) => ({
      topics: topics.map(({ name }) => ({ name, topicId: name, partitionCount: this.topics.get(name)?.length ?? 0 })),
    }),
    FindCoordinator: (_: object) => ({}),
    JoinGroup: (request: InGroup & JoinRequest) => this.group(request.groupId).join(request),
    SyncGroup: (request: InGroup & Membership) => this.group(request.groupId).sync(request),
    Heartbeat: (request: InGroup & Membership) => ({ errorCode: this.group(request.groupId).heartbeat(request) }),
    LeaveGroup: ({ groupId, memberId }: InGroup & Membership) => {
      this.group(groupId).remove(memberId);
      return {};
    },
    OffsetFetch: (request: InGroup & Topics<{ partitionIndex: number }>) => ({
      groups: [],
      topics: eachPartition(request, (topic, { partitionIndex }) => {
        const committedOffset = this.group(request.groupId).offsets.get(`${topic}-${partitionIndex}`) ?? -1;
        return { partitionIndex, committedOffset, errorCode: NONE };
      }),
    }),
    OffsetCommit: (request: InGroup & Membership & Topics<{ partitionIndex: number; committedOffset: number }>) => {
      const group = this.group(request.groupId);
      const errorCode = group.admit(request, true);
      const topics = eachPartition(request, (topic, { partitionIndex, committedOffset }) => {
        if (errorCode === NONE) group.offsets.set(`${topic}-${partitionIndex}`, committedOffset);
        return { partitionIndex, errorCode };
      });
      return { errorCode, topics };
    },
    ListOffsets: (request: Topics<{ partitionIndex: number; timestamp: number }>) => ({
      topics: eachPartition(request, (topic, { partitionIndex, timestamp }) => ({
        offset: this.log(topic, partitionIndex)[timestamp === LATEST ? 'endOffset' : 'startOffset'],
      })),
    }),
    Produce: ({ topicData }: ProduceRequest) => ({
      responses: topicData.map(({ name, partitionData }) => ({
        name,
        partitionResponses: partitionData.map(({ index, records }) => {
          return { index, errorCode: NONE as ErrorCode, baseOffset: this.append(name, index, records) };
        }),
      })),
    }),
    Fetch: async (request: FetchRequest) => {
      await this.#awaitRecords(request);
      let bytesLeft = request.maxBytes;
      const responses = eachPartition(request, (topic, { partition, fetchOffset, partitionMaxBytes }) => {
        const log = this.log(topic, partition);
        const isInRange = fetchOffset >= log.startOffset && fetchOffset <= log.endOffset;
        const errorCode: ErrorCode = isInRange ? NONE : ErrorCode.OFFSET_OUT_OF_RANGE;
        const records = log.read(
          isInRange && bytesLeft > 0 ? fetchOffset : Infinity,
          Math.min(bytesLeft, partitionMaxBytes),
        );
        bytesLeft -= records.length;
        return { partitionIndex: partition, errorCode, highWatermark: log.endOffset, records };
      });
      return { responses };
    },
  };

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  group(id: string): Group {
    if (!this.#groups.has(id)) this.#groups.set(id, new Group(this.#clock, (topic) => this.topics.get(topic)!.length));
    return this.#groups.get(id)!;
  }

  log(topic: string, partition: number): Log {
    return this.topics.get(topic)![partition]!;
  }

  /** The first offset that is neither deleted nor committed by any group. */
  firstUnconsumed(topic: string, partition: number): number {
    const committed = Array.from(this.#groups.values(), ({ offsets }) => offsets.get(`${topic}-${partition}`) ?? 0);
    return Math.max(this.log(topic, partition).startOffset, ...committed);
  }

  /** Creates the topic, or adds the partitions that it lacks. */
  grow(topic: string, partitions: number): void {
    const logs = this.topics.get(topic) ?? [];
    while (logs.length < partitions) logs.push(new Log());
    this.topics.set(topic, logs);
  }

  append(topic: string, partition: number, batch: Buffer): number {
    const offset = this.log(topic, partition).append(batch);
    for (const wake of this.#waiting) wake();
    return offset;
  }

  async #awaitRecords({ topics, maxWaitMs }: FetchRequest): Promise<void> {
    const hasRecords = (): boolean =>
      topics.some(({ name, partitions }) =>
        partitions.some(({ partition, fetchOffset }) => this.log(name, partition).endOffset !== fetchOffset),
      );
    if (hasRecords()) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    const wake = (): void => void (hasRecords() && resolve());
    const cancel = this.#clock.after(maxWaitMs, resolve);
    this.#waiting.add(wake);
    await promise;
    this.#waiting.delete(wake);
    cancel();
  }
}

export type ApiName = keyof KafkaServer['apis'];
export type RequestOf<A extends ApiName> = Parameters<KafkaServer['apis'][A]>[0];
export type ResponseOf<A extends ApiName> = Awaited<ReturnType<KafkaServer['apis'][A]>>;

function eachPartition<P, R>(
  { topics }: { readonly topics: readonly Topic<P>[] },
  respond: (topic: string, partition: P) => R,
): Topic<R>[] {
  return topics.map(({ name, partitions }) => ({ name, partitions: partitions.map((each) => respond(name, each)) }));
}
