/**
 * The consumer's loop with auto commit on, in the thread that polls: once as it should be, once with a way out in the middle of a batch.
 *
 * They differ in one line. `poll` and `close` take everything that the last `poll` returned for processed.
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
