/**
 * Runs one workload against one server.
 *
 * Each run uses a new topic and deletes it afterwards. All threads connect before the first record is due. After the
 * warm-up, the server's CPU time and memory are sampled at both ends of the measurement. Failed records are counted and
 * do not fail the run. On a server without `pids`, a run fails before it uses more than half of a disk's free space.
 */

import { ClusterResources, connectTo } from '../../common/cleanup/cluster-resources.ts';
import { Latencies, type LatencySummary } from '../../common/measure/latency.ts';
import { monotonicMs } from '../../common/measure/monotonic.ts';
import { type ProcessUsage, usageOfAll } from '../../common/measure/process-usage.ts';
import type { Payload } from '../../common/workload/payload.ts';
import type { Budget } from '../../common/write-limit/budget.ts';
import { WriteGuard } from '../../common/write-limit/write-guard.ts';
import { LoadThread, stopOnExit } from './load-thread.ts';
import type { ConsumerReport, ConsumerTask, ProducerReport, ProducerTask, Start } from './worker-messages.ts';
import type { Workload } from './workload.ts';

export interface ServerUnderLoad {
  readonly bootstrap: string;
  /** The file of `--command-config`. */
  readonly commandConfig?: string | undefined;
  readonly topicPrefix?: string | undefined;
  /** The server's processes, if they run on this machine. */
  readonly pids?: readonly number[];
  /** The server accepts any topic name and stores nothing. */
  readonly isSink?: boolean;
}

export interface LoadResult {
  readonly workload: Workload;
  readonly payload: string;
  /** Based on acknowledgements during the measurement. */
  readonly recordsPerSecond: number;
  /** The same in payload bytes. */
  readonly bytesPerSecond: number;
  /** Null in a closed loop, where latency is not meaningful. */
  readonly latency: LatencySummary | null;
  /** The delay from the due time to the send call. It is included in `latency`. */
  readonly lateness: LatencySummary | null;
  /** From the due time to the consumer. Null without a consumer. */
  readonly endToEnd: LatencySummary | null;
  readonly due: number;
  readonly acknowledged: number;
  readonly failed: number;
  readonly unfinished: number;
  readonly failure: string | null;
  readonly recordsPerBatch: number;
  readonly batchesRetried: number;
  readonly recordsConsumed: number;
  /** Server CPU time per GB of acknowledged payload during the measurement, or null if it is unavailable. */
  readonly cpuSecondsPerGb: number | null;
  readonly rssBytesPeak: number | null;
}

interface RunLoadOptions {
  readonly workload: Workload;
  readonly payload: Payload;
  readonly server: ServerUnderLoad;
  /** Uses this topic name, which has the prefix of `resources`, and keeps the topic. */
  readonly keepTopic?: string;
  /** With `keepTopic`: records the topic, so that the caller or an interrupt can remove it. */
  readonly resources?: ClusterResources;
  readonly topicConfigs?: Readonly<Record<string, string>>;
}

/** The delay between all threads being ready and the first record. */
const LEAD_MS = 20;

export async function runLoad(options: RunLoadOptions): Promise<LoadResult> {
  const { workload, server, keepTopic, topicConfigs: configs } = options;
  if (server.isSink === true) return runOnTopic(options, keepTopic ?? 'load');
  const resources = options.resources ?? new ClusterResources(server);
  const name = keepTopic ?? `${resources.prefix}load`;
  const { partitions, replicationFactor } = workload;
  try {
    await resources.createTopics([{ name, partitions, replicationFactor, configs }]);
    return await (server.pids === undefined ? runGuarded : runOnTopic)(options, name);
  } finally {
    if (keepTopic === undefined) await resources.remove();
  }
}

async function runGuarded(options: RunLoadOptions, topic: string): Promise<LoadResult> {
  const guard = await WriteGuard.open(connectTo(options.server));
  try {
    const result = await runOnTopic(options, topic, await guard.place([topic]));
    guard.checkRunning();
    return result;
  } finally {
    await guard.close();
  }
}

async function runOnTopic(options: RunLoadOptions, topic: string, budget?: Budget): Promise<LoadResult> {
  const { workload, payload, server } = options;
  const { bootstrap, commandConfig } = server;
  const stopThreads = stopOnExit(() => threads);
  const consumers = consumerTasks(workload, server, topic).map((task) => LoadThread.take('consumer', task));
  const producers = Array.from({ length: workload.producers }, (_, index) => {
    const carriesTime = workload.consumers > 0 && workload.recordsPerSecond !== 'max';
    const task: ProducerTask = { bootstrap, commandConfig, topic, workload, payload, index, carriesTime, budget };
    return LoadThread.take('producer', task);
  });
  const threads = [...consumers, ...producers];
  try {
    await Promise.all(threads.map((thread) => thread.ready));
    const startMs = monotonicMs() + LEAD_MS;
    const measureFromMs = startMs + workload.warmupMs;
    const measureUntilMs = measureFromMs + workload.measureMs;
    const usage = usageOver(server.pids ?? [], measureFromMs, measureUntilMs);
    const start: Start = { kind: 'start', startMs, measureFromMs, measureUntilMs };
    for (const thread of threads) thread.start(start);
    const produced = (await Promise.all(producers.map((thread) => thread.report))) as ProducerReport[];
    for (const thread of consumers) thread.stopAfter(500);
    const consumed = (await Promise.all(consumers.map((thread) => thread.report))) as ConsumerReport[];
    return resultOf(options, produced, consumed, await usage);
  } finally {
    await stopThreads.run();
  }
}

function consumerTasks(
  workload: Workload,
  { bootstrap, commandConfig }: ServerUnderLoad,
  topic: string,
): ConsumerTask[] {
  const count = Math.min(workload.consumers, workload.partitions);
  return Array.from({ length: count }, (_, index) => ({
    bootstrap,
    commandConfig,
    topic,
    mode: 'follow',
    partitions: Array.from({ length: workload.partitions }, (_, partition) => partition).filter(
      (partition) => partition % count === index,
    ),
  }));
}

interface UsageOverWindow {
  readonly cpuSeconds: number;
  readonly rssBytesPeak: number;
}

async function usageOver(pids: readonly number[], fromMs: number, untilMs: number): Promise<UsageOverWindow | null> {
  const at = (ms: number) =>
    new Promise<ProcessUsage | null>((resolve) => {
      setTimeout(() => resolve(usageOfAll(pids)), Math.max(0, ms - monotonicMs()));
    });
  const [before, after] = await Promise.all([at(fromMs), at(untilMs)]);
  if (before === null || after === null) return null;
  return { cpuSeconds: after.cpuSeconds - before.cpuSeconds, rssBytesPeak: after.rssBytesPeak };
}

const merged = (texts: readonly (string | null)[]): LatencySummary | null => Latencies.merged(texts).summary();

function resultOf(
  { workload, payload }: RunLoadOptions,
  produced: readonly ProducerReport[],
  consumed: readonly ConsumerReport[],
  usage: UsageOverWindow | null,
): LoadResult {
  const sum = (of: (report: ProducerReport) => number): number => produced.reduce((total, each) => total + of(each), 0);
  const seconds = workload.measureMs / 1000;
  const bytesInWindow = sum((each) => each.bytesInWindow);
  return {
    workload,
    payload: payload.name,
    recordsPerSecond: sum((each) => each.acknowledgedInWindow) / seconds,
    bytesPerSecond: bytesInWindow / seconds,
    latency: merged(produced.map((each) => each.latencies)),
    lateness: merged(produced.map((each) => each.lateness)),
    endToEnd: merged(consumed.map((each) => each.latencies)),
    due: sum((each) => each.due),
    acknowledged: sum((each) => each.acknowledged),
    failed: sum((each) => each.failed),
    unfinished: sum((each) => each.unfinished),
    failure: produced.find((each) => each.failure !== null)?.failure ?? null,
    recordsPerBatch:
      sum((each) => each.recordsSent) /
      Math.max(
        1,
        sum((each) => each.batchesSent),
      ),
    batchesRetried: sum((each) => each.batchesRetried),
    recordsConsumed: consumed.reduce((total, each) => total + each.records, 0),
    cpuSecondsPerGb: usage === null || bytesInWindow === 0 ? null : usage.cpuSeconds / (bytesInWindow / 1e9),
    rssBytesPeak: usage?.rssBytesPeak ?? null,
  };
}
