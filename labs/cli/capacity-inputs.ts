/**
 * Parses the flags of `mqlab capacity`. Numbers can be written as `1e6`, `1,000,000` or `1M`, sizes as `100KB`
 * (decimal) or `64KiB` (binary), and shares as `60%`. Durations need a unit.
 *
 * Invariant: parsed values are within limits. Anything else throws a UsageError that names the flag and the allowed
 * values.
 */
import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';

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

const UNITS: readonly (readonly [name: RegExp, seconds: number])[] = [
  [/^s(ec(ond)?s?)?$/, 1],
  [/^m(in(ute)?s?)?$/, 60],
  [/^h((ou)?rs?)?$/, 3600],
  [/^d(ays?)?$/, 86_400],
  [/^w(eeks?)?$/, 604_800],
];
const COMPRESSIONS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];

/** Parses `3d`, `72h`, `1.5d` or `3 days` into seconds. */
export function durationSeconds(flag: string, text: string): number {
  const match = /^(\d+(?:\.\d+)?)\s*([a-z]+)$/i.exec(text.trim());
  const unit = UNITS.find(([name]) => name.test(match?.[2]?.toLowerCase() ?? ''))?.[1];
  const seconds = Number(match?.[1]) * (unit ?? Number.NaN);
  if (seconds > 0 && Number.isFinite(seconds)) return seconds;
  throw new UsageError(
    `${flag} ${text}: expected a positive duration with a unit (s, m, h, d or w), such as 3d or 72h`,
  );
}

interface Limits {
  readonly min: number;
  readonly max: number;
  readonly whole?: boolean;
  /** Which suffixes are allowed. Without a unit, they are k, M, G and T. */
  readonly unit?: 'bytes' | 'share';
}

const MULTIPLES = ['', 'k', 'm', 'g', 't'];

/** Parses `1e6`, `1,000,000`, `1M` or `0.5`. Sizes also accept `100KB` and `64KiB`, and shares accept `60%`. */
export function numberWithin(flag: string, text: string, { min, max, whole = false, unit }: Limits): number {
  const match = /^([\d.,]+(?:e\+?\d+)?)\s*([a-z%]*)$/i.exec(text.trim());
  const digits = match?.[1] ?? '';
  const plain = /^\d{1,3}(,\d{3})+(\.\d+)?$/.test(digits) ? digits.replaceAll(',', '') : digits;
  const times = multipleOf(match?.[2]?.toLowerCase() ?? '', unit);
  const number = /^\d+(\.\d+)?(e\+?\d+)?$/i.test(plain) ? Number(plain) * times : Number.NaN;
  // Rounds away binary floating-point error, so that 1.1M is exactly 1,100,000.
  const value = times > 1 ? Number(number.toPrecision(12)) : number;
  if (value >= min && value <= max && (!whole || Number.isInteger(value))) return value;
  const kind = whole ? 'an integer' : 'a number';
  const example = unit === 'bytes' ? ', such as 1024, 100KB or 64KiB' : unit === 'share' ? ', such as 0.6 or 60%' : '';
  throw new UsageError(`${flag} ${text}: expected ${kind} from ${min} to ${max.toLocaleString('en-US')}${example}`);
}

function multipleOf(suffix: string, unit: Limits['unit']): number {
  if (unit === 'share') return suffix === '%' ? 0.01 : suffix === '' ? 1 : Number.NaN;
  const match = /^([kmgt]?)(ib|b|)$/.exec(suffix);
  if (match === null || (match[2] !== '' && unit !== 'bytes') || suffix === 'ib') return Number.NaN;
  return (match[2] === 'ib' ? 1024 : 1000) ** MULTIPLES.indexOf(match[1]!);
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
    if (!COMPRESSIONS.includes(flags.compression))
      throw new UsageError(`--compression ${flags.compression}: expected one of ${COMPRESSIONS.join(', ')}`);
    inputs.compression = flags.compression;
  }
  return { inputs };
}
