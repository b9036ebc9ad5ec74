/**
 * A thread of the phases. It sends the peak in an open loop until it is terminated.
 *
 * `OpenLoop` needs its duration in advance, and reports only at its end. This loop keeps the same invariant: a record's
 * latency counts from the time when it was due, also if too many records were outstanding to send it then.
 */
import { monitorEventLoopDelay, performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import { Latencies } from '../../../load/latency.ts';
import { monotonicMs } from '../../../load/monotonic.ts';
import { isOpen } from '../../../write-limit/budget.ts';
import { sum } from '../../model/demand.ts';
import type { Reading, ThreadUsage } from '../phases/peak-load.ts';
import { Clients, type Counts } from './clients.ts';
import { outstandingMaxOf } from './shares.ts';
import type { ThreadTask } from './threads.ts';

export type PeakCommand =
  | { readonly kind: 'start'; readonly startMs: number }
  | { readonly kind: 'read'; readonly p99Ms: number }
  | { readonly kind: 'end-interval' }
  | { readonly kind: 'pause'; readonly isPaused: boolean };

export type ThreadReading = Counts & Pick<Reading, 'waitMs' | 'overdue'>;

export interface ThreadInterval extends ThreadUsage {
  /** From `Latencies.toText`. */
  readonly latencies: string | null;
  readonly error: string | null;
}

/** Responses are processed between two bursts. */
const BURST_RECORDS_MAX = 2000;

const task = workerData as ThreadTask;
const clients = new Clients(task, 'latest');
const recordsPerMs = sum(task.share.producers, (each) => each.recordsPerSecond) / 1000;
const outstandingMax = outstandingMaxOf(task.share);
const pauses = monitorEventLoopDelay();
/** The bursts that have outstanding records, oldest first. */
const bursts = new Set<{ readonly dueMs: number; outstanding: number }>();
let nextDueMs = Infinity;
let latencies: Latencies | null = null;
let activeMs = 0;

const dueBy = (ms: number): number => (ms < nextDueMs ? 0 : Math.floor((ms - nextDueMs) * recordsPerMs) + 1);

async function produce(startMs: number): Promise<void> {
  nextDueMs = startMs;
  for (let sent = 0; isOpen(task.budget); ) {
    const count = Math.min(dueBy(monotonicMs()), BURST_RECORDS_MAX, outstandingMax - clients.counts.outstanding);
    const burst = { dueMs: nextDueMs, outstanding: count };
    if (count > 0) bursts.add(burst);
    for (let i = 0; i < count; i++) {
      const dueMs = nextDueMs;
      nextDueMs = startMs + ++sent / recordsPerMs;
      clients.send(() => {
        latencies ??= new Latencies();
        latencies.record(monotonicMs() - dueMs);
        if (--burst.outstanding === 0) bursts.delete(burst);
      });
    }
    await (count === BURST_RECORDS_MAX ? new Promise(setImmediate) : sleep(1));
  }
}

function read(p99Ms: number): ThreadReading {
  const nowMs = monotonicMs();
  const [oldest] = bursts;
  let overdue = dueBy(nowMs - p99Ms);
  for (const { dueMs, outstanding } of bursts) if (dueMs < nowMs - p99Ms) overdue += outstanding;
  return { ...clients.counts, waitMs: Math.max(0, nowMs - (oldest?.dueMs ?? nextDueMs)), overdue };
}

function endInterval(): ThreadInterval {
  const { active } = performance.eventLoopUtilization();
  const interval: ThreadInterval = {
    role: recordsPerMs > 0 ? 'producers' : 'consumers',
    busyMs: active - activeMs,
    pauseMs: pauses.max / 1e6,
    latencies: latencies?.toText() ?? null,
    error: clients.error,
  };
  [activeMs, latencies, clients.error] = [active, null, null];
  pauses.reset();
  return interval;
}

const port = parentPort!;
port.on('message', (command: PeakCommand) => {
  if (command.kind === 'read') return port.postMessage(read(command.p99Ms));
  if (command.kind === 'end-interval') return port.postMessage(endInterval());
  if (command.kind === 'pause') clients.pauseConsumers(command.isPaused);
  else void produce(command.startMs);
  port.postMessage(null);
});
pauses.enable();
void clients.open(task.share).then(() => port.postMessage(null));
