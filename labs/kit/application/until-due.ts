/**
 * Waits until a record's intended send time, and never less. Timers can fire up to a millisecond early, which would
 * give negative latencies.
 */
export async function untilDue(dueMs: number): Promise<void> {
  for (let waitMs = dueMs - performance.now(); waitMs > 0; waitMs = dueMs - performance.now()) {
    await new Promise((resolve) => setTimeout(resolve, waitMs));
  }
}
