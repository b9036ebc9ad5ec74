/** A committed offset is the offset of the next record to read. */
import type { CommitOffset } from '../drivers/driver.ts';
import type { TopicPartition } from '../history/history.ts';

type Placed = TopicPartition & { readonly offset: number };

export function nextOffset({ topic, partition, offset }: Placed): CommitOffset {
  return { topic, partition, offset: offset + 1 };
}

/** The offset to commit for each partition of the records. */
export function nextOffsets(records: readonly Placed[]): CommitOffset[] {
  const next = new Map<string, CommitOffset>();
  for (const record of records) next.set(`${record.topic}-${record.partition}`, nextOffset(record));
  return [...next.values()];
}
