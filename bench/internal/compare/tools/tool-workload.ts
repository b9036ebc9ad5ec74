/** The workloads that Kafka's performance tools run. The built-in ones in `workloads/` are the production workloads. */
import type { CompressionType } from '@mqlab/core/protocol/compression.ts';
import {
  among,
  type Check,
  checkProperties,
  DESCRIPTION,
  integer,
  integerOr,
  NAME,
  WorkloadError,
  YES_OR_NO,
} from '../../load/workload-checks.ts';

export const TOOL_CLIENT = 'kafka-tools';
const COMPRESSIONS: readonly CompressionType[] = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];
const ACKS = ['1', 'all'] as const;
const CONSUMERS = ['none', 'backlog', 'live'] as const;

export interface ToolWorkload {
  readonly name: string;
  readonly about: string;
  /** Tells a file of this kind from a `CompareWorkload`. */
  readonly client: typeof TOOL_CLIENT;
  readonly partitions: number;
  /** The topic is placed on this many brokers. With three or more, `min.insync.replicas` is 2. */
  readonly replicationFactor: number;
  readonly tls: boolean;
  readonly compression: CompressionType;
  readonly acks: (typeof ACKS)[number];
  readonly batchBytes: number;
  readonly lingerMs: number;
  /** A consumer group reads the topic after the producer (`backlog`) or at the same time (`live`). */
  readonly consumer: (typeof CONSUMERS)[number];
  /** At `max`, latency is mostly time in the producer's buffer. A fixed rate makes it comparable between systems. */
  readonly recordsPerSecond: number | 'max';
  /** The payload per round, before compression. */
  readonly megabytes: number;
}

const PROPERTIES: Readonly<Record<keyof ToolWorkload, Check>> = {
  name: NAME,
  about: DESCRIPTION,
  client: among([TOOL_CLIENT]),
  partitions: integer(1, 1_000),
  replicationFactor: integer(1, 5),
  tls: YES_OR_NO,
  compression: among(COMPRESSIONS),
  acks: among(ACKS),
  batchBytes: integer(1, 1_000_000),
  lingerMs: integer(0, 10_000),
  consumer: among(CONSUMERS),
  recordsPerSecond: integerOr('max', 10, 100_000_000),
  megabytes: integer(1, 10_000),
};

/** Well below the time after which a tool is killed. */
const ROUND_SECONDS_MAX = 300;
const QUICK_ROUND_SECONDS = 2;
/** An order is about 1 KB. */
const RECORDS_PER_MEGABYTE = 1_000;

export function parseToolWorkload(value: unknown, origin: string): ToolWorkload {
  const workload = checkProperties<ToolWorkload>(value, PROPERTIES, origin);
  const { megabytes, recordsPerSecond } = workload;
  const megabytesMax = Math.floor(megabytesIn(ROUND_SECONDS_MAX, workload));
  if (megabytes > megabytesMax)
    throw new WorkloadError(
      `${origin}: megabytes ${megabytes}; allowed: at most ${megabytesMax}, which takes ${ROUND_SECONDS_MAX} seconds at recordsPerSecond ${recordsPerSecond}`,
    );
  return workload;
}

function megabytesIn(seconds: number, { recordsPerSecond: rate }: ToolWorkload): number {
  return rate === 'max' ? Number.POSITIVE_INFINITY : (rate * seconds) / RECORDS_PER_MEGABYTE;
}

/** Shortens a workload for `--quick`. */
export function shortenedToolWorkload(workload: ToolWorkload): ToolWorkload {
  return { ...workload, megabytes: Math.min(workload.megabytes, 10, megabytesIn(QUICK_ROUND_SECONDS, workload)) };
}

export function producerProperties({ acks, batchBytes, lingerMs, compression }: ToolWorkload): Record<string, string> {
  return { acks, 'batch.size': String(batchBytes), 'linger.ms': String(lingerMs), 'compression.type': compression };
}
