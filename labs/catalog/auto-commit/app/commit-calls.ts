/**
 * commitSync and commitAsync with auto-commit off, at different places in the loop.
 *
 * Without arguments, both commit the position after the last `poll`, whether or not its records were processed.
 */

import type { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { nextOffset } from '../../../kit/application/next-offsets.ts';
import type { SeenRecord } from '../../../kit/history/history.ts';
import type { Pace, Worker } from './worker.ts';

/** The mqlab consumer, with its calls recorded in the history. */
export interface CommittingConsumer {
  poll(timeoutMs: number): Promise<readonly SeenRecord[]>;
  commitSync: Consumer['commitSync'];
  commitAsync: () => void;
  close(): Promise<void>;
}

// #excerpt commit-in-batch
export async function commitInBatch(consumer: CommittingConsumer, worker: Worker, { pollMs }: Pace): Promise<void> {
  while (!worker.isStopping) {
    for (const record of await consumer.poll(pollMs)) {
      await worker.work(record);
      await consumer.commitSync(); // intended: only this record
    }
  }
  await consumer.close();
}
// #end

// #excerpt commit-each
export async function commitEach(consumer: CommittingConsumer, worker: Worker, { pollMs }: Pace): Promise<void> {
  while (!worker.isStopping) {
    for (const record of await consumer.poll(pollMs)) {
      await worker.work(record);
      await consumer.commitSync([nextOffset(record)]);
    }
  }
  await consumer.close();
}
// #end

// #excerpt async-only
export async function asyncOnly(consumer: CommittingConsumer, worker: Worker, { pollMs }: Pace): Promise<void> {
  while (!worker.isStopping) {
    const records = await consumer.poll(pollMs);
    for (const record of records) await worker.work(record);
    if (records.length > 0) consumer.commitAsync();
  }
  await consumer.close();
}
// #end

// #excerpt async-then-sync
export async function asyncThenSync(consumer: CommittingConsumer, worker: Worker, { pollMs }: Pace): Promise<void> {
  while (!worker.isStopping) {
    const records = await consumer.poll(pollMs);
    for (const record of records) await worker.work(record);
    if (records.length > 0) consumer.commitAsync();
  }
  await consumer.commitSync();
  await consumer.close();
}
// #end
