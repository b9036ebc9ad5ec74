/**
 * The plain loop: poll, work the batch off, commit, poll again. Nothing is in hand while it polls, so nothing is left to do when partitions go.
 *
 * Its weakness: between two polls lies a whole batch of work.
 */
import { nextOffset } from '../../../kit/application/next-offsets.ts';
import type { CommitOffset, ConsumerDriver } from '../../../kit/drivers/driver.ts';
import { type Application, POLL_MS, type Worker } from './team.ts';

// #excerpt slow-loop
export function slowLoop(consumer: () => ConsumerDriver, worker: Worker): Application {
  return {
    isBusy: false,
    revoked: async () => {},
    run: async () => {
      while (!worker.isStopping) {
        const next = new Map<string, CommitOffset>();
        for (const record of await consumer().poll(POLL_MS)) {
          await worker.work(record);
          next.set(`${record.topic}-${record.partition}`, nextOffset(record));
        }
        if (next.size > 0) await consumer().commit([...next.values()]);
      }
      await consumer().close();
    },
  };
}
// #end
