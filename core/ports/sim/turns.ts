/**
 * The simulator's only use of the real event loop. It runs steps in sequence, and drains all microtasks and unhandled
 * rejections between them.
 *
 * `setImmediate` guarantees this between callbacks, at two to three million steps per second. Awaiting promises cannot,
 * because a microtask chain has unknown length.
 */

/**
 * Immediates are queued in batches, to amortize a turn of the event loop. The first batch is small, so that a short run
 * wastes few.
 */
const BATCH_COUNT_FIRST = 8;
const BATCH_COUNT_MAX = 128;

/**
 * The process's rejection listeners are detached while a world runs, because rejections then belong to simulated
 * processes.
 */
type RejectionListener = (reason: unknown, promise: Promise<unknown>) => void;

let running = false;

/**
 * Calls `step` until it returns true, or rejects if it throws. Only one world can run per thread, because a rejection
 * is attributed to the preceding step.
 */
export function takeTurns(step: () => boolean, onRejection: (reason: unknown) => void): Promise<void> {
  if (running) throw new Error('another simulated world is running in this thread');
  running = true;
  const setAside = process.listeners('unhandledRejection') as RejectionListener[];
  process.removeAllListeners('unhandledRejection');
  process.on('unhandledRejection', onRejection);
  return new Promise<void>((resolve, reject) => {
    let queued = 0;
    let batchCount = BATCH_COUNT_FIRST;
    let ended = false;
    const turn = () => {
      queued -= 1;
      if (ended) return;
      try {
        ended = step();
        if (ended) resolve();
      } catch (error) {
        ended = true;
        reject(error);
      }
      if (!ended && queued === 0) queue();
    };
    const queue = () => {
      for (; queued < batchCount; queued += 1) setImmediate(turn);
      batchCount = Math.min(batchCount * 2, BATCH_COUNT_MAX);
    };
    queue();
  }).finally(() => {
    running = false;
    process.off('unhandledRejection', onRejection);
    for (const listener of setAside) process.on('unhandledRejection', listener);
  });
}
