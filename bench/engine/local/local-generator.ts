/** Generates the load on this machine, with the mqlab client in one thread per core. */
import { availableParallelism } from 'node:os';
import { sum } from '@mqlab/core/support/lists.ts';
import { Latencies } from '../../common/measure/latency.ts';
import { monotonicMs } from '../../common/measure/monotonic.ts';
import { acksOf, type Generator, type Measurement, overloadOf, type Target } from '../generator.ts';
import type { Counts } from './clients.ts';
import { linkMeter } from './link-usage.ts';
import { groupsOf, sharesOf } from './shares.ts';
import type { StepReport } from './thread.ts';
import { openThreads, threadsMax } from './threads.ts';
import { isShrunk } from './values.ts';

/** Lets every thread receive the command before the step starts. */
const LEAD_MS = 50;
/** A record passes through its thread's event loop about this often, so it suffers the thread's delay as often. */
const TURNS_PER_RECORD = 4;
/** A shorter delay is that of the timers. */
const LATE_MS_MIN = 3;

/** Returns how the generator may have caused the step to miss its goal, or null if it cannot have. */
export function ownDelayOf(
  threads: readonly Pick<StepReport, 'busy' | 'pauseMs' | 'lateMs'>[],
  { seconds, goalMs, p99Ms }: Readonly<Record<'seconds' | 'goalMs' | 'p99Ms', number>>,
): string | null {
  // A short pause matters only through the records that it delayed.
  const usage = threads.map(({ busy, pauseMs }) => ({ busy, pauseMs: pauseMs > (seconds * 1000) / 10 ? pauseMs : 0 }));
  const lateMs = Math.max(...threads.map((each) => each.lateMs));
  const isLate = lateMs >= Math.max(LATE_MS_MIN, goalMs / 5) && TURNS_PER_RECORD * lateMs >= p99Ms - goalMs;
  return overloadOf(usage, goalMs) ?? (isLate ? `it sent 1 % of the records over ${Math.floor(lateMs)} ms late` : null);
}

function measurementOf(reports: readonly StepReport[], seconds: number, cores: number, target: Target): Measurement {
  const produce = Latencies.merged(reports.map((each) => each.latencies)).summary();
  const endToEnd = Latencies.merged(reports.map((each) => each.endToEnd)).summary();
  const perSecond = (name: keyof Counts): number =>
    sum(reports, (each) => each.after[name] - each.before[name]) / seconds;
  const lagRecords = sum(reports, ({ after }) => after.owed - after.consumed);
  const lingerMs = Math.max(...target.topics.map((each) => each.lingerMs));
  // The first quarter starts with an empty queue. A thread that was paused for a whole quarter has no wait for it.
  const growthsMs = reports.map(({ waitsMs }) => waitsMs[3]! - waitsMs[1]! - lingerMs).filter(Number.isFinite);
  const failed = reports.find((each) => each.error !== null);
  // The garbage collector has threads of its own.
  const whole = { busy: Math.min(1, cores / availableParallelism()), pauseMs: 0, lateMs: 0 };
  const throttleMs = sum(reports, (each) => each.throttleMs);
  return {
    ...{ acknowledgedPerSecond: perSecond('acknowledged'), consumedPerSecond: perSecond('consumed') },
    ...{ p50Ms: produce?.p50Ms ?? null, p99Ms: produce?.p99Ms ?? null },
    ...{ p999Ms: produce?.p999Ms ?? null, maxMs: produce?.maxMs ?? null },
    ...{ endToEndP50Ms: endToEnd?.p50Ms ?? null, endToEndP99Ms: endToEnd?.p99Ms ?? null },
    ...{ lagRecords: Math.max(0, lagRecords), queueGrowth: Math.max(0, ...growthsMs) / (seconds * 500) },
    ...{ error: failed?.error ?? null, isRejected: failed?.isRejected ?? false },
    ...{ sentBytesPerSecond: perSecond('bytesSent'), generatorCores: cores },
    // With acks=0, a producer gets no response that could carry a throttle time.
    ...((throttleMs > 0 || target.topics.every((each) => acksOf(each) !== '0')) && { throttleMs }),
    overload: ownDelayOf([...reports, whole], { seconds, goalMs: target.p99Ms, p99Ms: produce?.p99Ms ?? 0 }),
  };
}

/** @throws Error if a client cannot write to or read from its topic. */
export async function openLocalGenerator(target: Target): Promise<Generator> {
  const { resources, topics, p99Ms, payload } = target;
  for (const group of topics.flatMap(groupsOf)) resources.trackGroup(group);
  const shares = sharesOf(topics, threadsMax());
  const { request, close } = await openThreads(shares, target);
  const settle = async (seconds: number): Promise<void> => void (await request('settle', seconds * 1000));
  const synthetic = payload === undefined ? topics : [];
  const differences = [
    synthetic.some((each) => each.compression !== 'none') &&
      'Values are synthetic. They compress as the plan assumes, and take less CPU time to decompress than text.',
    synthetic.some(isShrunk) &&
      'Some values are sent uncompressed at their compressed size: no codec is given, or zstd needs Node.js 22.15.',
  ];
  return {
    name: `the mqlab client, ${shares.length} ${shares.length === 1 ? 'thread' : 'threads'}`,
    differences: differences.filter((each) => each !== false),
    close,
    settle,
    async runStep(factor, seconds) {
      await settle(seconds);
      const [startMs, cpu, fullLink] = [monotonicMs() + LEAD_MS, process.cpuUsage(), linkMeter()];
      const reports = await request('step', factor, startMs, seconds * 1000, p99Ms + 1000);
      const [{ user, system }, elapsed] = [process.cpuUsage(cpu), Math.max(seconds, (monotonicMs() - startMs) / 1000)];
      const measured = measurementOf(reports, seconds, (user + system) / 1e6 / elapsed, target);
      return { ...measured, overload: measured.overload ?? fullLink(elapsed) };
    },
  };
}
