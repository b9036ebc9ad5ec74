/** Generates the load on this machine, with the mqlab client in one thread per core. */
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import { registerCleanup } from '../../../cleanup/cleanups.ts';
import { Latencies } from '../../../load/latency.ts';
import { monotonicMs } from '../../../load/monotonic.ts';
import { OPEN_LOOP_RECORDS_MAX } from '../../../load/open-loop.ts';
import { sum } from '../../model/demand.ts';
import type { Generator, Measurement, Target } from '../generator.ts';
import { groupsOf, sharesOf } from './shares.ts';
import type { ThreadCommand, ThreadReport, ThreadTask } from './thread.ts';
import { isShrunk } from './values.ts';

const THREADS_MAX = 16;
const OPEN_MS_MAX = 300_000;
/** Lets every thread receive the command before the step starts. */
const LEAD_MS = 50;
/** From this utilization on, a thread's own queue adds latency. */
const BUSY_MAX = 0.9;

/** Returns why the generator may be the cause of a shortfall, or null if it cannot be. */
export function overloadOf(reports: readonly Pick<ThreadReport, 'busy' | 'pauseMs'>[], p99Ms: number): string | null {
  const busy = Math.max(...reports.map((each) => each.busy));
  if (busy >= BUSY_MAX) return `a thread was ${Math.round(busy * 100)} % busy`;
  const pauseMs = Math.max(...reports.map((each) => each.pauseMs));
  // Short pauses are normal. They do not explain a missed goal, however strict it is.
  return pauseMs > Math.max(p99Ms / 2, 100) ? `a thread was paused for ${Math.round(pauseMs)} ms` : null;
}

function measurementOf(reports: readonly ThreadReport[], seconds: number, p99Ms: number): Measurement {
  const latencies = new Latencies();
  for (const each of reports) if (each.latencies !== null) latencies.add(Latencies.fromText(each.latencies));
  const summary = latencies.summary();
  return {
    acknowledgedPerSecond: sum(reports, (each) => each.acknowledged) / seconds,
    consumedPerSecond: sum(reports, (each) => each.consumed) / seconds,
    p50Ms: summary?.p50Ms ?? null,
    p99Ms: summary?.p99Ms ?? null,
    lagRecords: Math.max(
      0,
      sum(reports, (each) => each.lagRecords),
    ),
    error: reports.find((each) => each.error !== null)?.error ?? null,
    overload: overloadOf(reports, p99Ms),
  };
}

const NOT_RUN: Measurement = {
  ...{ acknowledgedPerSecond: 0, consumedPerSecond: 0, p50Ms: null, p99Ms: null, lagRecords: 0, error: null },
  overload: `a thread cannot send more than ${OPEN_LOOP_RECORDS_MAX / 1e6} million records in one step`,
};

/** @throws Error if a client cannot write to or read from its topic. */
export async function openLocalGenerator({
  bootstrap,
  security,
  resources,
  topics,
  guard,
  p99Ms,
}: Target): Promise<Generator> {
  for (const group of topics.flatMap(groupsOf)) resources.trackGroup(group);
  const workers: Worker[] = [];
  const closing = registerCleanup({
    run: async () => void (await Promise.all(workers.map((worker) => worker.terminate()))),
    leftovers: () => null,
  });
  const shares = sharesOf(topics, Math.min(THREADS_MAX, availableParallelism()));
  const failure = Promise.withResolvers<never>();
  failure.promise.catch(() => {});
  for (const share of shares) {
    const workerData: ThreadTask = { bootstrap, security, share, budget: guard.budget };
    const options = { workerData, resourceLimits: { maxYoungGenerationSizeMb: 96 } };
    workers.push(new Worker(new URL('./thread.ts', import.meta.url), options).on('error', failure.reject));
  }
  const replies = <Reply>(signal?: AbortSignal): Promise<Reply[]> => {
    const all = workers.map(async (worker) => (await once(worker, 'message', { signal }))[0] as Reply);
    return Promise.race([failure.promise, Promise.all(all)]);
  };
  const request = <Reply>(command: ThreadCommand): Promise<Reply[]> => {
    for (const worker of workers) worker.postMessage(command);
    return replies();
  };
  try {
    await replies(AbortSignal.timeout(OPEN_MS_MAX));
  } catch (error) {
    await closing.run();
    const why =
      (error as Error).name === 'AbortError' ? `timed out after ${OPEN_MS_MAX / 1000} s` : (error as Error).message;
    throw new Error(`Cannot start the clients: ${guard.stopReason ?? why}`, { cause: error });
  }

  const busiest = Math.max(...shares.map(({ producers }) => sum(producers, (each) => each.recordsPerSecond)));
  const differences = [
    topics.some((each) => each.compression !== 'none') &&
      'Values are synthetic. They compress as the plan assumes, and take less CPU time to decompress than text.',
    topics.some(isShrunk) &&
      'Some values are sent uncompressed at their compressed size: no codec is given, or zstd needs Node.js 22.15.',
  ];
  return {
    name: `the mqlab client, ${shares.length} ${shares.length === 1 ? 'thread' : 'threads'}`,
    differences: differences.filter((each) => each !== false),
    close: closing.run,
    async runStep(factor, seconds) {
      if (busiest * factor * seconds >= OPEN_LOOP_RECORDS_MAX) return NOT_RUN;
      await request({ kind: 'settle', msMax: seconds * 1000 });
      const times = { startMs: monotonicMs() + LEAD_MS, forMs: seconds * 1000, drainMs: p99Ms + 1000 };
      return measurementOf(await request<ThreadReport>({ kind: 'step', factor, ...times }), seconds, p99Ms);
    },
  };
}
