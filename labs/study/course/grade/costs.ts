/** The workloads whose costs the stages limit. Every cost is a count or a simulated time. */
import { IN_FLIGHT_MAX, type StepOf } from '../plans/plan.ts';
import type { Context } from './client.ts';
import { fetch } from './consumer.ts';
import type { Producers } from './producers.ts';
import { type Cost, LIMITS, RESPONSE_MS_MAX, Violation } from './violation.ts';

export type Costs = Partial<Record<Cost, number>>;

const STREAM = { requests: 300, gapMs: 0.5 };
const STORAGE = { records: 10_000, batchRecords: 10, fetches: 25, fetchStride: 79 };
const RECORDS_BETWEEN_RESTARTS = [...Array<number>(6).fill(200), ...Array<number>(8).fill(1100)];
const NETWORK_BATCHES = 50;

/** @throws Violation for the first cost that exceeds its limit. */
export async function measure({ cost }: StepOf<'measure'>, context: Context, producers: Producers): Promise<Costs> {
  return withinLimits(await { fsyncs, storage, restarts, network }[cost](context, producers));
}

function withinLimits(costs: Costs): Costs {
  for (const [kind, actual] of Object.entries(costs) as [Cost, number][]) {
    if (actual > LIMITS[kind]) throw new Violation({ kind, actual });
  }
  return costs;
}

async function fsyncs({ simulation, cluster, ledger }: Context, producers: Producers): Promise<Costs> {
  const { meter } = cluster.leader;
  let slowest = { actual: 0, records: [''] };
  const timed = async (): Promise<void> => {
    const [sentMs, name] = [simulation.world.timeMs, ledger.nextName];
    await producers.produce({});
    // The reply is noticed up to a millisecond late.
    const actual = simulation.world.timeMs - sentMs - 1;
    if (actual > slowest.actual) slowest = { actual, records: [name] };
  };
  const latency = (): number => {
    if (slowest.actual > LIMITS.latency) throw new Violation({ kind: 'latency', ...slowest });
    return slowest.actual;
  };
  await timed();
  latency();
  const before = meter.fsyncs;
  const requests: Promise<void>[] = [];
  while (requests.push(timed()) < STREAM.requests) await simulation.sleep(STREAM.gapMs);
  // A program with several fsyncs per request would miss the deadline for replies, which is not its real problem.
  await Promise.race([Promise.all(requests), simulation.sleep(RESPONSE_MS_MAX * 0.9)]);
  withinLimits({ fsyncs: meter.fsyncs - before });
  await Promise.all(requests);
  return { fsyncs: meter.fsyncs - before, latency: latency() };
}

async function storage(context: Context, producers: Producers): Promise<Costs> {
  const written = await write(context, producers, STORAGE.records);
  return { ...written, ...(await restartAndFetch(context, STORAGE.fetches)) };
}

/** The same load and limits. A program can forget, at a restart, what it was going to roll, save or delete. */
async function restarts(context: Context, producers: Producers): Promise<Costs> {
  for (const records of RECORDS_BETWEEN_RESTARTS) {
    await write(context, producers, records);
    await restartAndFetch(context, 2);
  }
  return {};
}

async function write({ cluster }: Context, producers: Producers, records: number): Promise<Costs> {
  let written: Costs = {};
  for (let count = 0; count < records; count += IN_FLIGHT_MAX * STORAGE.batchRecords) {
    await producers.produce({ batches: IN_FLIGHT_MAX, records: STORAGE.batchRecords, text: 'sized' });
    const { diskBytesMax, filesMax, appendedBytes } = cluster.leader.meter;
    written = withinLimits({ 'disk-bytes': diskBytesMax, files: filesMax, 'appended-bytes': appendedBytes });
  }
  return written;
}

async function restartAndFetch(context: Context, fetches: number): Promise<Costs> {
  const { cluster, ledger } = context;
  const node = cluster.leader;
  cluster.expect([{}]);
  cluster.crashNow();
  const read = { 'recovery-bytes': 0, 'fetch-bytes': 0 };
  for (let at = 1; at <= fetches; at++) {
    const before = node.meter.readBytes;
    await fetch(context, node, 0, ledger.partition(0).promisedEnd - at * STORAGE.fetchStride, STORAGE.batchRecords);
    const cost = at === 1 ? 'recovery-bytes' : 'fetch-bytes';
    read[cost] = Math.max(read[cost], node.meter.readBytes - before);
    withinLimits(read);
  }
  return read;
}

async function network({ cluster }: Context, producers: Producers): Promise<Costs> {
  if (!cluster.isAvailable) return {};
  const sentBytes = (): number => cluster.nodes.reduce((sum, { meter }) => sum + meter.sentBytes, 0);
  // The followers catch up first.
  await producers.produce({});
  const before = sentBytes();
  for (let count = 0; count < NETWORK_BATCHES; count++) await producers.produce({ records: 10, text: 'sized' });
  return { 'sent-bytes': sentBytes() - before };
}
