import type { Files } from '../ports/files.ts';
import { perObject } from '../ports/per-object.ts';

/**
 * A semaphore that limits concurrent fsyncs. Each holds a file descriptor until it completes, and a broker may start
 * thousands at once, for example after creating a topic. A disk serves only a few at a time anyway.
 *
 * Invariant: at most `max` permits are held, and other callers wait in order. A holder never waits for another permit
 * of the same semaphore.
 */
const AT_ONCE_MAX = 16;

export class DiskSemaphore {
  private readonly files: Files;
  private readonly max: number;
  private taken = 0;
  private readonly waiting: (() => void)[] = [];

  constructor(files: Files, max = AT_ONCE_MAX) {
    this.files = files;
    this.max = max;
  }

  /** Runs `work` once a permit and file descriptors are available. */
  async run<T>(work: () => Promise<T>): Promise<T> {
    if (this.taken < this.max) this.taken++;
    else await new Promise<void>((resolve) => this.waiting.push(resolve));
    try {
      await whenHandlesAvailable(this.files);
      return await work();
    } finally {
      const next = this.waiting.shift();
      if (next === undefined) this.taken--;
      else next();
    }
  }
}

/** Resolves when file descriptors are available. Call it before starting work that can wait. */
export async function whenHandlesAvailable(files: Files): Promise<void> {
  for (
    let available = files.whenRoom?.();
    available !== undefined && available !== null;
    available = files.whenRoom?.()
  )
    await available;
}

/**
 * The semaphores of a process. Small files and logs have separate ones, because a log flush waits for its epoch
 * checkpoint.
 */
interface DiskSemaphores {
  readonly smallFiles: DiskSemaphore;
  readonly logs: DiskSemaphore;
}

export const diskSemaphoresOf = perObject(
  (files: Files): DiskSemaphores => ({ smallFiles: new DiskSemaphore(files), logs: new DiskSemaphore(files) }),
);
