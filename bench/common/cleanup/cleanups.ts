/**
 * The registry of everything that this process has to undo on systems that it does not own.
 *
 * Register a cleanup before creating the resource. The owner runs it when it is done. After an interrupt or an error,
 * `runCleanups` runs the remaining ones, newest first, and no new one can be registered. When the process exits, each
 * cleanup that has not succeeded prints what is left and how to remove it.
 *
 * The registry belongs to one thread, and only the main thread receives signals. Create resources on the main thread.
 */

interface Cleanup {
  /** Undoes the change. May be called again after it failed. */
  run(): Promise<void>;
  /** What is still there and how to remove it, or null if nothing is. */
  leftovers(): string | null;
}

export interface RegisteredCleanup {
  /** Runs the cleanup. Concurrent calls share one attempt. Does nothing after it has succeeded. */
  run(): Promise<void>;
  /** Removes the cleanup without running it. */
  cancel(): void;
}

const registered = new Map<RegisteredCleanup, Cleanup>();
let isShuttingDown = false;

/** @throws If the process is shutting down. The caller must not create the resource then. */
export function registerCleanup(cleanup: Cleanup): RegisteredCleanup {
  if (isShuttingDown) throw new Error('mqlab is shutting down');
  let attempt: Promise<void> | null = null;
  const handle: RegisteredCleanup = {
    run: async () => {
      if (!registered.has(handle)) return;
      attempt ??= cleanup
        .run()
        .then(handle.cancel)
        .finally(() => {
          attempt = null;
        });
      return attempt;
    },
    cancel: () => {
      if (registered.delete(handle) && registered.size === 0) process.off('exit', printLeftovers);
    },
  };
  if (registered.size === 0) process.on('exit', printLeftovers);
  registered.set(handle, cleanup);
  return handle;
}

export function hasCleanups(): boolean {
  return registered.size > 0;
}

/** Runs every remaining cleanup before the process exits. A failure does not stop the others. */
export async function runCleanups(): Promise<readonly unknown[]> {
  isShuttingDown = true;
  const errors: unknown[] = [];
  for (const handle of [...registered.keys()].reverse()) await handle.run().catch((error) => errors.push(error));
  return errors;
}

export function printLeftovers(): void {
  for (const cleanup of [...registered.values()].reverse()) {
    const text = cleanup.leftovers();
    if (text !== null) process.stderr.write(`mqlab: cleanup is incomplete. ${text}\n`);
  }
}
