/** Workers on real threads, each a single-thread Piscina pool. `work` resolves after the effect. */
import { Piscina } from 'piscina';
import type { ThreadSettings, ThreadTask } from './thread.ts';
import type { Worker, WorkResult } from './worker.ts';

export interface ThreadWorkers {
  readonly workers: readonly Worker[];
  close(): Promise<void>;
}

/** Resolves when all threads have started. */
export async function openThreadWorkers(count: number, settings: ThreadSettings): Promise<ThreadWorkers> {
  const threads = Array.from(
    { length: count },
    (_, worker) =>
      new Piscina<ThreadTask, WorkResult>({
        filename: new URL('./thread.ts', import.meta.url).href,
        minThreads: 1,
        maxThreads: 1,
        concurrentTasksPerWorker: 1,
        workerData: { ...settings, worker },
      }),
  );
  await Promise.all(threads.map((thread) => thread.run({ type: 'warm-up' })));
  return {
    workers: threads.map((thread) => ({ work: (job) => thread.run({ type: 'work', job }) })),
    close: async () => {
      await Promise.all(threads.map((thread) => thread.destroy()));
    },
  };
}

/** `count` workers that each borrow a thread per record. There must be a thread for every record in progress. */
export function onDemand(count: number, threads: readonly Worker[]): readonly Worker[] {
  if (count === threads.length) return threads;
  const idle = [...threads];
  return new Array<Worker>(count).fill({
    work: (job) => {
      const thread = idle.shift()!;
      return thread.work(job).finally(() => idle.push(thread));
    },
  });
}
