/**
 * A monotonic clock in milliseconds that all threads share. `performance.now()` has a different origin in each thread,
 * so its offset from the system's monotonic clock is computed once.
 */
const distanceMs = (() => {
  let best = Number.POSITIVE_INFINITY;
  let distance = 0;
  // Use the tightest of several readings, because the thread can be preempted between the two clocks.
  for (let i = 0; i < 16; i++) {
    const before = performance.now();
    const system = Number(process.hrtime.bigint()) / 1e6;
    const after = performance.now();
    if (after - before >= best) continue;
    best = after - before;
    distance = system - (before + after) / 2;
  }
  return distance;
})();

export function monotonicMs(): number {
  return performance.now() + distanceMs;
}
