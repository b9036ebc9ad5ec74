/** At-most-once (commit first) and at-least-once (process first), which need only a consumer. */
import { must } from '../../../kit/application/members.ts';
import { nextOffsets } from '../../../kit/application/next-offsets.ts';
import { type Application, POLL_MS, RESULTS } from './application.ts';

// #excerpt commit-first
export async function commitFirst({ consumer, mailbox }: Application): Promise<never> {
  for (;;) {
    const records = await consumer.poll(POLL_MS);
    if (records.length > 0) must(await consumer.commit(nextOffsets(records)));
    for (const record of records) await mailbox.send(record);
  }
}
// #end

// #excerpt process-first
export async function processFirst({ consumer, mailbox }: Application): Promise<never> {
  for (;;) {
    const records = await consumer.poll(POLL_MS);
    for (const record of records) await mailbox.send(record);
    if (records.length > 0) must(await consumer.commit(nextOffsets(records)));
  }
}
// #end

/** An idempotent producer writes the result, and the offset is committed afterwards. These are still two steps. */
// #excerpt copy
export async function copy({ consumer, producer }: Application): Promise<never> {
  for (;;) {
    const records = await consumer.poll(POLL_MS);
    for (const { key, value } of records) must(await producer.send({ topic: RESULTS, key, value }));
    if (records.length > 0) must(await consumer.commit(nextOffsets(records)));
  }
}
// #end
