/**
 * Before: a dispatcher that commits first and then forwards, to avoid duplicates.
 *
 * A crash between the two loses the committed records.
 */
import { nextOffsets } from '../../../kit/application/next-offsets.ts';
import { type ConsumeSettings, consumerSettings, type Environment } from './environment.ts';
import { originHeaders } from './origin.ts';

export async function dispatchHastily(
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
    // #excerpt commit-first
    await consumer.commit(nextOffsets(records));
    await env.step();
    for (const record of records) {
      const { key, value } = record;
      await producer.send({ topic: to.topic, key, value, headers: originHeaders(record) });
    }
    // #end
    await env.step();
  }
  await producer.close();
  await consumer.close();
}
