/** Starts one thread for each share of the clients. Each responds once when it is ready, and once to each command. */
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import { registerCleanup } from '../../../cleanup/cleanups.ts';
import type { Target } from '../generator.ts';
import type { Connection } from './clients.ts';
import type { Share } from './shares.ts';

export interface ThreadTask extends Connection {
  readonly share: Share;
}

export interface Threads<Command> {
  /** One request at a time. */
  request<Reply>(command: Command): Promise<Reply[]>;
  /** It is also registered as a cleanup. */
  close(): Promise<void>;
}

const THREADS_MAX = 16;
const OPEN_MS_MAX = 300_000;

export const threadsMax = (): number => Math.min(THREADS_MAX, availableParallelism());

/** @throws Error if a client cannot write to or read from its topic. */
export async function openThreads<Command>(
  script: URL,
  shares: readonly Share[],
  { bootstrap, security, guard }: Target,
): Promise<Threads<Command>> {
  const workers: Worker[] = [];
  const closing = registerCleanup({
    run: async () => void (await Promise.all(workers.map((worker) => worker.terminate()))),
    leftovers: () => null,
  });
  let failure: unknown = null;
  for (const share of shares) {
    const workerData: ThreadTask = { bootstrap, security, share, budget: guard.budget };
    const options = { workerData, resourceLimits: { maxYoungGenerationSizeMb: 96 } };
    workers.push(new Worker(script, options).on('error', (error) => void (failure ??= error)));
  }
  // `once` rejects if the thread fails while it waits.
  const replies = <Reply>(signal?: AbortSignal): Promise<Reply[]> =>
    Promise.all(workers.map(async (worker) => (await once(worker, 'message', { signal }))[0] as Reply));
  try {
    await replies(AbortSignal.timeout(OPEN_MS_MAX));
  } catch (error) {
    await closing.run();
    const why =
      (error as Error).name === 'AbortError' ? `timed out after ${OPEN_MS_MAX / 1000} s` : (error as Error).message;
    throw new Error(`Cannot start the clients: ${guard.stopReason ?? why}`, { cause: error });
  }
  return {
    close: closing.run,
    async request(command) {
      if (failure !== null) throw failure;
      for (const worker of workers) worker.postMessage(command);
      return replies();
    },
  };
}
