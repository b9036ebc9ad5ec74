/**
 * A thread of the local generator. It runs one open loop over all its producers.
 *
 * Invariant: the records that wait for an acknowledgement are bounded, also across steps. Those beyond the bound are
 * not created, but their latency still counts from the time when they were due.
 */
import { monitorEventLoopDelay, performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import { monotonicMs } from '../../../load/monotonic.ts';
import { OpenLoop } from '../../../load/open-loop.ts';
import { isOpen } from '../../../write-limit/budget.ts';
import { sum } from '../../model/demand.ts';
import { Clients } from './clients.ts';
import { outstandingMaxOf } from './shares.ts';
import type { ThreadTask } from './threads.ts';

/** `settle` waits for the backlog of the last step. Times are those of `monotonicMs`. */
export type ThreadCommand =
  | { readonly kind: 'settle'; readonly msMax: number }
  | {
      readonly kind: 'step';
      readonly factor: number;
      readonly startMs: number;
      readonly forMs: number;
      readonly drainMs: number;
    };

export interface ThreadReport {
  readonly acknowledged: number;
  readonly consumed: number;
  /** Negative if this thread consumes what others produce. Only the sum of all threads is the lag. */
  readonly lagRecords: number;
  /** From `Latencies.toText`. */
  readonly latencies: string | null;
  readonly error: string | null;
  /** The share of the step in which the thread was not waiting for I/O or a timer. */
  readonly busy: number;
  /** The longest time for which the thread could not run its timers. */
  readonly pauseMs: number;
}

const TICK_MS = 1;

const task = workerData as ThreadTask;
const { producers } = task.share;
const clients = new Clients(task);
const { counts } = clients;
const recordsPerSecond = sum(producers, (each) => each.recordsPerSecond);
const outstandingMax = outstandingMaxOf(task.share);

async function until(isDone: () => boolean, endMs: number, tick: () => number = () => TICK_MS): Promise<void> {
  while (!isDone() && monotonicMs() < endMs && isOpen(task.budget)) {
    if (tick() === 0) await new Promise(setImmediate);
    else await sleep(TICK_MS);
  }
}

async function step({ factor, startMs, forMs, drainMs }: ThreadCommand & { kind: 'step' }): Promise<ThreadReport> {
  const loop: OpenLoop | null =
    producers.length === 0
      ? null
      : new OpenLoop({
          ratePerSecond: recordsPerSecond * factor,
          startMs,
          forMs,
          outstandingMax: outstandingMax - counts.outstanding,
          now: monotonicMs,
          send: (index) => clients.send((error) => loop!.done(index, error === null)),
        });
  const tick = (): number => loop?.tick() ?? TICK_MS;
  await until(() => false, startMs);
  clients.error = null;
  const [before, utilization, pauses] = [{ ...counts }, performance.eventLoopUtilization(), monitorEventLoopDelay()];
  pauses.enable();
  await until(() => false, startMs + forMs, tick);
  const { acknowledged, owed, consumed } = counts;
  const busy = performance.eventLoopUtilization(utilization).utilization;
  await until(() => loop?.isDone ?? true, startMs + forMs + drainMs, tick);
  pauses.disable();
  return {
    acknowledged: acknowledged - before.acknowledged,
    consumed: consumed - before.consumed,
    lagRecords: owed - consumed,
    latencies: loop?.finish().latencies.toText() ?? null,
    error: clients.error,
    busy,
    pauseMs: pauses.max / 1e6,
  };
}

const port = parentPort!;
port.on('message', async (command: ThreadCommand) => {
  if (command.kind === 'step') return port.postMessage(await step(command));
  await until(() => counts.outstanding === 0, monotonicMs() + command.msMax);
  port.postMessage(null);
});
void clients.open(task.share).then(() => port.postMessage(null));
