/** Writes a topic at full speed, reads it back, and reports its size on disk. */
import type { Admin } from '@mqlab/core/client/admin/admin.ts';
import type { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import type { Producer } from '@mqlab/core/client/producer/producer.ts';

/** A usual setting for high throughput. With small batches, the cost per request dominates. */
export const BATCH_BYTES = 131_072;
export const PRODUCER_SETTINGS = { 'batch.size': BATCH_BYTES, 'buffer.memory': 8 * 2 ** 20 } as const;
const FETCH_MS_MAX = 60_000;

interface Transfer {
  readonly topic: string;
  readonly partitions: readonly number[];
}

/** Connects and waits for the leaders, with one empty record per partition. */
export async function awaitLeaders(producer: Producer, { topic, partitions }: Transfer): Promise<void> {
  await Promise.all(partitions.map((partition) => producer.send({ topic, partition, value: '' })));
}

/**
 * Sends the values in a cycle until a limit is reached. Returns what was acknowledged.
 *
 * @param limit Once `isStopped`, the producer rejects its batches, and that is not an error.
 */
export async function produceUntil(
  producer: Producer,
  { topic, partitions }: Transfer,
  values: readonly Buffer[],
  limit: { readonly ms: number; readonly bytes: number; readonly isStopped: () => boolean },
): Promise<{ records: number; payloadBytes: number }> {
  const end = performance.now() + limit.ms;
  const acknowledged = { records: 0, payloadBytes: 0 };
  let failure: unknown;
  const callbacks = values.map(({ length }) => (error: unknown): void => {
    if (error) failure ??= error;
    else {
      acknowledged.records++;
      acknowledged.payloadBytes += length;
    }
  });
  for (let [sent, bytes] = [0, 0]; performance.now() < end && bytes < limit.bytes && failure === undefined; sent++) {
    const at = sent % values.length;
    const record = { topic, partition: partitions[sent % partitions.length]!, value: values[at]! };
    bytes += record.value.length;
    if (!producer.send(record, callbacks[at]!)) await producer.ready();
  }
  await producer.flush();
  if (failure !== undefined && !limit.isStopped()) throw failure;
  return acknowledged;
}

/** Reads `records` and those of `awaitLeaders`. The consumer must reset to the earliest offset. */
export async function fetchAll(consumer: Consumer, { topic, partitions }: Transfer, records: number): Promise<void> {
  consumer.assign(partitions.map((partition) => ({ topic, partition })));
  const end = performance.now() + FETCH_MS_MAX;
  for (let read = -partitions.length; read < records; read += (await consumer.poll(100)).length)
    if (performance.now() > end) throw new Error(`Fetched only ${read} of ${records} records in ${FETCH_MS_MAX} ms`);
}

/** Returns the size of the topic's replicas on one broker. */
export async function logBytesOn(admin: Admin, broker: number, topic: string): Promise<number> {
  const directories = [...(await admin.describeLogDirs([broker], { topics: [topic] })).values()].flat();
  return directories.flatMap(({ replicas }) => replicas).reduce((sum, each) => sum + each.sizeBytes, 0);
}
