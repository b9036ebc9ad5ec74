/**
 * Loads and validates the workloads in `workloads/`.
 *
 * Invariant: a parsed workload is complete and within limits. The error for an unknown or invalid property names it.
 */
import { readFileSync } from 'node:fs';

export const ACKS = ['0', '1', 'all'] as const;
export const COMPRESSIONS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;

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

export class WorkloadError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'WorkloadError';
  }
}

type Check = { readonly allowed: string; readonly holds: (value: unknown) => boolean };

function whole(min: number, max: number): Check {
  return {
    allowed: `an integer from ${min} to ${max}`,
    holds: (value) => Number.isInteger(value) && (value as number) >= min && (value as number) <= max,
  };
}

function wholeOr(word: string, min: number, max: number): Check {
  const number = whole(min, max);
  return { allowed: `${number.allowed}, or "${word}"`, holds: (value) => value === word || number.holds(value) };
}

function among(values: readonly string[]): Check {
  return { allowed: values.join(', '), holds: (value) => values.includes(value as string) };
}

const PROPERTIES: Readonly<Record<keyof Workload, Check>> = {
  name: { allowed: 'a name', holds: (value) => typeof value === 'string' && value !== '' },
  recordBytes: wholeOr('real', 1, 1_000_000),
  partitions: whole(1, 10_000),
  replicationFactor: whole(1, 100),
  producers: whole(1, 64),
  consumers: whole(0, 64),
  acks: among(ACKS),
  compression: among(COMPRESSIONS),
  lingerMs: whole(0, 10_000),
  batchBytes: whole(1, 1_000_000),
  recordsPerSecond: wholeOr('max', 1, 100_000_000),
  outstandingBytesMax: whole(1, 1_000_000_000),
  warmupMs: whole(0, 600_000),
  measureMs: whole(1, 3_600_000),
  drainMsMax: whole(0, 600_000),
};

export function parseWorkload(value: unknown, origin: string): Workload {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new WorkloadError(`${origin}: a workload must be a JSON object`);
  const given = value as Readonly<Record<string, unknown>>;
  for (const name of Object.keys(given)) {
    if (!Object.hasOwn(PROPERTIES, name))
      throw new WorkloadError(`${origin}: unknown property ${name}; known: ${Object.keys(PROPERTIES).join(', ')}`);
  }
  for (const [name, check] of Object.entries(PROPERTIES)) {
    if (!check.holds(given[name]))
      throw new WorkloadError(`${origin}: ${name} ${JSON.stringify(given[name])}; allowed: ${check.allowed}`);
  }
  return given as unknown as Workload;
}

/** Loads a built-in workload. */
export function namedWorkload(name: string): Workload {
  const file = new URL(`./workloads/${name}.json`, import.meta.url);
  return parseWorkload(JSON.parse(readFileSync(file, 'utf8')), `workload ${name}`);
}
