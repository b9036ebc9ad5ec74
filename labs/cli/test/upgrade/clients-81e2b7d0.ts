// The clients that wrote and read the data of `mqlab course serve` in release 81e2b7d0.
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { stringDeserializer, stringSerializer } from '@mqlab/core/client/producer/serializers.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';

export async function produce(bootstrap: string, ids: readonly number[]): Promise<void> {
  const serializers = { keySerializer: stringSerializer, valueSerializer: stringSerializer };
  const producer = new Producer(realPorts(), { 'bootstrap.servers': bootstrap }, serializers);
  for (const id of ids) await producer.send({ topic: 'orders', partition: id % 2, key: `k${id}`, value: `订单-${id}` });
  await producer.close();
}

/** Continues from the group's committed offsets, and commits. */
export async function consume(bootstrap: string, group: string, count: number): Promise<string[]> {
  const consumer = new Consumer(
    realPorts(),
    { 'bootstrap.servers': bootstrap, 'group.id': group, 'auto.offset.reset': 'earliest' },
    { keyDeserializer: stringDeserializer, valueDeserializer: stringDeserializer },
  );
  consumer.subscribe(['orders']);
  const records: string[] = [];
  while (records.length < count)
    for (const { partition, offset, key, value } of await consumer.poll(200))
      records.push(`${partition}@${offset} ${key} ${value}`);
  await consumer.commitSync();
  await consumer.close();
  return records.sort();
}
