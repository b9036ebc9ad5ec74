/** How many processors of this machine others used while something was measured: what tells a disturbed run from one to plan with. */
import os from 'node:os';
import { processUsage } from '@mqlab/bench/load/process-usage.ts';

function busySeconds(): number {
  return os.cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0) / 1000;
}

/** `pids`: processes that were started for the measurement after this call, and are ours like this one. */
export function watchOthers(): (pids: readonly (number | undefined)[]) => number {
  const began = performance.now();
  const busyBefore = busySeconds();
  const ownBefore = process.cpuUsage();
  return (pids) => {
    const { user, system } = process.cpuUsage(ownBefore);
    const ours = pids.reduce<number>((sum, pid) => sum + (processUsage(pid)?.cpuSeconds ?? 0), (user + system) / 1e6);
    return Math.max(0, busySeconds() - busyBefore - ours) / ((performance.now() - began) / 1000);
  };
}
