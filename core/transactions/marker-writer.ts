import type { TopicPartition } from './transaction.ts';

/** A commit or abort marker. */
export interface Marker {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly coordinatorEpoch: number;
  readonly isCommit: boolean;
  /** 2: the epoch was bumped for it (KIP-890). */
  readonly transactionVersion: number;
}

/** Writes markers to partitions on this and other brokers. */
export interface MarkerWriter {
  /** Resolves with the partitions to retry, in any order. Deleted partitions count as done. Never rejects. */
  write(marker: Marker, partitions: readonly TopicPartition[]): Promise<readonly TopicPartition[]>;
}
