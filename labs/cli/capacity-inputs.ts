/**
 * Parses the flags of `mqlab capacity`. Numbers can be written as `1e6`, `1,000,000` or `1M`, sizes as `100KB`
 * (decimal) or `64KiB` (binary), and shares as `60%`. Durations need a unit.
 *
 * Invariant: parsed values are within limits. Anything else throws a UsageError that names the flag and the allowed
 * values.
 */
import { COMPRESSIONS } from '@mqlab/bench/capacity/model/constants.ts';
import { durationSeconds, type Limits, numberWithin } from '@mqlab/bench/capacity/model/units.ts';
import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';

export { durationSeconds, numberWithin };

export interface CapacityFlags {
  readonly users?: string;
  readonly messagesPerUser?: string;
  readonly bytes?: string;
  readonly peakFactor?: string;
  readonly replicas?: string;
  readonly cores?: string;
  readonly retention?: string;
  readonly targetUtilization?: string;
  readonly consumerGroups?: string;
  readonly consumerMsPerRecord?: string;
  readonly lag?: string;
  readonly compression?: string;
}

const LIMITS = {
  users: ['--users', { min: 1, max: 1e12, whole: true }],
  messagesPerUser: ['--messages-per-user', { min: 0.001, max: 1e9 }],
  recordBytes: ['--bytes', { min: 1, max: 100_000_000, whole: true, unit: 'bytes' }],
  peakFactor: ['--peak-factor', { min: 1, max: 100_000 }],
  replicas: ['--replicas', { min: 1, max: 100, whole: true }],
  cores: ['--cores', { min: 1, max: 1024, whole: true }],
  targetUtilization: ['--target-utilization', { min: 0.01, max: 1, unit: 'share' }],
  consumerGroups: ['--consumer-groups', { min: 0, max: 10_000, whole: true }],
  consumerMsPerRecord: ['--consumer-ms-per-record', { min: 0.0001, max: 3_600_000 }],
} as const satisfies Readonly<Record<string, readonly [string, Limits]>>;

export interface ParsedInputs {
  /** Only the inputs that were given on the command line. */
  readonly inputs: Readonly<Record<string, number | string>>;
}

export function parseCapacityFlags(flags: CapacityFlags): ParsedInputs {
  const texts = {
    users: flags.users,
    messagesPerUser: flags.messagesPerUser,
    recordBytes: flags.bytes,
    peakFactor: flags.peakFactor,
    replicas: flags.replicas,
    cores: flags.cores,
    targetUtilization: flags.targetUtilization,
    consumerGroups: flags.consumerGroups,
    consumerMsPerRecord: flags.consumerMsPerRecord,
  };
  const inputs: Record<string, number | string> = {};
  for (const [name, text] of Object.entries(texts) as [keyof typeof LIMITS, string | undefined][]) {
    if (text !== undefined) inputs[name] = numberWithin(LIMITS[name][0], text, LIMITS[name][1]);
  }
  if (flags.retention !== undefined) inputs.retentionSeconds = durationSeconds('--retention', flags.retention);
  if (flags.lag !== undefined) inputs.lagSeconds = durationSeconds('--lag', flags.lag);
  if (flags.compression !== undefined) {
    if (!COMPRESSIONS.some((each) => each === flags.compression))
      throw new UsageError(`--compression ${flags.compression}: expected one of ${COMPRESSIONS.join(', ')}`);
    inputs.compression = flags.compression;
  }
  return { inputs };
}
