/** Handles what is thrown, which need not be an `Error`. */

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** The result of `read`, or undefined if it throws. For input that may be missing, or in another format. */
export function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
