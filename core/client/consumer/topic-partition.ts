import { groupBy } from '../../support/lists.ts';

/** A partition of a topic. */
export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

/**
 * Returns the Map key of a partition. Keys are unique even if a topic name ends in `-1`, because the last dash
 * separates.
 */
export function partitionKey(topic: string, partition: number): string {
  return `${topic}-${partition}`;
}

export function keyOf(each: TopicPartition): string {
  return partitionKey(each.topic, each.partition);
}

/** Copies only the topic and partition fields. */
export function placeOf({ topic, partition }: TopicPartition): TopicPartition {
  return { topic, partition };
}

export function comparePartitions(a: TopicPartition, b: TopicPartition): number {
  if (a.topic !== b.topic) return a.topic < b.topic ? -1 : 1;
  return a.partition - b.partition;
}

/** Groups by topic, in order of first appearance. */
export function groupByTopic<T extends TopicPartition>(partitions: Iterable<T>): Map<string, T[]> {
  return groupBy(partitions, ({ topic }) => topic);
}
