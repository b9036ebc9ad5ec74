/**
 * Measures whether throughput scales with cores.
 *
 * Both sides use the same `mqlab cluster --brokers cores`. One side sends prebuilt frames to a single broker, a
 * different one in each round. The other sends the same amount to every broker at once.
 *
 * The model is that CPU time per byte does not depend on the other cores. N dedicated cores then deliver N times the
 * throughput of one. With a local load generator, throughput is cores / (CPU seconds per GB of broker and generator). A
 * `costRatio` above `COST_RATIO_MAX` refutes the model, and means contention for memory bandwidth, caches or kernel
 * locks.
 */

import { once } from 'node:events';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { platformLacks } from '@mqlab/core/ports/real/platform.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { type Spread, spreadOf } from '@mqlab/core/support/statistics.ts';
import { usageOfAll } from '../../common/measure/process-usage.ts';
import { compared, interleaved, type Pair } from '../../common/measure/rounds.ts';
import { withPrefaultedMemory } from '../load/memory-reserve.ts';
import { type CoreBroker, type CoresProcess, startCores } from '../peers/mqlab/cores-process.ts';
import type { FramesReport, FramesTask } from './frames-worker.ts';

interface CoresOptions {
  readonly pairs: number;
  /** Per broker and run. */
  readonly megabytes: number;
  readonly batchBytes: number;
  readonly progress: (text: string) => void;
}

interface Run {
  readonly bytesPerSecond: number;
  readonly brokerSecondsPerGb: number;
  readonly generatorSecondsPerGb: number;
}

interface CoresMeasured {
  readonly cores: number;
  readonly batchBytes: number;
  /** In each pair, `a` is one busy broker and `b` is all of them. */
  readonly runs: readonly Pair<Run>[];
  readonly one: Readonly<Record<keyof Run, Spread>>;
  readonly all: Readonly<Record<keyof Run, Spread>>;
  /** Throughput of all brokers / one broker, per round. */
  readonly speedup: Spread;
  /** CPU time per byte with all brokers busy / with one busy, per round. */
  readonly costRatio: Spread;
  /** The speedup that the model predicts with the load generator on this machine. */
  readonly speedupByModel: number;
}

/** The goal is 90 % of linear scaling. */
export const COST_RATIO_MAX = 1 / 0.9;
/** Imitates several producers. Writing many batches at once keeps the generator cheap. */
const IN_FLIGHT = 32;
const TOGETHER = 16;
const RECORD_BYTES = 1024;

export async function measureCores(options: CoresOptions): Promise<CoresMeasured> {
  const missing = platformLacks('proc');
  if (missing !== null) throw new Error(`Cannot compare the CPU time of brokers: ${missing}`);
  const dataDir = scratchDirectory('cores');
  options.progress('starting one broker per core');
  const cores = await startCores(join(dataDir, 'data'), { 'log.segment.delete.delay.ms': '0' });
  try {
    const { brokers } = cores;
    const run = async (on: readonly CoreBroker[], text: string): Promise<Run> => {
      options.progress(text);
      return withPrefaultedMemory(() => produce(cores, on, options));
    };
    await run(brokers, 'warming up');
    const pairs = await interleaved(
      options.pairs,
      (pair) => run([brokers[pair % brokers.length]!], `one broker, pair ${pair + 1}`),
      (pair) => run(brokers, `${brokers.length} brokers, pair ${pair + 1}`),
    );
    if (pairs.every(({ a }) => a.brokerSecondsPerGb === 0))
      throw new Error(`${options.megabytes} MB is too little to measure the broker's CPU time. Increase --megabytes.`);
    const ones = pairs.map(({ a }) => a);
    const alls = pairs.map(({ b }) => b);
    const one = spreads(ones);
    const all = spreads(alls);
    return {
      cores: brokers.length,
      batchBytes: options.batchBytes,
      runs: pairs,
      one,
      all,
      speedup: compared(pairs, (run) => run.bytesPerSecond).ratio,
      costRatio: compared(pairs, (run) => run.brokerSecondsPerGb).ratio,
      speedupByModel: speedupByModel(brokers.length, one),
    };
  } finally {
    await cores.server.stop();
    removeScratch(dataDir);
  }
}

/** With one busy broker, the broker and its generator thread each have a core, unless the machine has only one. */
export function speedupByModel(
  cores: number,
  one: Readonly<Record<'brokerSecondsPerGb' | 'generatorSecondsPerGb', { readonly median: number }>>,
): number {
  const broker = one.brokerSecondsPerGb.median;
  const generator = one.generatorSecondsPerGb.median;
  const ofOne = cores === 1 ? 1 / (broker + generator) : 1 / Math.max(broker, generator);
  return cores / (broker + generator) / ofOne;
}

async function produce(cores: CoresProcess, on: readonly CoreBroker[], options: CoresOptions): Promise<Run> {
  const admin = new Admin(realPorts(), { 'bootstrap.servers': cores.bootstrap });
  const topics = on.map(({ id }) => ({ name: `cores-${id}`, assignments: [[id]] }));
  await admin.createTopics(topics);
  try {
    const workers = on.map(({ port, id }) => {
      const bytes = options.megabytes * 1e6;
      const task: FramesTask = {
        port,
        topic: `cores-${id}`,
        batchBytes: options.batchBytes,
        recordBytes: RECORD_BYTES,
        bytes,
        inFlight: IN_FLIGHT,
        together: TOGETHER,
      };
      return new Worker(new URL('./frames-worker.ts', import.meta.url), { workerData: task });
    });
    await Promise.all(workers.map((worker) => once(worker, 'message')));
    const pids = on.map(({ pid }) => pid);
    const brokersBefore = usageOfAll(pids)!.cpuSeconds;
    const ownBefore = process.cpuUsage();
    const reports = Promise.all(workers.map((worker) => once(worker, 'message') as Promise<[FramesReport]>));
    for (const worker of workers) worker.postMessage('go');
    const done = (await reports).map(([report]) => report);
    const own = process.cpuUsage(ownBefore);
    const gigabytes = done.reduce((sum, { bytes }) => sum + bytes, 0) / 1e9;
    const ms = Math.max(...done.map(({ endedMs }) => endedMs)) - Math.min(...done.map(({ beganMs }) => beganMs));
    return {
      bytesPerSecond: (gigabytes * 1e9) / (ms / 1000),
      brokerSecondsPerGb: (usageOfAll(pids)!.cpuSeconds - brokersBefore) / gigabytes,
      generatorSecondsPerGb: (own.user + own.system) / 1e6 / gigabytes,
    };
  } finally {
    await admin.deleteTopics(topics.map(({ name }) => name));
    await admin.close();
  }
}

function spreads(runs: readonly Run[]): Readonly<Record<keyof Run, Spread>> {
  const of = (name: keyof Run): Spread => spreadOf(runs.map((run) => run[name]));
  return {
    bytesPerSecond: of('bytesPerSecond'),
    brokerSecondsPerGb: of('brokerSecondsPerGb'),
    generatorSecondsPerGb: of('generatorSecondsPerGb'),
  };
}
