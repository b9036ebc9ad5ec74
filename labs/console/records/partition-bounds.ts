/** The offsets that a search covers in each partition, and the partitions that it cannot read. */
import type { Admin } from '@mqlab/core/client/admin/admin.ts';
import type { OffsetSpec } from '@mqlab/core/client/admin/log-ends.ts';
import { ClientError } from '@mqlab/core/client/client-error.ts';
import { partitionKey } from '@mqlab/core/client/consumer/topic-partition.ts';
import type { Reading } from './read-range.ts';

export interface Bounds {
  readonly partition: number;
  readonly start: number;
  readonly end: number;
  /** The first offset at or after the requested time, or `end` if there is none. */
  readonly atTime: number;
}

export interface SkippedPartition {
  readonly partition: number;
  readonly reason: string;
}

/** Limits how long an offline broker delays the search of the other partitions. */
const TIMEOUT_MS = 5_000;

/** `partition` null means all partitions. Rejects if the topic or the partition does not exist. */
export async function boundsOf(
  admin: Admin,
  { isolation }: Reading,
  { topic, partition }: { readonly topic: string; readonly partition: number | null },
  time: number | null = null,
): Promise<{ readonly bounds: Bounds[]; readonly skipped: SkippedPartition[] }> {
  const [description] = await admin.describeTopics([topic]);
  const all = description!.partitions.map(({ index }) => index);
  if (partition !== null && !all.includes(partition))
    throw new ClientError(
      'UNKNOWN_TOPIC_OR_PARTITION',
      `Topic ${topic} has no partition ${partition}; allowed: 0 to ${all.length - 1}`,
    );
  const partitions = partition === null ? all : [partition];
  const specs: OffsetSpec[] = time === null ? ['earliest', 'latest'] : ['earliest', 'latest', time];
  const options = { isolationLevel: isolation, timeoutMs: TIMEOUT_MS };
  const responses = await Promise.all(
    specs.map((at) =>
      admin.listOffsetsEach(
        partitions.map((each) => ({ topic, partition: each, at })),
        options,
      ),
    ),
  );
  const bounds: Bounds[] = [];
  const skipped: SkippedPartition[] = [];
  for (const each of partitions) {
    const results = responses.map((response) => response.get(partitionKey(topic, each))!);
    const error = results.find((result) => result instanceof ClientError);
    if (error !== undefined) {
      skipped.push({ partition: each, reason: error.message });
      continue;
    }
    const [start, end, atTime = -1] = results.map((result) => (result as { offset: number }).offset);
    bounds.push({ partition: each, start: start!, end: end!, atTime: atTime < 0 ? end! : atTime });
  }
  return { bounds, skipped };
}
