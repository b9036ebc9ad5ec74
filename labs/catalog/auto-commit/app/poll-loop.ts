/**
 * A poll loop with auto-commit: the correct version, and one that exits in mid-batch.
 *
 * `poll` and `close` assume that every record of the last `poll` was processed.
 */
import type { ConsumerDriver } from '../../../kit/drivers/driver.ts';
import type { Pace, Worker } from './worker.ts';

// #excerpt finish-batch
export async function finishBatch(consumer: ConsumerDriver, worker: Worker, { pollMs }: Pace): Promise<void> {
  while (!worker.isStopping) {
    for (const record of await consumer.poll(pollMs)) await worker.work(record);
  }
  await consumer.close();
}
// #end

// #excerpt leave-mid-batch
export async function leaveMidBatch(consumer: ConsumerDriver, worker: Worker, { pollMs }: Pace): Promise<void> {
  while (!worker.isStopping) {
    for (const record of await consumer.poll(pollMs)) {
      if (worker.isStopping) break;
      await worker.work(record);
    }
  }
  await consumer.close();
}
// #end
