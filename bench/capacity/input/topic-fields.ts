/** Converts the texts that describe a topic into its load. They come from flags, a workload file or the page's form. */

import { inDigits } from '@mqlab/core/support/numerals.ts';
import {
  DAY_SECONDS,
  durationSeconds,
  isUnlimited,
  isZero,
  type Limits,
  namesMessages,
  numberWithin,
  parseMessageRate,
  parseRate,
  YEAR_SECONDS,
} from '@mqlab/core/support/units.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { PLAN_INPUTS } from '../estimate/inputs.ts';
import { COMPRESSIONS, type Compression } from '../model/constants.ts';
import { CENTURY_SECONDS } from '../model/growth.ts';
import type { TopicLoad } from '../model/question.ts';

/** The ways to give the average load of one topic. */
export const RATE_FIELDS = ['ingress', 'messagesPerSecond', 'messagesPerDay'] as const;

export const TOPIC_FIELDS = [
  ...RATE_FIELDS,
  ...['bytes', 'peak', 'peakFactor', 'replicas', 'minInsyncReplicas', 'partitions', 'compression', 'compressionRatio'],
  ...['retention', 'localRetention', 'retentionBytes', 'cleanupPolicy', 'keys', 'compactedSize'],
  ...['egress', 'consumerGroups', 'consumerMsPerRecord', 'producers', 'batchSize', 'linger', 'keyed'],
] as const;
export type TopicField = (typeof TOPIC_FIELDS)[number];

export type TopicTexts = {
  readonly [Name in Exclude<TopicField, 'keyed'> | 'users' | 'messagesPerUser']?: string;
} & { readonly keyed?: string | boolean };

export const NUMBER_LIMITS = {
  users: { min: 1, max: 1e12, whole: true },
  messagesPerUser: { min: 0.001, max: 1e9 },
  bytes: { min: 1, max: 100_000_000, whole: true, unit: 'bytes' },
  peakFactor: { min: 1, max: 100_000, unit: 'factor' },
  replicas: { min: 1, max: 100, whole: true, unit: 'factor' },
  minInsyncReplicas: { min: 1, max: 100, whole: true },
  partitions: { min: 1, max: 1e6, whole: true },
  consumerGroups: { min: 0, max: 10_000, unit: 'factor' },
  consumerMsPerRecord: { min: 0.0001, max: 3_600_000, unit: 'ms' },
  producers: { min: 1, max: 1e9, whole: true },
  batchSize: { min: 0, max: 1e9, whole: true, unit: 'bytes' },
  linger: { min: 0, max: 3_600_000, unit: 'ms' },
  keys: { min: 1, max: 1e15, whole: true },
  retentionBytes: { min: 1e6, max: 1e18, unit: 'bytes' },
  compactedSize: { min: 1e3, max: 1e18, unit: 'bytes' },
} as const satisfies Readonly<Record<string, Limits>>;

/** `peakFactor` becomes `--peak-factor`. */
export function flagOf(field: string): string {
  return `--${field.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

export function numberOf(texts: TopicTexts, field: keyof typeof NUMBER_LIMITS): number | undefined {
  const text = texts[field];
  return text === undefined ? undefined : numberWithin(flagOf(field), text, NUMBER_LIMITS[field]);
}

export function parseCompression(text: string): Compression {
  const name = text.trim().toLowerCase();
  const known = /^(uncompressed|no|off|无)$/.test(name) ? 'none' : name === 'zstandard' ? 'zstd' : name;
  if (COMPRESSIONS.some((each) => each === known)) return known as Compression;
  throw new UsageError(`--compression ${text}: expected one of ${COMPRESSIONS.join(', ')}`);
}

/** Parses `3`, `3x` or `3:1`. */
function compressionRatioOf({ compression, compressionRatio }: TopicTexts): number | undefined {
  if (compressionRatio === undefined) return undefined;
  const ratio = Number(/^(\d+(?:\.\d+)?)\s*(?::\s*1|[x×倍])?$/i.exec(compressionRatio.trim())?.[1]);
  const given = `--compression-ratio ${compressionRatio}`;
  if (!(ratio >= 1 && ratio <= 1000))
    throw new UsageError(`${given}: expected uncompressed size to compressed size, from 1 to 1,000, such as 3 or 3:1`);
  if (compression !== undefined && parseCompression(compression) === 'none' && ratio > 1)
    throw new UsageError(`${given}: needs a compression type other than none`);
  return ratio;
}

function isYes(field: string, text: string | boolean | undefined): boolean {
  if (typeof text !== 'string') return text === true;
  if (/^(true|yes|y|on|x|1|是)$/i.test(text)) return true;
  if (/^(false|no|n|off|0|否)$/i.test(text)) return false;
  throw new UsageError(`${flagOf(field)} ${text}: expected yes or no`);
}

/** Whether a peak is written as a multiple of the average, such as `3x`. */
export function namesFactor(text: string): boolean {
  return /^\s*[x×]|[x×倍]\s*$/i.test(text);
}

export function hasRate(texts: TopicTexts): boolean {
  return [...RATE_FIELDS, 'users', 'messagesPerUser', 'peak'].some((field) => texts[field as TopicField] !== undefined);
}

/** A number without a unit, and its period if it has one. */
const COUNT = /^([\d.,_ ]+(?:e\d+)?(?:[kmw千亿]|[mb]il|[百千]?万)?)((?:\/|每)\p{L}+)?$/iu;

/** A rate in bytes, or in messages if it names them. The error lists every form that the flag accepts. */
function rateOf(flag: string, text: string, recordBytes: number): number {
  try {
    return namesMessages(text) ? parseMessageRate(flag, text, 1) * recordBytes : parseRate(flag, text);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    const [, count = '50k', period = '/s'] = (isZero(text) ? null : COUNT.exec(text)) ?? [];
    const messages = /\p{Script=Han}/u.test(count) ? `${count}条${period}` : `'${count} msg${period}'`;
    const other = namesMessages(text) ? 'For bytes, write 100MB/s' : `For messages, write ${messages}`;
    const factor = flag === '--peak' ? '. For a multiple of the average, write 3x' : '';
    throw new UsageError(`${error.message}. ${other}${factor}`);
  }
}

/** Beside an average in messages, `80k/s` counts messages too, and so does `80k` beside one per second. */
function peakOf({ messagesPerSecond, messagesPerDay }: TopicTexts, peak: string, recordBytes: number): number {
  const [isCount, , period] = COUNT.exec(inDigits(peak)) ?? [];
  const inMessages = isCount && (messagesPerSecond ?? (period && messagesPerDay)) !== undefined;
  return inMessages ? parseMessageRate('--peak', peak, 1) * recordBytes : rateOf('--peak', peak, recordBytes);
}

/** The average is in bytes per second. */
export function loadOf(
  texts: TopicTexts,
  recordBytes: number,
  mayBeIdle: boolean,
): readonly [average: number, peakFactor: number] {
  const { ingress, messagesPerSecond, messagesPerDay, peak } = texts;
  const isFactor = peak !== undefined && namesFactor(peak);
  const factor = isFactor ? numberWithin('--peak', peak, NUMBER_LIMITS.peakFactor) : numberOf(texts, 'peakFactor');
  const given = ingress ?? messagesPerSecond ?? messagesPerDay;
  if (mayBeIdle && given !== undefined && isZero(given) && (peak === undefined || isFactor || isZero(peak)))
    return [0, 1];
  const peakRate = peak === undefined || isFactor ? undefined : peakOf(texts, peak, recordBytes);
  const [users, perUser] = [numberOf(texts, 'users'), numberOf(texts, 'messagesPerUser')];
  let average: number;
  if (ingress !== undefined) average = rateOf('--ingress', ingress, recordBytes);
  else if (messagesPerSecond !== undefined)
    average = parseMessageRate('--messages-per-second', messagesPerSecond, 1) * recordBytes;
  else if (messagesPerDay !== undefined)
    average = parseMessageRate('--messages-per-day', messagesPerDay, DAY_SECONDS) * recordBytes;
  else if (peakRate !== undefined && (users ?? perUser) === undefined) return [peakRate / (factor ?? 1), factor ?? 1];
  else average = ((users ?? PLAN_INPUTS.users) * (perUser ?? PLAN_INPUTS.messagesPerUser) * recordBytes) / DAY_SECONDS;
  if (peakRate === undefined) return [average, factor ?? (given === undefined ? PLAN_INPUTS.peakFactor : 1)];
  if (factor !== undefined && Math.abs((average * factor) / peakRate - 1) > 0.05)
    throw new UsageError(`--peak ${peak}: this is not ${factor} times the average. Give the peak or its factor`);
  if (peakRate < average * (1 - 1e-9))
    throw new UsageError(`--peak ${peak}: expected at least the average load, or a factor such as 3x`);
  return [average, Math.max(1, peakRate / average)];
}

/** Cells are rounded, and a sheet's MB may be a MiB. */
const RATES_DIFFER = 1.15;

/**
 * Adds the message size if a rate in bytes and one in messages give it.
 *
 * @throws UsageError if the rates and the size contradict each other.
 */
export function withMessageSize(texts: TopicTexts): TopicTexts {
  const given = RATE_FIELDS.filter((field) => texts[field] !== undefined);
  if (given.length < 2) return texts;
  const rateWith = (field: TopicField, bytes: number): number => loadOf({ [field]: texts[field] }, bytes, true)[0];
  const quoted = given.map((field) => `${flagOf(field)} ${texts[field]}`).join(' and ');
  let bytes = numberOf(texts, 'bytes');
  if (bytes === undefined && texts.ingress !== undefined && !namesMessages(texts.ingress) && !isZero(texts.ingress)) {
    bytes = rateWith('ingress', 1) / rateWith(given[1]!, 1);
    const { min, max } = NUMBER_LIMITS.bytes;
    if (bytes < min || bytes > max)
      throw new UsageError(`${quoted} give a message size outside 1 byte to ${max / 1e6} MB. Check their units`);
  }
  const rates = given.map((field) => rateWith(field, bytes ?? 1));
  if (Math.max(...rates) > Math.min(...rates) * RATES_DIFFER) {
    const size = texts.bytes === undefined ? '' : ` with --bytes ${texts.bytes}`;
    throw new UsageError(`${quoted} are different loads${size}. Leave one of them out`);
  }
  return bytes === undefined ? texts : { ...texts, bytes: texts.bytes ?? String(Math.round(bytes)) };
}

function groupsOf(texts: TopicTexts, average: number, recordBytes: number): number {
  const { egress } = texts;
  if (egress === undefined || average === 0) return numberOf(texts, 'consumerGroups') ?? PLAN_INPUTS.consumerGroups;
  return isZero(egress) ? 0 : rateOf('--egress', egress, recordBytes) / average;
}

type Retention = Pick<
  TopicLoad,
  'retentionSeconds' | 'localRetentionSeconds' | 'retentionBytes' | 'isUnlimited' | 'compactedBytes'
>;

/** Returns whether a topic is compacted, and whether its old segments are deleted. */
function cleanupOf(texts: TopicTexts): readonly [compacts: boolean, deletes: boolean] {
  const hasSize = (texts.keys ?? texts.compactedSize) !== undefined;
  const { cleanupPolicy = hasSize ? 'compact' : 'delete' } = texts;
  const policies: string[] = cleanupPolicy
    .toLowerCase()
    .replaceAll('compacted', 'compact')
    .match(/\p{L}+/gu) ?? [''];
  if (policies.some((each) => each !== 'compact' && each !== 'delete'))
    throw new UsageError(`--cleanup-policy ${cleanupPolicy}: expected delete, compact or compact,delete`);
  const [compacts, deletes] = [policies.includes('compact'), policies.includes('delete')];
  if (compacts && !deletes && !hasSize)
    throw new UsageError(
      `--cleanup-policy ${cleanupPolicy}: the size of a compacted topic needs --keys, such as 50M, or --compacted-size`,
    );
  return [compacts, deletes];
}

function retentionOf(texts: TopicTexts, recordBytes: number): Retention {
  const [compacts, deletes] = cleanupOf(texts);
  const { retention = '3d', localRetention } = texts;
  const hasSizeLimit = deletes && texts.retentionBytes !== undefined && !isUnlimited(texts.retentionBytes);
  if (hasSizeLimit && texts.partitions === undefined)
    throw new UsageError(
      `--retention-bytes ${texts.retentionBytes}: it applies to each partition, so give --partitions`,
    );
  const retentionBytes = hasSizeLimit ? numberOf(texts, 'retentionBytes') : undefined;
  // Without its keys, a topic that is also deleted by time is as large as if no record were replaced.
  const compactedBytes = numberOf(texts, 'compactedSize') ?? (numberOf(texts, 'keys') ?? 1e15) * recordBytes;
  const timeLimit = isUnlimited(retention) ? null : durationSeconds('--retention', retention);
  const hasTimeLimit = deletes && timeLimit !== null;
  if (compacts && !hasTimeLimit && (texts.keys ?? texts.compactedSize) === undefined)
    throw new UsageError(`--retention ${retention}: the size of a compacted topic needs --keys or --compacted-size`);
  const retentionSeconds = hasTimeLimit ? timeLimit : compacts || hasSizeLimit ? CENTURY_SECONDS : YEAR_SECONDS;
  const local = localRetention === undefined ? undefined : durationSeconds('--local-retention', localRetention);
  if (local !== undefined && compacts)
    throw new UsageError(`--local-retention ${localRetention}: a compacted topic cannot use tiered storage`);
  if (local !== undefined && local > retentionSeconds)
    throw new UsageError(
      `--local-retention ${localRetention}: expected at most the retention (${retention}), ` +
        'such as --retention 7d --local-retention 6h',
    );
  return {
    retentionSeconds,
    localRetentionSeconds: local,
    retentionBytes,
    isUnlimited: hasTimeLimit ? undefined : true,
    compactedBytes: compacts ? compactedBytes : undefined,
  };
}

/** Returns no field unless `min.insync.replicas` is given. */
export function inSyncOf(texts: TopicTexts, replicas: number): Pick<TopicLoad, 'minInSyncReplicas'> {
  const minInSyncReplicas = numberOf(texts, 'minInsyncReplicas');
  if (minInSyncReplicas === undefined) return {};
  if (minInSyncReplicas <= replicas) return { minInSyncReplicas };
  throw new UsageError(
    `--min-insync-replicas ${texts.minInsyncReplicas}: expected at most the replication factor (${replicas})`,
  );
}

/** Returns how the producers batch. It also applies to a load that was read from a cluster. */
export function batchingOf(texts: TopicTexts): Pick<TopicLoad, 'producers' | 'batchBytes' | 'lingerMs' | 'isKeyed'> {
  return {
    producers: numberOf(texts, 'producers'),
    batchBytes: numberOf(texts, 'batchSize'),
    lingerMs: numberOf(texts, 'linger'),
    isKeyed: isYes('keyed', texts.keyed) || undefined,
  };
}

/**
 * @param mayBeIdle Whether a rate of zero is allowed, as for one row of many.
 * @throws UsageError that starts with the flag of the invalid field.
 */
export function topicOf(name: string, given: TopicTexts, mayBeIdle = false): TopicLoad {
  const texts = withMessageSize(given);
  const recordBytes = numberOf(texts, 'bytes') ?? PLAN_INPUTS.recordBytes;
  const [bytesPerSecond, peakFactor] = loadOf(texts, recordBytes, mayBeIdle);
  const retention = retentionOf(texts, recordBytes);
  const replicas = numberOf(texts, 'replicas') ?? PLAN_INPUTS.replicas;
  return {
    name,
    bytesPerSecond,
    recordBytes,
    peakFactor,
    replicas,
    ...inSyncOf(texts, replicas),
    ...retention,
    consumerGroups: groupsOf(texts, bytesPerSecond, recordBytes),
    consumerMsPerRecord: numberOf(texts, 'consumerMsPerRecord') ?? null,
    compression: parseCompression(texts.compression ?? 'none'),
    compressionRatio: compressionRatioOf(texts),
    partitions: numberOf(texts, 'partitions'),
    ...batchingOf(texts),
    ...(retention.compactedBytes !== undefined && { isKeyed: true }),
  };
}
