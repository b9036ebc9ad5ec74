/**
 * The at-least-once loop that all strategies share: poll, process each record, commit.
 *
 * A rejected commit is ignored, because the partition has a new owner that resumes from the last accepted commit.
 */
import { nextOffsets } from '../../kit/application/next-offsets.ts';
import type { ConsumerDriver } from '../../kit/drivers/driver.ts';
import type { Stores, Strategy } from './strategies/strategy.ts';
import { readOrder } from './strategies/strategy.ts';

/** The poll timeout. */
const POLL_MS = 50;

// #excerpt loop
export async function consume(consumer: ConsumerDriver, strategy: Strategy, stores: Stores): Promise<never> {
  for (;;) {
    const records = await consumer.poll(POLL_MS);
    for (const record of records) await strategy.handle(readOrder(record), stores);
    if (records.length > 0) await consumer.commit(nextOffsets(records));
    await strategy.afterPoll?.(stores);
  }
}
// #end
