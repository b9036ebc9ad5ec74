/**
 * Runs Kafka's ProducerPerformance, ConsumerPerformance and EndToEndLatency against every Kafka-compatible system, as a
 * neutral client.
 *
 * Two warm-up rounds let a JVM server compile its hot code. Each tool runs in a new JVM, so the producer's first
 * records are also a warm-up. Server CPU time covers the whole tool run and is divided by all of its bytes.
 *
 * Dirty pages are flushed before each producer run. The consumer then reads the same data from the page cache
 * (`cached-window.ts`). Bytes that the server still reads from disk are reported.
 */

import { cachedWindow } from '../load/cached-window.ts';
import { withPrefaultedMemory } from '../load/memory-reserve.ts';
import { cacheSegments, writeBack } from '../load/page-cache.ts';
import { cpuPer } from '../load/peer-load.ts';
import { diskBytesRead, usageOfAll } from '../load/process-usage.ts';
import { measureRounds } from '../measure/rounds.ts';
import { consumerPerformance, endToEndLatency, producerPerformance } from '../peers/kafka/tools.ts';
import type { Recorder } from './recorder.ts';
import { Session, type System } from './session.ts';

export interface NeutralOptions {
  readonly systems: readonly System[];
  readonly pairs: number;
  readonly records: number;
  readonly recordBytes: number;
  readonly endToEndRecords: number;
  readonly progress: (text: string) => void;
}

export const NEUTRAL = 'kafka-tools-1k';
export const NEUTRAL_LARGE_BATCHES = 'kafka-tools-1k-64k';
const GROUP = 'Kafka’s performance tools';
/** Kafka 4.3 uses twice as much user time in its second round as in its fourth, because of JIT compilation. */
const WARMUP_ROUNDS = 2;
/** The share of the records that is not measured. */
const WARMUP_SHARE = 0.2;

/**
 * ProducerPerformance with acks=1, with the default batch size and with four times that. The consumer reads the output
 * of the first.
 */
export const TOOL_PRODUCERS = [
  { workload: NEUTRAL, settings: { acks: '1' } },
  { workload: NEUTRAL_LARGE_BATCHES, settings: { acks: '1', 'batch.size': '65536' } },
] as const;

/** Returns the non-default tool settings, for the report. */
export function toolSettings(): Record<string, string> {
  return Object.fromEntries(
    TOOL_PRODUCERS.map(({ workload, settings }) => [
      `ProducerPerformance in ${workload}`,
      Object.entries(settings)
        .map(([key, value]) => `${key}=${value}`)
        .join(', '),
    ]),
  );
}

export async function measureWithTools(options: NeutralOptions, recorder: Recorder, failures: string[]): Promise<void> {
  const sessions = new Map<System, Session>();
  try {
    for (const system of options.systems.filter(({ peer }) => peer.speaksKafka))
      sessions.set(system, await Session.open(system, false));
    // All systems finish one step before the next step begins, so the two sides of a ratio are seconds apart.
    const turns = STEPS.flatMap((step) => [...sessions.values()].map((session) => ({ step, session })));
    const onFailure = async ({ session }: (typeof turns)[number], error: Error): Promise<void> => {
      failures.push(`${NEUTRAL}, ${session.system.peer.name}: ${error.message}`);
      sessions.delete(session.system);
      await session.close().catch(() => {});
    };
    const rounds = { rounds: options.pairs, warmupRounds: WARMUP_ROUNDS, onFailure };
    await measureRounds(turns, rounds, async ({ step, session }, { index, isWarmup, label }) => {
      const { system } = session;
      // One warm-up round is enough for the null sink.
      if (!sessions.has(system) || (system.isSink && index < -1)) return;
      options.progress(`${NEUTRAL}: ${system.peer.name}, ${label}`);
      await step(options, session, (workload, metric, value) => {
        if (!isWarmup) recorder.add(GROUP, workload, metric, system, index, value);
      });
    });
    for (const [system, session] of sessions)
      if (!system.isSink)
        recorder.add(GROUP, NEUTRAL, 'memory peak', system, 0, usageOfAll(session.running.pids)?.rssBytesPeak ?? null);
  } finally {
    for (const [system, session] of sessions) {
      await session.close();
      const transfer = session.running.transfer?.() ?? null;
      recorder.add(GROUP, NEUTRAL, 'bytes by sendfile', system, 0, transfer?.bytesBySendfile ?? null);
      recorder.add(GROUP, NEUTRAL, 'bytes by copy', system, 0, transfer?.bytesByCopy ?? null);
    }
  }
}

type Add = (workload: string, metric: string, value: number | null) => void;
type Step = (options: NeutralOptions, session: Session, add: Add) => Promise<void>;

const STEPS: readonly Step[] = [
  ...TOOL_PRODUCERS.map(
    (producer): Step =>
      (options, session, add) =>
        produceAndDrain(producer, options, session, add),
  ),
  endToEnd,
];

async function produceAndDrain(
  { workload, settings }: (typeof TOOL_PRODUCERS)[number],
  { records, recordBytes }: NeutralOptions,
  session: Session,
  addTo: Add,
): Promise<void> {
  const { running, system } = session;
  const { address, pids } = running;
  const measured = async <T>(use: () => Promise<T>): Promise<readonly [T, ReturnType<typeof cpuPer>]> => {
    const before = usageOfAll(pids);
    const result = await use();
    return [result, cpuPer(before, usageOfAll(pids), records * recordBytes, records)];
  };
  const add = (metric: string, value: number | null): void => addTo(workload, metric, value);
  await writeBack();
  await withTopic(session, async (topic) => {
    const warmupRecords = Math.round(records * WARMUP_SHARE);
    const setting = { address, topic, records, warmupRecords, recordBytes, settings };
    const [produced, produceCpu] = await withPrefaultedMemory(() => measured(() => producerPerformance(setting)));
    add('produce throughput', produced.bytesPerSecond);
    add('produce rate', produced.recordsPerSecond);
    add('produce CPU time per GB', produceCpu.cpuSecondsPerGb);
    add('produce CPU time per record', produceCpu.cpuUsPerRecord);
    // In a closed loop, this latency is mostly time in the producer's buffer and not in the server.
    add('acknowledged p50 by ProducerPerformance', produced.p50Ms);
    add('acknowledged p99 by ProducerPerformance', produced.p99Ms);
    add('acknowledged p99.9 by ProducerPerformance', produced.p999Ms);
    if (workload !== NEUTRAL || system.isSink) return;
    const drain = await cachedWindow(
      {
        bytes: records * recordBytes,
        cache: () => cacheSegments(session.dataDir),
        deviceBytes: () => diskBytesRead(pids),
      },
      () => measured(() => consumerPerformance({ address, topic, records })),
    );
    const [consumed, drainCpu] = drain.result;
    add('drain throughput', consumed.bytesPerSecond);
    add('drain rate', consumed.recordsPerSecond);
    add('drain CPU time per GB', drainCpu.cpuSecondsPerGb);
    add('drain CPU time per record', drainCpu.cpuUsPerRecord);
    add('drain bytes read from disk', drain.deviceBytes);
    add('drain retries', drain.repeats);
  });
}

async function endToEnd({ recordBytes, endToEndRecords }: NeutralOptions, session: Session, add: Add): Promise<void> {
  if (endToEndRecords === 0 || session.system.isSink) return;
  const { address } = session.running;
  await withTopic(session, async (topic) => {
    const latency = await endToEndLatency({ address, topic, records: endToEndRecords, recordBytes });
    add(NEUTRAL, 'end to end p50 by EndToEndLatency', latency.p50Ms);
    add(NEUTRAL, 'end to end p99 by EndToEndLatency', latency.p99Ms);
    add(NEUTRAL, 'end to end p99.9 by EndToEndLatency', latency.p999Ms);
  });
}

async function withTopic(session: Session, use: (topic: string) => Promise<void>): Promise<void> {
  const topics = await session.newTopics(1, 1);
  try {
    await use(topics[0]!.name);
  } finally {
    await session.dropTopics(topics);
  }
}

/** @deprecated Use measureWithTools. */
export const measureNeutral = measureWithTools;
