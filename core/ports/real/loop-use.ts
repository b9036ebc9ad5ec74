/** Cumulative event loop times of this thread, in milliseconds. */

export interface LoopUse {
  /** Time spent running instead of waiting for events. */
  readonly busyMs: number;
  /** CPU time, or null if Node does not report it. */
  readonly ranMs: number | null;
}

export function loopUse(): LoopUse {
  const usage = process.threadCpuUsage?.();
  return {
    busyMs: performance.eventLoopUtilization().active,
    ranMs: usage === undefined ? null : (usage.user + usage.system) / 1000,
  };
}
