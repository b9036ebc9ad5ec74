/**
 * Runs each share of the clients on a thread, which responds once to each command. Threads are reused, because a new
 * one would spend its first seconds compiling.
 *
 * Invariant: after `close`, no client runs. A thread that has failed or is still busy is terminated.
 */
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import { registerCleanup } from '../../common/cleanup/cleanups.ts';
import { monotonicMs } from '../../common/measure/monotonic.ts';
import type { Target } from '../generator.ts';
import type { Share } from './shares.ts';
import type { Commands } from './thread.ts';

type Reply<Name extends keyof Commands> = Awaited<ReturnType<Commands[Name]>>;

export interface Threads {
  /** Sends a command to every thread. One request at a time. */
  request<Name extends keyof Commands>(name: Name, ...args: Parameters<Commands[Name]>): Promise<Reply<Name>[]>;
  /** It is also registered as a cleanup. */
  close(): Promise<void>;
}

const THREADS_MAX = 16;
const OPEN_MS_MAX = 300_000;
const CLOSE_MS_MAX = 2000;

const idle: Worker[] = [];

export const threadsMax = (): number => Math.min(THREADS_MAX, availableParallelism());

function takeWorker(): Worker {
  // Few objects outlive a request, and a small young generation stays in the CPU's cache.
  const options = { resourceLimits: { maxYoungGenerationSizeMb: 12 } };
  const worker = idle.pop() ?? new Worker(new URL('./thread.ts', import.meta.url), options);
  worker.ref();
  return worker;
}

/** @throws Error if a client cannot write to or read from its topic. */
export async function openThreads(shares: readonly Share[], target: Target): Promise<Threads> {
  const { bootstrap, security, guard, payload } = target;
  let [failure, isBusy]: [unknown, boolean] = [null, false];
  const onError = (error: Error): void => void (failure ??= error);
  const send = async (messageOf: (index: number) => unknown[], signal?: AbortSignal): Promise<unknown[]> => {
    if (failure !== null) throw failure;
    isBusy = true;
    for (const [index, worker] of workers.entries()) worker.postMessage(messageOf(index));
    // `once` rejects if the thread fails while it waits.
    const replies = await Promise.all(workers.map(async (worker) => (await once(worker, 'message', { signal }))[0]));
    isBusy = false;
    return replies;
  };
  const closing = registerCleanup({
    async run() {
      const isClosed = !isBusy && (await send(() => ['close'], AbortSignal.timeout(CLOSE_MS_MAX)).catch(() => null));
      failure ??= new Error('The load generator is closed');
      if (!isClosed) return void (await Promise.all(workers.map((worker) => worker.terminate())));
      for (const worker of workers) worker.off('error', onError).unref();
      idle.push(...workers);
    },
    leftovers: () => null,
  });
  const workers = shares.map(() => takeWorker().on('error', onError));
  const shared = { bootstrap, security, payload, budget: guard.budget, epochMs: Date.now() - monotonicMs() };
  try {
    const signal = AbortSignal.timeout(OPEN_MS_MAX);
    await send((index) => ['openConsumers', { ...shared, share: shares[index] }], signal);
    await send(() => ['openProducers'], signal);
  } catch (error) {
    await closing.run();
    const why =
      (error as Error).name === 'AbortError' ? `timed out after ${OPEN_MS_MAX / 1000} s` : (error as Error).message;
    throw new Error(`Cannot start the clients: ${guard.stopReason ?? why}`, { cause: error });
  }
  return { close: closing.run, request: (...message) => send(() => message) as Promise<never> };
}
