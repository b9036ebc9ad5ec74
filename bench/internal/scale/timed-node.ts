/** Starts a broker, and measures its startup time and idle cost. The caller owns the data directory. */

import { readdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { attempt } from '@mqlab/core/support/errors.ts';
import { processUsage } from '../../common/measure/process-usage.ts';
import { type RunningServer, startServer } from '../../common/programs/start-server.ts';
import { brokerCommand } from '../peers/mqlab/server-process.ts';

const START_MS_MAX = 120_000;
/** Long enough to flush 10,000 partitions. A kill would invalidate the measurement of a clean restart. */
const STOP_MS_MAX = 600_000;

export interface TimedNode extends RunningServer {
  readonly bootstrap: string;
}

export async function startTimed(dataDir: string): Promise<TimedNode> {
  const limits = { startMsMax: START_MS_MAX, stopMsMax: STOP_MS_MAX };
  const server = await startServer({ name: 'mqlab', ...brokerCommand(dataDir), ...limits });
  return { ...server, bootstrap: server.ready[1]! };
}

/** Returns null without /proc. */
function openHandles(pid: number): number | null {
  return attempt(() => readdirSync(`/proc/${pid}/fd`).length) ?? null;
}

export interface IdleCost {
  readonly rssBytes: number;
  /** In percent of one core. */
  readonly cpuPercent: number;
  readonly handles: number;
}

/** Measures the process while it receives no requests. Returns null without /proc. */
export async function idleCost(pid: number, settleMs: number, idleMs: number): Promise<IdleCost | null> {
  await sleep(settleMs);
  const before = processUsage(pid);
  const startMs = performance.now();
  await sleep(idleMs);
  const after = processUsage(pid);
  const handles = openHandles(pid);
  if (before === null || after === null || handles === null) return null;
  const cpuPercent = ((after.cpuSeconds - before.cpuSeconds) / ((performance.now() - startMs) / 1000)) * 100;
  return { rssBytes: after.rssBytes, cpuPercent, handles };
}
