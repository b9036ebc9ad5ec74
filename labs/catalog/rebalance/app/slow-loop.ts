/**
 * The plain loop: poll, process the batch, commit. No records are pending during a poll, so revocation needs no work.
 *
 * Its weakness is that a whole batch must finish between two polls.
 */
import { nextOffset } from '../../../kit/application/next-offsets.ts';
import type { CommitOffset, ConsumerDriver } from '../../../kit/drivers/driver.ts';
import { type Application, POLL_MS, type Worker } from './team.ts';

export function slowLoop(consumer: () => ConsumerDriver, worker: Worker): Application {
  return {
    isBusy: false,
    revoked: async () => {},
    run: async () => {
      while (!worker.isStopping) {
        // #excerpt slow-loop
        const next = new Map<string, CommitOffset>();
        for (const record of await consumer().poll(POLL_MS)) {
          await worker.work(record);
          next.set(`${record.topic}-${record.partition}`, nextOffset(record));
        }
        if (next.size > 0) await consumer().commit([...next.values()]);
        // #end
      }
      await consumer().close();
    },
  };
}
