/** Converts the flags of `mqlab capacity` and the files that they name into the inputs of the model. */
import { type CapacityInputs, DAY_SECONDS, PLAN_INPUTS } from '@mqlab/bench/capacity/inputs.ts';
import {
  CATALOG,
  type Catalog,
  DEFAULT_INSTANCE,
  parseCatalog,
  parseFile,
} from '@mqlab/bench/capacity/model/catalog.ts';
import type { Compression } from '@mqlab/bench/capacity/model/constants.ts';
import type { Hardware, Policy, Prices, TopicLoad } from '@mqlab/bench/capacity/model/question.ts';
import { parseRate, parseSize } from '@mqlab/bench/capacity/model/units.ts';
import type { ClientFlags } from '@mqlab/core/cli/kit/client-options.ts';
import { readJson } from '@mqlab/core/cli/kit/text-file.ts';
import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';
import * as v from 'valibot';
import type { ConstantsFlags } from './capacity-constants.ts';
import { type CapacityFlags, durationSeconds, numberWithin, parseCapacityFlags } from './capacity-inputs.ts';

type Texts<Name extends string> = { readonly [Key in Name]?: string };

type TopicFlags = CapacityFlags & Texts<'ingress' | 'messagesPerSecond' | 'localRetention' | 'compressionRatio'>;

export type QuestionFlags = TopicFlags &
  ConstantsFlags &
  ClientFlags &
  Texts<'workload' | 'brokers' | 'sample' | 'outage' | 'zones' | 'tolerate' | 'diskFill'> &
  Texts<'instance' | 'instances' | 'memory' | 'diskSize' | 'diskThroughput' | 'network' | 'brokerPrice'> & {
    readonly fetchFromFollower?: boolean;
    readonly tls?: boolean;
  };

/** Drops the fields that are undefined, so that the result can be spread over defaults. */
function defined<T extends object>(fields: { [Key in keyof T]?: T[Key] | undefined }): Partial<T> {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as Partial<T>;
}

function parsed<T>(flag: string, text: string | undefined, parse: (flag: string, text: string) => T): T | undefined {
  return text === undefined ? undefined : parse(flag, text);
}

export function countOf(flag: string, text: string | undefined, max: number): number | undefined {
  return parsed(flag, text, (...args) => numberWithin(...args, { min: 1, max, whole: true }));
}

export function hasRate({ ingress, messagesPerSecond, users, messagesPerUser }: TopicFlags): boolean {
  return (ingress ?? messagesPerSecond ?? users ?? messagesPerUser) !== undefined;
}

export function inputsOf(flags: CapacityFlags): CapacityInputs {
  return { ...PLAN_INPUTS, ...parseCapacityFlags(flags).inputs };
}

/** Parses `3` or `3:1`. */
function compressionRatioOf({ compression, compressionRatio }: TopicFlags): number | undefined {
  if (compressionRatio === undefined) return undefined;
  const ratio = Number(/^(\d+(?:\.\d+)?)(?:\s*:\s*1)?$/.exec(compressionRatio.trim())?.[1]);
  const given = `--compression-ratio ${compressionRatio}`;
  if (!(ratio >= 1 && ratio <= 1000))
    throw new UsageError(`${given}: expected uncompressed size to compressed size, from 1 to 1,000, such as 3 or 3:1`);
  if (compression === 'none' && ratio > 1) throw new UsageError(`${given}: needs a compression type other than none`);
  return ratio;
}

export function topicOf(name: string, flags: TopicFlags): TopicLoad {
  const inputs = inputsOf(flags);
  const { recordBytes, replicas, retentionSeconds, consumerGroups, consumerMsPerRecord } = inputs;
  const messages = parsed('--messages-per-second', flags.messagesPerSecond, (...args) =>
    numberWithin(...args, { min: 0.001, max: 1e12 }),
  );
  const rate = messages === undefined ? parsed('--ingress', flags.ingress, parseRate) : messages * recordBytes;
  const localRetentionSeconds = parsed('--local-retention', flags.localRetention, durationSeconds);
  if (localRetentionSeconds !== undefined && localRetentionSeconds > retentionSeconds)
    throw new UsageError(
      `--local-retention ${flags.localRetention}: expected at most the retention (${flags.retention ?? '3d'}), ` +
        'such as --retention 7d --local-retention 6h',
    );
  return {
    name,
    bytesPerSecond: rate ?? (inputs.users * inputs.messagesPerUser * recordBytes) / DAY_SECONDS,
    recordBytes,
    peakFactor: rate !== undefined && flags.peakFactor === undefined ? 1 : inputs.peakFactor,
    replicas,
    retentionSeconds,
    localRetentionSeconds,
    consumerGroups,
    consumerMsPerRecord,
    compression: inputs.compression as Compression,
    compressionRatio: compressionRatioOf(flags),
  };
}

const TOPIC_FIELDS = [
  ...['ingress', 'messages-per-second', 'bytes', 'peak-factor', 'replicas', 'retention', 'local-retention'],
  ...['compression', 'compression-ratio', 'consumer-groups', 'consumer-ms-per-record', 'partitions'],
];
const field = v.optional(v.pipe(v.union([v.string(), v.number()]), v.transform(String)));
const workloadSchema = v.strictObject({
  topics: v.pipe(
    v.array(v.strictObject({ ...v.entriesFromList(TOPIC_FIELDS, field), name: v.string() })),
    v.minLength(1, 'expected at least one topic'),
    v.maxLength(10_000, 'expected at most 10,000 topics'),
  ),
});

/** A topic's fields have the names of the flags. The flags are the defaults of all topics. */
export function workloadOf(file: string, flags: TopicFlags): TopicLoad[] {
  const { topics } = parseFile(`--workload ${file}`, workloadSchema, readJson('--workload', file));
  return (topics as ({ name: string } & Record<string, string>)[]).map(({ name, partitions, ...fields }) => {
    const own: TopicFlags = Object.fromEntries(
      Object.entries(fields).map(([key, text]) => [key.replace(/-(.)/g, (_, letter) => letter.toUpperCase()), text]),
    );
    try {
      if ((own.ingress === undefined) === (own.messagesPerSecond === undefined))
        throw new UsageError('expected either "ingress" or "messages-per-second", such as "ingress": "10MB/s"');
      // An uncompressed topic does not inherit the ratio of the others.
      const { compressionRatio: _, ...withoutRatio } = flags;
      const defaults = own.compression === 'none' ? withoutRatio : flags;
      return { ...topicOf(name, { ...defaults, ...own }), partitions: countOf('partitions', partitions, 1e6) };
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      throw new UsageError(`--workload ${file}: topic ${name}: ${error.message.replace(/^--/, '')}`);
    }
  });
}

/** Returns only the parts of the policy that the flags specify. */
export function policyOf(flags: QuestionFlags): Partial<Policy> {
  const share = (flag: string, text: string): number => numberWithin(flag, text, { min: 0.01, max: 1, unit: 'share' });
  return defined<Policy>({
    zones: countOf('--zones', flags.zones, 100),
    tolerate: parsed('--tolerate', flags.tolerate, (flag, text) => {
      if (!/^([012]|zone)$/.test(text)) throw new UsageError(`${flag} ${text}: expected 0, 1, 2 or zone`);
      return text === 'zone' ? text : Number(text);
    }),
    targetUtilization: parsed('--target-utilization', flags.targetUtilization, share),
    diskFill: parsed('--disk-fill', flags.diskFill, share),
    lagSeconds: parsed('--lag', flags.lag, durationSeconds),
    outageSeconds: parsed('--outage', flags.outage, durationSeconds),
    fetchFromFollower: flags.fetchFromFollower,
    tls: flags.tls,
  });
}

export interface ChosenHardware {
  readonly catalog: Catalog;
  readonly hardware: Hardware;
  readonly prices: Prices;
  /** The values that flags replace in the instance type. */
  readonly overrides: Partial<Hardware>;
  readonly source: string;
}

/** @param isLive Whether the brokers are those of a running cluster, whose type is unknown without `--instance`. */
export function hardwareOf(flags: QuestionFlags, isLive = false): ChosenHardware {
  const file = flags.instances;
  const catalog =
    file === undefined ? CATALOG : parseCatalog(`--instances ${file}`, readJson('--instances', file), CATALOG);
  const instance = catalog.instances.get(flags.instance ?? DEFAULT_INSTANCE);
  if (instance === undefined)
    throw new UsageError(`--instance ${flags.instance}: expected one of ${[...catalog.instances.keys()].join(', ')}`);
  const overrides = defined<Hardware>({
    cores: countOf('--cores', flags.cores, 1024),
    memoryBytes: parsed('--memory', flags.memory, parseSize),
    diskBytes: parsed('--disk-size', flags.diskSize, parseSize),
    diskBytesPerSecond: parsed('--disk-throughput', flags.diskThroughput, parseRate),
    networkBytesPerSecond: parsed('--network', flags.network, parseRate),
    dollarsPerHour: parsed('--broker-price', flags.brokerPrice, (...args) =>
      numberWithin(...args, { min: 0, max: 1e4 }),
    ),
  });
  // The disk size is priced separately. Any other change describes a machine whose price is unknown.
  const isChanged =
    (flags.cores ?? flags.memory ?? flags.diskThroughput ?? flags.network) !== undefined ||
    (isLive && flags.instance === undefined);
  const { source, ...base } = instance;
  const hardware = {
    ...base,
    ...(isChanged ? { name: 'custom', dollarsPerHour: null, freeReplication: false } : {}),
    ...overrides,
  };
  // The built-in price of a disk says nothing about a machine that has no price.
  const isUnpriced = hardware.dollarsPerHour === null && catalog.prices === CATALOG.prices;
  const prices = isUnpriced ? { ...catalog.prices, diskPerGibMonth: null } : catalog.prices;
  return { catalog, hardware, prices, overrides, source: `${instance.name} (${source})` };
}
