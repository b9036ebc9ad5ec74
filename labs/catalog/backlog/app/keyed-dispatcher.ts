/**
 * After: a dispatcher that keeps per-key order and makes duplicates detectable.
 *
 * It partitions by key, adds the source partition and offset as headers, and commits only after the acknowledgement. A
 * crash then causes duplicates but no loss or reordering. Idempotence does not survive a restart, so consumers
 * deduplicate by the headers.
 */
import { nextOffsets } from '../../../kit/application/next-offsets.ts';
import { type ConsumeSettings, consumerSettings, type Environment } from './environment.ts';
import { originHeaders } from './origin.ts';

export async function dispatchByKey(
  env: Environment,
  from: ConsumeSettings,
  to: { readonly topic: string },
): Promise<void> {
  const consumer = await env.client.consumer(consumerSettings(from));
  const producer = await env.client.producer({ acks: -1, idempotence: true });
  while (!env.isStopping) {
    const records = await consumer.poll(from.pollMs);
    if (records.length === 0) continue;
    await env.step();
    // #excerpt by-key
    const forwarded = records.map((record) =>
      producer.send({ topic: to.topic, key: record.key, value: record.value, headers: originHeaders(record) }),
    );
    await env.step();
    const answers = await Promise.all(forwarded);
    if (answers.some(({ outcome }) => outcome !== 'ok')) throw new Error('forwarding failed: stop before the commit');
    await env.step();
    await consumer.commit(nextOffsets(records));
    // #end
    await env.step();
  }
  await producer.close();
  await consumer.close();
}
