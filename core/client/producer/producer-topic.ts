import type { Random } from '../../ports/random.ts';
import type { TopicMetadata } from '../metadata.ts';
import { PartitionQueue } from './accumulator.ts';
import { StickyPartition } from './partitioner.ts';
import type { WaitingSend } from './waiting-sends.ts';

/**
 * Per-topic state on the produce path: the partition queues, the sticky partition, and the sends waiting for metadata.
 *
 * Invariant: `available` lists the partitions that have a leader in `metadata`.
 */
export class ProducerTopic {
  readonly name: string;
  readonly sticky: StickyPartition;
  readonly waiting: WaitingSend[] = [];
  private known: TopicMetadata | null = null;
  private withLeader: readonly number[] = [];
  private readonly queues: PartitionQueue[] = [];

  constructor(name: string, random: Random, batchBytes: number) {
    this.name = name;
    this.sticky = new StickyPartition(random, batchBytes);
  }

  get metadata(): TopicMetadata | null {
    return this.known;
  }

  get available(): readonly number[] {
    return this.withLeader;
  }

  /** Applies new metadata. Does nothing if it is unchanged. */
  update(metadata: TopicMetadata | undefined): void {
    if (metadata === undefined || metadata === this.known) return;
    this.known = metadata;
    this.withLeader = metadata.partitions.filter((each) => each.leader >= 0).map((each) => each.index);
  }

  /** Whether the metadata has the topic and, if given, the partition. */
  has(partition: number | undefined): boolean {
    return this.known !== null && (partition === undefined || partition < this.known.partitions.length);
  }

  queue(partition: number): PartitionQueue {
    return (this.queues[partition] ??= new PartitionQueue(this.name, partition));
  }

  /** Returns the number of queued batches of each available partition. */
  queueLengths(): readonly number[] {
    return this.withLeader.map((partition) => this.queues[partition]?.batches.length ?? 0);
  }
}
