/**
 * The raw measurements of each system, from which charts, tables and verdicts are derived.
 *
 * Invariant: every value comes from a run. A system that is not installed is listed in `absent` with the reason.
 */
import type { LatencySummary } from '@mqlab/bench/common/measure/latency.ts';

/** The messages acknowledged before a kill, compared by id with those read after the restart. */
export interface CrashMeasured {
  readonly confirmed: number;
  readonly lost: number;
  readonly twice: number;
}

export interface TopicsMeasured {
  /** Each with `PARTITIONS` partitions (queues). */
  readonly topics: number;
  /** One window per round. Samples of the same round are comparable across topic counts. */
  readonly recordsPerSecond: readonly number[];
  /** Why some windows are missing, or null if none are. */
  readonly missed: string | null;
  /** Unacknowledged records, which no rate includes, and the first error. Null if there were none. */
  readonly failed: { readonly records: number; readonly why: string } | null;
}

type LatencyMeasured = Pick<LatencySummary, 'count' | 'p50Ms' | 'p99Ms'> & Partial<LatencySummary>;

export interface SystemMeasured {
  /** As in `bench/internal/peers`. */
  readonly name: string;
  readonly title: string;
  readonly version: string;
  readonly settings: readonly string[];
  readonly startMs: number;
  /** Acknowledged 1 KiB records per second at maximum load, one sample per round. */
  readonly recordsPerSecond: readonly number[];
  /** From scheduled time to acknowledgement, at `LATENCY_RATE`. Null if the system could not sustain that rate. */
  readonly latency: LatencyMeasured | null;
  readonly topics: readonly TopicsMeasured[];
  readonly crash: CrashMeasured | null;
  /** Summed over all server processes. */
  readonly cpuSecondsPerGb: number | null;
  /** Summed likewise, for the server with one topic at a time. */
  readonly rssBytesPeak: number | null;
  /** One sentence per failure. Failures of topic scaling are in `topics`. */
  readonly problems: readonly string[];
}

interface AbsentSystem {
  readonly name: string;
  readonly title: string;
  readonly why: string;
}

export interface WhichQueueMeasured {
  readonly systems: readonly SystemMeasured[];
  readonly absent: readonly AbsentSystem[];
}

export const RECORD_BYTES = 1024;
/** The open-loop rate in records per second. Every system should sustain it easily. */
export const LATENCY_RATE = 2_000;
/** Partitions per topic in the topic scaling test. */
export const PARTITIONS = 8;

/** The products in the claims, and the systems that represent them. */
export const FAMILIES = {
  Kafka: ['kafka'],
  RabbitMQ: ['rabbitmq-quorum', 'rabbitmq-classic', 'rabbitmq-stream'],
  RocketMQ: ['rocketmq'],
  ActiveMQ: ['artemis', 'activemq'],
} as const satisfies Readonly<Record<string, readonly string[]>>;

export type Family = keyof typeof FAMILIES;

export function systemsOf(taken: WhichQueueMeasured, family: Family): readonly SystemMeasured[] {
  const names: readonly string[] = FAMILIES[family];
  return taken.systems.filter(({ name }) => names.includes(name));
}

/** Whether only the kill test was run, as in the quick profile. */
export function hasNoLoadTest({ recordsPerSecond, topics }: SystemMeasured): boolean {
  return recordsPerSecond.length === 0 && topics.length === 0;
}

/** Returns one sentence per problem. */
export function problemsOf({ problems, topics }: SystemMeasured): readonly string[] {
  return [
    ...problems,
    ...topics.flatMap(({ topics: count, missed, failed }) => [
      ...(missed === null ? [] : [`${count} topics: ${missed}`]),
      ...(failed === null ? [] : [`${count} topics: ${failed.records} records failed (${failed.why})`]),
    ]),
  ];
}
