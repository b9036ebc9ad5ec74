import { FilesError, type ReleaseHandles } from './files.ts';

/**
 * Handles descriptor exhaustion for both adapters: asks registered holders to close idle files, then retries.
 *
 * Invariant: `open` terminates, because each urgent round closes at least one file or gives up.
 */
export class Shortage {
  private readonly holders = new Set<ReleaseHandles>();

  /** Registers a holder. Returns a function that unregisters it. */
  join(giveBack: ReleaseHandles): () => void {
    this.holders.add(giveBack);
    return () => void this.holders.delete(giveBack);
  }

  /** Returns true if a holder closed a file or is about to. */
  ask(isUrgent: boolean): boolean {
    let isGiven = false;
    for (const giveBack of this.holders) if (giveBack(isUrgent)) isGiven = true;
    return isGiven;
  }

  /** Retries `open` until it succeeds or no holder can close a file. Then throws its last error. */
  open<T>(open: () => T): T {
    for (;;) {
      try {
        return open();
      } catch (error) {
        if (!isOutOfHandles(error) || !this.ask(true)) throw error;
      }
    }
  }
}

/** Accepts both FilesError and Node's errors. */
export function isOutOfHandles(error: unknown): boolean {
  const code = error instanceof FilesError ? error.code : (error as NodeJS.ErrnoException | null)?.code;
  return code === 'EMFILE' || code === 'ENFILE';
}
