import type { Random } from '../../ports/random.ts';
import type { ProducerRecord } from './record.ts';

/** The argument of a {@link Partitioner}. `key` and `value` are already serialized. */
interface PartitionerInput {
  readonly record: ProducerRecord;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly partitionCount: number;
  /** The partitions that have a leader. */
  readonly availablePartitions: readonly number[];
}

/**
 * Chooses the partition of a record that does not specify one. It must return a number from 0 to `partitionCount - 1`.
 *
 * By default, a record with a key goes to the murmur2 hash of that key. Records without a key stick to one partition
 * for about `batch.size` bytes, then move to a random one, preferring shorter queues (KIP-480, KIP-794).
 */
export type Partitioner = (input: PartitionerInput) => number;

/**
 * Creates a partitioner that ignores keys.
 *
 * @returns A partitioner that cycles through each topic's available partitions.
 */
export function roundRobinPartitioner(): Partitioner {
  const counters = new Map<string, number>();
  return ({ record, partitionCount, availablePartitions }) => {
    const counter = counters.get(record.topic) ?? 0;
    counters.set(record.topic, (counter + 1) % 0x7fff_ffff);
    const count = availablePartitions.length;
    return count > 0 ? availablePartitions[counter % count]! : counter % partitionCount;
  };
}

/** The sticky partition of one topic. */
export class StickyPartition {
  private readonly random: Random;
  private readonly batchBytes: number;
  /** -1 if no partition is chosen. */
  current = -1;
  private producedBytes = 0;

  constructor(random: Random, batchBytes: number) {
    this.random = random;
    this.batchBytes = Math.max(1, batchBytes);
  }

  isChosen(partitionCount: number): boolean {
    return this.current >= 0 && this.current < partitionCount;
  }

  /** Counts appended bytes. Switches partitions at a batch boundary once batch.size bytes were sent. */
  appended(bytes: number, batchIsFull: boolean): void {
    this.producedBytes += bytes;
    const enough = this.producedBytes >= this.batchBytes && batchIsFull;
    if (enough || this.producedBytes >= 2 * this.batchBytes) this.current = -1;
  }

  /**
   * Chooses a new partition. `lengths` holds the queue length of each available partition, or is null for a uniform
   * choice.
   */
  choose(partitionCount: number, available: readonly number[], lengths: readonly number[] | null): number {
    this.producedBytes = 0;
    const count = available.length;
    if (count === 0) this.current = this.random.integer(partitionCount);
    else if (count === 1 || lengths === null) this.current = available[this.random.integer(count)]!;
    else this.current = available[weightedIndex(this.random, lengths)]!;
    return this.current;
  }
}

/** Draws an index with weight (longest - length + 1), so shorter queues are more likely. */
export function weightedIndex(random: Random, lengths: readonly number[]): number {
  const longest = Math.max(...lengths);
  let total = 0;
  for (const length of lengths) total += longest - length + 1;
  let drawn = random.integer(total);
  for (let i = 0; i < lengths.length; i++) {
    drawn -= longest - lengths[i]! + 1;
    if (drawn < 0) return i;
  }
  throw new Error('the weights did not add up');
}
