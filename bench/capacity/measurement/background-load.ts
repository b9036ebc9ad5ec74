/** Measures how many cores other programs used during a measurement, to detect disturbed runs. */
import os from 'node:os';
import { processUsage } from '../../common/measure/process-usage.ts';

function busySeconds(): number {
  return os.cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0) / 1000;
}

/**
 * The returned function takes the pids that were started for the measurement. Their CPU time and this process's are
 * excluded.
 */
export function watchBackgroundLoad(): (pids: readonly (number | undefined)[]) => number {
  const began = performance.now();
  const busyBefore = busySeconds();
  const ownBefore = process.cpuUsage();
  return (pids) => {
    const { user, system } = process.cpuUsage(ownBefore);
    const ours = pids.reduce<number>((sum, pid) => sum + (processUsage(pid)?.cpuSeconds ?? 0), (user + system) / 1e6);
    return Math.max(0, busySeconds() - busyBefore - ours) / ((performance.now() - began) / 1000);
  };
}
