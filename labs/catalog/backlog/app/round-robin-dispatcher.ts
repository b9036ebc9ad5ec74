/**
 * Before: the usual dispatcher, which forwards records round-robin and then commits.
 *
 * It loses nothing. But records with one key race in different partitions, and duplicates after a crash cannot be
 * detected.
 */
import { nextOffsets } from '../../../kit/application/next-offsets.ts';
import { type ConsumeSettings, consumerSettings, type Environment } from './environment.ts';

export async function dispatchRoundRobin(
  env: Environment,
  from: ConsumeSettings,
  to: { readonly topic: string; readonly partitions: number },
): Promise<void> {
  const consumer = await env.client.consumer(consumerSettings(from));
  const producer = await env.client.producer({ acks: -1, idempotence: true });
  let turn = 0;
  while (!env.isStopping) {
    const records = await consumer.poll(from.pollMs);
    if (records.length === 0) continue;
    await env.step();
    // #excerpt round-robin
    const forwarded = records.map(({ key, value }) =>
      producer.send({ topic: to.topic, partition: turn++ % to.partitions, key, value }),
    );
    // #end
    await env.step();
    const answers = await Promise.all(forwarded);
    if (answers.some(({ outcome }) => outcome !== 'ok')) throw new Error('forwarding failed: stop before the commit');
    await env.step();
    await consumer.commit(nextOffsets(records));
    await env.step();
  }
  await producer.close();
  await consumer.close();
}
