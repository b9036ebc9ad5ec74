/** Generates the load on this machine, with the mqlab client in one thread per core. */
import { Latencies } from '../../../load/latency.ts';
import { monotonicMs } from '../../../load/monotonic.ts';
import { OPEN_LOOP_RECORDS_MAX } from '../../../load/open-loop.ts';
import { sum } from '../../model/demand.ts';
import { type Generator, type Measurement, overloadOf, type Target } from '../generator.ts';
import { groupsOf, sharesOf } from './shares.ts';
import type { ThreadCommand, ThreadReport } from './thread.ts';
import { openThreads, threadsMax } from './threads.ts';
import { isShrunk } from './values.ts';

/** Lets every thread receive the command before the step starts. */
const LEAD_MS = 50;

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
export async function openLocalGenerator(target: Target): Promise<Generator> {
  const { resources, topics, p99Ms } = target;
  for (const group of topics.flatMap(groupsOf)) resources.trackGroup(group);
  const shares = sharesOf(topics, threadsMax());
  const { request, close } = await openThreads<ThreadCommand>(new URL('./thread.ts', import.meta.url), shares, target);
  const settle = async (seconds: number): Promise<void> =>
    void (await request({ kind: 'settle', msMax: seconds * 1000 }));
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
    close,
    settle,
    async runStep(factor, seconds) {
      if (busiest * factor * seconds >= OPEN_LOOP_RECORDS_MAX) return NOT_RUN;
      await settle(seconds);
      const times = { startMs: monotonicMs() + LEAD_MS, forMs: seconds * 1000, drainMs: p99Ms + 1000 };
      return measurementOf(await request<ThreadReport>({ kind: 'step', factor, ...times }), seconds, p99Ms);
    },
  };
}
