/**
 * Loads and validates the workloads in `workloads/`.
 *
 * Invariant: a parsed workload is complete and within limits. The error for an unknown or invalid property names it.
 */
import { readUserText } from '@mqlab/core/ports/real/user-files.ts';
import { among, type Check, checkProperties, integer, integerOr } from './workload-checks.ts';

export const ACKS = ['0', '1', 'all'] as const;
const COMPRESSIONS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;

export interface Workload {
  readonly name: string;
  /** The size of each value. `real` keeps the size of each input record. */
  readonly recordBytes: number | 'real';
  readonly partitions: number;
  /** Must be 1 for a single broker. */
  readonly replicationFactor: number;
  /** Producer threads, each with one client. */
  readonly producers: number;
  /** Consumer threads that follow the producers and record end-to-end latency. */
  readonly consumers: number;
  readonly acks: (typeof ACKS)[number];
  readonly compression: (typeof COMPRESSIONS)[number];
  readonly lingerMs: number;
  readonly batchBytes: number;
  /** The total rate of all producers. `max` selects a closed loop. */
  readonly recordsPerSecond: number | 'max';
  /** The limit on unacknowledged payload bytes, over all producers. */
  readonly outstandingBytesMax: number;
  readonly warmupMs: number;
  readonly measureMs: number;
  /** How long to wait for outstanding records after the measurement. */
  readonly drainMsMax: number;
}

const PROPERTIES: Readonly<Record<keyof Workload, Check>> = {
  name: { allowed: 'a name', holds: (value) => typeof value === 'string' && value !== '' },
  recordBytes: integerOr('real', 1, 1_000_000),
  partitions: integer(1, 10_000),
  replicationFactor: integer(1, 100),
  producers: integer(1, 64),
  consumers: integer(0, 64),
  acks: among(ACKS),
  compression: among(COMPRESSIONS),
  lingerMs: integer(0, 10_000),
  batchBytes: integer(1, 1_000_000),
  recordsPerSecond: integerOr('max', 1, 100_000_000),
  outstandingBytesMax: integer(1, 1_000_000_000),
  warmupMs: integer(0, 600_000),
  measureMs: integer(1, 3_600_000),
  drainMsMax: integer(0, 600_000),
};

export function parseWorkload(value: unknown, origin: string): Workload {
  return checkProperties<Workload>(value, PROPERTIES, origin);
}

/** Loads a built-in workload. */
export function namedWorkload(name: string): Workload {
  const file = new URL(`./workloads/${name}.json`, import.meta.url);
  return parseWorkload(JSON.parse(readUserText(file, 'settings')), `workload ${name}`);
}
