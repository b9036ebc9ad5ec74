/**
 * A plain at-least-once consumer: poll, process each record, commit. It reads both the source and the temporary topic.
 *
 * It processes one record at a time, which limits the throughput of a partition.
 */
import { nextOffsets } from '../../../kit/application/next-offsets.ts';
import type { PolledRecord } from '../../../kit/drivers/driver.ts';
import { type ConsumeSettings, consumerSettings, type Environment } from './environment.ts';

export async function consume(
  env: Environment,
  settings: ConsumeSettings,
  handle: (record: PolledRecord) => Promise<void>,
): Promise<void> {
  const consumer = await env.client.consumer(consumerSettings(settings));
  while (!env.isStopping) {
    const records = await consumer.poll(settings.pollMs);
    for (const record of records) {
      await env.step();
      await handle(record);
    }
    if (records.length === 0) continue;
    await env.step();
    await consumer.commit(nextOffsets(records));
  }
  await consumer.close();
}
