/** The in-memory queue of the hand-off patterns. */
import type { Seen, WayWorker } from './way.ts';

/** A queue with one worker. `settled` discards the queued records and waits for the current one. */
export function queueOf(worker: WayWorker, onDone: (record: Seen) => void = () => {}) {
  const records: Seen[] = [];
  let busy: Promise<void> = Promise.resolve();
  let isBusy = false;
  const workOff = async (): Promise<void> => {
    for (let next = records.shift(); next !== undefined; next = records.shift()) {
      await worker.work(next);
      onDone(next);
    }
    isBusy = false;
  };
  return {
    push: (more: readonly Seen[]): void => {
      records.push(...more);
      if (isBusy || records.length === 0) return;
      isBusy = true;
      busy = workOff();
    },
    settled: (): Promise<void> => {
      records.length = 0;
      return busy;
    },
  };
}
