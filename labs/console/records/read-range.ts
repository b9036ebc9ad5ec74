/**
 * Reads ranges of partitions with a consumer that has no group, so no committed offsets are read or changed.
 *
 * Invariant: each range is read to its end, or until the caller's time is up. Offsets without a record (transaction
 * markers, compacted records) count as read.
 */
import type { BatchView } from '@mqlab/core/client/consumer/batch-view.ts';
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { partitionKey, type TopicPartition } from '@mqlab/core/client/consumer/topic-partition.ts';
import type { RealPorts } from '@mqlab/core/ports/real/ports.ts';

export interface Range extends TopicPartition {
  readonly from: number;
  /** Exclusive. */
  readonly until: number;
}

export interface Reading {
  readonly ports: RealPorts;
  /** The consumer configuration, without `group.id`. */
  readonly settings: Readonly<Record<string, string>>;
  readonly isolation: 'read_committed' | 'read_uncommitted';
}

interface Budget {
  /** The deadline on the `performance.now()` clock. */
  readonly untilMs: number;
}

/** The first offset of each range that was not read, by `topic-partition`. */
export type Reached = ReadonlyMap<string, number>;

const POLL_MS = 200;
/** A prefetch at the end of a log delays the next range by this long. */
const FETCH_WAIT_MS = 20;
/** Responses are small, so that a slow link or a quota delivers some of them in time. */
const FETCH_BYTES_MAX = 1024 * 1024;
const PARTITION_BYTES_MAX = 256 * 1024;

/** One consumer for several reads. The owner closes it. */
export class RangeReader {
  readonly #consumer: Consumer;

  constructor({ ports, settings, isolation }: Reading) {
    this.#consumer = new Consumer(ports, {
      'fetch.max.bytes': String(FETCH_BYTES_MAX),
      'max.partition.fetch.bytes': String(PARTITION_BYTES_MAX),
      ...settings,
      'isolation.level': isolation,
      'enable.auto.commit': 'false',
      'allow.auto.create.topics': 'false',
      'auto.offset.reset': 'earliest',
      'fetch.max.wait.ms': String(FETCH_WAIT_MS),
      'client.id': 'mqlab-console',
    });
  }

  /** Calls `see` for each record, in offset order within a partition. When it returns false, that range is finished. */
  async read(
    ranges: readonly Range[],
    isTimeUp: (reached: Reached) => boolean,
    see: (record: BatchView) => boolean,
  ): Promise<Reached> {
    const consumer = this.#consumer;
    const reached = new Map(ranges.map((range) => [keyOf(range), range.from]));
    const open = new Map(ranges.filter(({ from, until }) => from < until).map((range) => [keyOf(range), range]));
    if (open.size === 0) return reached;
    consumer.assign([...open.values()]);
    for (const range of open.values()) consumer.seek(range, range.from);
    consumer.resume([...open.values()]);
    while (open.size > 0 && !isTimeUp(reached)) {
      for (const batch of await consumer.pollBatches(POLL_MS)) readBatch(batch, open, reached, see);
      for (const [key, range] of open) {
        // The position also skips offsets that have no record.
        const position = await consumer.position(range);
        reached.set(key, Math.min(Math.max(reached.get(key)!, position), range.until));
        if (reached.get(key)! >= range.until) open.delete(key);
      }
      consumer.pause(consumer.assignment().filter((each) => !open.has(keyOf(each))));
    }
    return reached;
  }

  close(): Promise<void> {
    return this.#consumer.close({ timeoutMs: 0 });
  }
}

/** Reads once with a new consumer. */
export async function readRanges(
  reading: Reading,
  ranges: readonly Range[],
  budget: Budget,
  see: (record: BatchView) => boolean,
): Promise<Reached> {
  const reader = new RangeReader(reading);
  return reader.read(ranges, () => performance.now() >= budget.untilMs, see).finally(() => reader.close());
}

function readBatch(
  batch: BatchView,
  open: Map<string, Range>,
  reached: Map<string, number>,
  see: (record: BatchView) => boolean,
): void {
  const key = partitionKey(batch.topic, batch.partition);
  const range = open.get(key);
  if (range === undefined) return;
  while (batch.next()) {
    if (batch.offset >= range.until) break;
    if (batch.offset < range.from) continue;
    reached.set(key, batch.offset + 1);
    if (see(batch)) continue;
    open.delete(key);
    return;
  }
}

const keyOf = ({ topic, partition }: TopicPartition): string => partitionKey(topic, partition);
