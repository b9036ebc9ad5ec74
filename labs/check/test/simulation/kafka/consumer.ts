/**
 * A script's Kafka consumer, modelled on the Java client. Heartbeats run in the background. Rebalances and automatic
 * commits happen inside `poll`. Retriable errors are hidden.
 */
import { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import { recordsOf } from '@mqlab/core/protocol/record.ts';
import { batchesIn } from '@mqlab/core/protocol/record-batch.ts';
import { groupBy } from '@mqlab/core/support/lists.ts';
import type { Process } from '../process.ts';
import { isRetriable, KafkaClient, KafkaError } from './client.ts';
import type { Lane } from './group.ts';
import { EARLIEST, LATEST } from './server.ts';

const HEARTBEAT_MS = 3000;
const SESSION_TIMEOUT_MS = 45_000;
const COMMIT_TIMEOUT_MS = 60_000;
const PARTITION_BYTES_MAX = 1024 * 1024;
const FETCH_BYTES_MAX = 50 * PARTITION_BYTES_MAX;
const RETRY_MS = 100;
const FENCED: readonly ErrorCode[] = [ErrorCode.UNKNOWN_MEMBER_ID, ErrorCode.ILLEGAL_GENERATION];

export interface ConsumerOptions {
  /** Default: `orders`. */
  readonly topics?: readonly string[];
  readonly groupId?: string;
  /** Default: `earliest`. */
  readonly offsetReset?: 'earliest' | 'latest';
  /** A failed OffsetFetch in a rebalance counts as no offset, which is a bug. */
  readonly resetsOnError?: boolean;
  readonly readsUncommitted?: boolean;
  /** Commits what earlier polls have returned, at this interval and before a rebalance. Default: never. */
  readonly autoCommitMs?: number;
  readonly maxPollRecords?: number;
  readonly maxPollIntervalMs?: number;
  readonly heartbeatMs?: number;
  /** Default: `heartbeatMs`. */
  readonly firstHeartbeatMs?: number;
  readonly sessionTimeoutMs?: number;
  /** Runs inside `poll`, before the consumer gives up its partitions. It may have lost them already. */
  onRevoked?(): unknown;
  /** Gets the high watermark of each partition that a Fetch response has no records for. */
  onEmpty?(end: Lane & { readonly offset: number }): void;
}

export interface ConsumerRecord extends Lane {
  readonly offset: number;
  readonly key: string | null;
  readonly value: string | null;
}

interface Partition extends Lane {
  /** The offset after the last record that `poll` has returned. */
  position: number;
  fetchOffset: number;
  buffered: ConsumerRecord[];
}

export class Consumer {
  readonly #process: Process;
  readonly #options: Required<ConsumerOptions>;
  readonly #coordinator: KafkaClient;
  readonly #broker: KafkaClient;
  #membership: { readonly groupId: string; memberId: string; generationId: number };
  #partitions: Partition[] = [];
  #partitionCounts = '';
  #state: 'new' | 'joining' | 'stable' | 'rejoins' | 'closed' = 'new';
  #polledAtMs = 0;
  #committedAtMs = 0;

  constructor(process: Process, options: ConsumerOptions) {
    this.#process = process;
    this.#options = {
      ...{ topics: ['orders'], groupId: 'billing', offsetReset: 'earliest', readsUncommitted: false },
      ...{ autoCommitMs: Infinity, maxPollRecords: 500, maxPollIntervalMs: 300_000, heartbeatMs: HEARTBEAT_MS },
      sessionTimeoutMs: SESSION_TIMEOUT_MS,
      firstHeartbeatMs: options.heartbeatMs ?? HEARTBEAT_MS,
      resetsOnError: false,
      onRevoked: () => {},
      onEmpty: () => {},
      ...options,
    };
    this.#coordinator = new KafkaClient(process);
    this.#broker = new KafkaClient(process);
    this.#membership = { groupId: this.#options.groupId, memberId: '', generationId: -1 };
    void this.#sendHeartbeats();
  }

  /** Returns no records if none arrive within about `waitMs`. @throws KafkaError that is not retriable. */
  async poll(waitMs = 500): Promise<ConsumerRecord[]> {
    if (this.#process.now() - this.#committedAtMs >= this.#options.autoCommitMs) await this.#autoCommit();
    if (this.#state !== 'stable') await this.#join();
    this.#polledAtMs = this.#process.now();
    if (this.#partitions.every(({ buffered }) => buffered.length === 0)) await this.#fetch(waitMs);
    const records: ConsumerRecord[] = [];
    for (const each of this.#state === 'stable' ? this.#partitions : []) {
      records.push(...each.buffered.splice(0, this.#options.maxPollRecords - records.length));
      each.position = each.buffered[0]?.offset ?? each.fetchOffset;
    }
    return records;
  }

  /**
   * Commits the offsets after these records, or after all that `poll` has returned.
   * @param groupId Another group, in which it is no member.
   * @throws KafkaError if the group has moved on without this member.
   */
  async commit(records?: readonly ConsumerRecord[], groupId?: string): Promise<void> {
    const ends = records?.map((each) => ({ ...each, position: each.offset + 1 })) ?? this.#partitions;
    const last = [...new Map(ends.map((each) => [`${each.topic}-${each.partition}`, each])).values()];
    const topics = byTopic(last, (each) => ({ partitionIndex: each.partition, committedOffset: each.position }));
    const membership = groupId === undefined ? this.#membership : { groupId, memberId: '', generationId: -1 };
    if (last.length === 0) return;
    await this.#atCoordinator(
      () => this.#coordinator.request('OffsetCommit', { ...membership, topics }),
      COMMIT_TIMEOUT_MS,
    ).catch((error: unknown) => {
      if (error instanceof KafkaError && FENCED.includes(error.code)) this.#onGroupError(error.code, membership);
      throw error;
    });
  }

  /** The next `poll` returns the partition from this offset. */
  seek({ topic, partition, offset }: Lane & { readonly offset: number }): void {
    const own = this.#partitions.find((each) => each.topic === topic && each.partition === partition);
    if (own !== undefined) Object.assign(own, { position: offset, fetchOffset: offset, buffered: [] });
  }

  /** Returns to the committed offsets, or without any to the end of each partition. */
  async seekToCommitted(fallback = this.#options.offsetReset): Promise<void> {
    this.#partitions = await this.#positionsOf(this.#partitions, fallback);
  }

  async close(): Promise<void> {
    await this.#autoCommit();
    this.#state = 'closed';
    await this.#leave();
  }

  async #autoCommit(): Promise<void> {
    this.#committedAtMs = this.#process.now();
    if (this.#options.autoCommitMs < Infinity) await this.commit().catch(() => {});
  }

  async #join(): Promise<void> {
    const { topics, maxPollIntervalMs: rebalanceTimeoutMs, sessionTimeoutMs, offsetReset, onRevoked } = this.#options;
    if (this.#partitions.length > 0) {
      await this.#autoCommit();
      await onRevoked();
    }
    [this.#state, this.#partitions] = ['joining', []];
    this.#partitionCounts = String(await this.#broker.partitionCounts(topics));
    for (;;) {
      const request = { ...this.#membership, topics, sessionTimeoutMs, rebalanceTimeoutMs };
      const assignment = await this.#atCoordinator(async () => {
        const joined = await this.#coordinator.exchange('JoinGroup', request, rebalanceTimeoutMs + 5000);
        if (joined.memberId === undefined) throw new KafkaError(joined.errorCode);
        this.#membership = { groupId: request.groupId, memberId: joined.memberId, generationId: joined.generationId };
        if (joined.errorCode !== ErrorCode.NONE) return undefined;
        const synced = await this.#coordinator.exchange('SyncGroup', this.#membership);
        return synced.errorCode === ErrorCode.NONE ? synced.assignment : undefined;
      });
      if (assignment === undefined) continue;
      this.#partitions = await this.#positionsOf(assignment, offsetReset).catch((error: unknown) => {
        if (!this.#options.resetsOnError) throw error;
        return this.#positionsOf(assignment, offsetReset, true);
      });
      this.#state = 'stable';
      return;
    }
  }

  async #positionsOf(lanes: readonly Lane[], fallback: string, ignoresCommitted = false): Promise<Partition[]> {
    const { groupId } = this.#membership;
    const request = {
      groupId,
      topics: byTopic(lanes, ({ partition }) => ({ partitionIndex: partition })).map((each) => ({
        ...each,
        partitionIndexes: each.partitions.map(({ partitionIndex }) => partitionIndex),
      })),
    };
    const { topics } = ignoresCommitted
      ? { topics: byTopic(lanes, ({ partition }) => ({ partitionIndex: partition, committedOffset: -1 })) }
      : await this.#atCoordinator(() => this.#coordinator.request('OffsetFetch', request));
    const partitions: Partition[] = [];
    for (const { name: topic, partitions: found } of topics) {
      for (const { partitionIndex: partition, committedOffset } of found) {
        const query = { partitionIndex: partition, timestamp: fallback === 'latest' ? LATEST : EARLIEST };
        const list = () => this.#broker.request('ListOffsets', { topics: [{ name: topic, partitions: [query] }] });
        const position =
          committedOffset >= 0 ? committedOffset : (await this.#broker.retrying(list)).topics[0]!.partitions[0]!.offset;
        partitions.push({ topic, partition, position, fetchOffset: position, buffered: [] });
      }
    }
    return partitions;
  }

  async #fetch(maxWaitMs: number): Promise<void> {
    const { topics: names, readsUncommitted, offsetReset } = this.#options;
    const partitions = this.#partitions;
    if (partitions.length === 0) return this.#process.sleep(maxWaitMs);
    const topics = byTopic(partitions, ({ partition, fetchOffset }) => {
      return { partition, fetchOffset, partitionMaxBytes: PARTITION_BYTES_MAX };
    });
    const request = { topics, maxWaitMs, maxBytes: FETCH_BYTES_MAX, isolationLevel: readsUncommitted ? 0 : 1 };
    try {
      for (const { name, partitions: found } of (await this.#broker.request('Fetch', request)).responses) {
        for (const { partitionIndex, errorCode, highWatermark, records } of found) {
          const own = partitions.find(({ topic, partition }) => topic === name && partition === partitionIndex)!;
          if (errorCode === ErrorCode.NONE && records.length === 0)
            this.#options.onEmpty({ topic: name, partition: partitionIndex, offset: highWatermark });
          else if (errorCode === ErrorCode.NONE) this.#buffer(own, records);
          else if (errorCode !== ErrorCode.OFFSET_OUT_OF_RANGE) throw new KafkaError(errorCode);
          else Object.assign(own, (await this.#positionsOf([own], offsetReset, true))[0]);
        }
      }
    } catch (error) {
      if (!isRetriable(error)) throw error;
      await this.#process.sleep(RETRY_MS);
      if (String(await this.#broker.partitionCounts(names)) !== this.#partitionCounts) this.#state = 'rejoins';
    }
  }

  #buffer(own: Partition, bytes: Buffer): void {
    const { topic, partition } = own;
    for (const batch of batchesIn(bytes)) {
      // The only transactions are those that mqlab aborts.
      const isHidden = batch.isControl || (batch.isTransactional && !this.#options.readsUncommitted);
      for (const { offset, key, value } of isHidden ? [] : recordsOf(batch)) {
        if (offset >= own.fetchOffset)
          own.buffered.push({ topic, partition, offset, key: key && String(key), value: value && String(value) });
      }
      own.fetchOffset = batch.nextOffset;
    }
  }

  async #sendHeartbeats(): Promise<void> {
    const { heartbeatMs, firstHeartbeatMs, maxPollIntervalMs } = this.#options;
    for (let ms = firstHeartbeatMs; this.#state !== 'closed'; ms = heartbeatMs) {
      await this.#process.sleep(ms);
      const membership = this.#membership;
      if (!['stable', 'rejoins'].includes(this.#state) || membership.memberId === '') continue;
      if (this.#process.now() - this.#polledAtMs > maxPollIntervalMs) await this.#leave();
      else {
        const response = await this.#coordinator.exchange('Heartbeat', membership).catch(() => undefined);
        if (response !== undefined) this.#onGroupError(response.errorCode, membership);
      }
    }
  }

  async #leave(): Promise<void> {
    const membership = this.#membership;
    this.#onGroupError(ErrorCode.UNKNOWN_MEMBER_ID, membership);
    await this.#coordinator.exchange('LeaveGroup', membership).catch(() => {});
  }

  /** An error for an earlier generation says nothing about this one. */
  #onGroupError(code: ErrorCode, membership: object): void {
    if (membership !== this.#membership || ![...FENCED, ErrorCode.REBALANCE_IN_PROGRESS].includes(code)) return;
    if (code === ErrorCode.UNKNOWN_MEMBER_ID) this.#membership = { ...this.#membership, memberId: '' };
    if (this.#state === 'stable') this.#state = 'rejoins';
  }

  /** Looks for the coordinator before each retry. */
  #atCoordinator<T>(attempt: () => Promise<T>, msMax?: number): Promise<T> {
    let attempts = 0;
    return this.#coordinator.retrying(async () => {
      if (attempts++ > 0) await this.#coordinator.request('FindCoordinator', {});
      return attempt();
    }, msMax);
  }
}

function byTopic<L extends Lane, P>(lanes: readonly L[], entryOf: (lane: L) => P): { name: string; partitions: P[] }[] {
  return Array.from(
    groupBy(lanes, ({ topic }) => topic),
    ([name, own]) => ({ name, partitions: own.map(entryOf) }),
  );
}
