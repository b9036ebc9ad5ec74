import { brokerConfigDefinition } from '../config/broker-config-lookup.ts';
import { type ConfigDefinition, type ConfigValue, parseConfig } from '../config/config-definition.ts';

/**
 * The definitions of topic settings, the broker settings that provide their defaults, and the resulting LogConfig.
 *
 * Invariants:
 * - A topic setting with a broker synonym takes its type, default and range from the broker's definition.
 * - Values in the metadata image were validated here before they were written, so `logConfigOf` cannot fail on them.
 * - In a LogConfig, "no limit" is `-1` for retention and `Number.MAX_SAFE_INTEGER` elsewhere.
 */
type CleanupPolicy = 'delete' | 'compact';
type MessageTimestampType = 'CreateTime' | 'LogAppendTime';
type TopicCompressionType = 'producer' | 'uncompressed' | 'gzip' | 'snappy' | 'lz4' | 'zstd';

export interface LogConfig {
  /** segment.bytes */
  readonly segmentBytes: number;
  /** segment.ms */
  readonly segmentMs: number;
  /** segment.jitter.ms: the largest random amount subtracted from segment.ms. */
  readonly segmentJitterMs: number;
  /** segment.index.bytes: the largest size of an index file; a full index rolls the segment. */
  readonly segmentIndexBytes: number;
  /** index.interval.bytes */
  readonly indexIntervalBytes: number;
  /** retention.ms; −1 = no limit. */
  readonly retentionMs: number;
  /** retention.bytes; −1 = no limit. */
  readonly retentionBytes: number;
  /** file.delete.delay.ms */
  readonly fileDeleteDelayMs: number;
  /** max.message.bytes: the size of a batch, including its header. */
  readonly maxMessageBytes: number;
  /** flush.messages */
  readonly flushMessages: number;
  /** flush.ms */
  readonly flushMs: number;
  /** cleanup.policy: a set; empty only where Kafka allows it. */
  readonly cleanupPolicy: readonly CleanupPolicy[];
  /** message.timestamp.type */
  readonly messageTimestampType: MessageTimestampType;
  /** message.timestamp.before.max.ms */
  readonly messageTimestampBeforeMaxMs: number;
  /** message.timestamp.after.max.ms */
  readonly messageTimestampAfterMaxMs: number;
  /** compression.type */
  readonly compressionType: TopicCompressionType;
  /**
   * compression.gzip.level or compression.zstd.level, for the codec in `compressionType`. Undefined means its default.
   */
  readonly compressionLevel?: number;
  /** min.insync.replicas */
  readonly minInSyncReplicas: number;
  /** preallocate */
  readonly preallocate: boolean;
  /**
   * The cleaner's settings: delete.retention.ms, min.compaction.lag.ms, max.compaction.lag.ms and
   * min.cleanable.dirty.ratio.
   */
  readonly deleteRetentionMs: number;
  readonly minCompactionLagMs: number;
  readonly maxCompactionLagMs: number;
  readonly minCleanableDirtyRatio: number;
  /** unclean.leader.election.enable */
  readonly uncleanLeaderElectionEnable: boolean;
}

export interface TopicConfigDefinition extends ConfigDefinition {
  readonly defaultValue: string;
  /** The broker settings that provide the default, in order of precedence, with their unit conversion factors. */
  readonly brokerSynonyms: readonly BrokerSynonym[];
}

interface BrokerSynonym {
  readonly name: string;
  readonly factor?: number;
}

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;

type Limits = Pick<ConfigDefinition, 'min' | 'max' | 'noneOf' | 'oneOf' | 'pattern'>;

/** Defines a topic setting without a broker synonym. */
function own(
  name: string,
  type: ConfigDefinition['type'],
  defaultValue: string,
  limits: Limits = {},
): TopicConfigDefinition {
  return { name, type, defaultValue, brokerSynonyms: [], ...limits };
}

/** Defines a topic setting with broker synonyms. `limits` overrides the range of the first synonym. */
function inherited(
  name: string,
  synonyms: readonly (string | readonly [name: string, factor: number])[],
  limits: Limits = {},
): TopicConfigDefinition {
  const brokerSynonyms = synonyms.map((each) =>
    typeof each === 'string' ? { name: each } : { name: each[0], factor: each[1] },
  );
  const { type, min, max, noneOf, oneOf, pattern } = brokerConfigDefinition(brokerSynonyms[0]!.name)!;
  const { value } = firstOf(brokerSynonyms, (each) => brokerConfigDefinition(each)!.defaultValue)!;
  return { name, type, defaultValue: value, min, max, noneOf, oneOf, pattern, brokerSynonyms, ...limits };
}

const THROTTLED_REPLICAS = {
  test: /^(\*|\d+:\d+(\s*,\s*\d+:\d+)*)?$/,
  words: "'*', or a list of PARTITION:BROKER",
};

// biome-ignore format: a table, one setting a line
const DEFINITIONS: readonly TopicConfigDefinition[] = [
  inherited('cleanup.policy', ['log.cleanup.policy']),
  inherited('compression.gzip.level', ['compression.gzip.level']),
  inherited('compression.lz4.level', ['compression.lz4.level']),
  inherited('compression.type', ['compression.type']),
  inherited('compression.zstd.level', ['compression.zstd.level']),
  inherited('delete.retention.ms', ['log.cleaner.delete.retention.ms']),
  inherited('file.delete.delay.ms', ['log.segment.delete.delay.ms']),
  inherited('flush.messages', ['log.flush.interval.messages']),
  inherited('flush.ms', ['log.flush.interval.ms', 'log.flush.scheduler.interval.ms'], { min: 0 }),
  own('follower.replication.throttled.replicas', 'list', '', { pattern: THROTTLED_REPLICAS }),
  inherited('index.interval.bytes', ['log.index.interval.bytes']),
  own('leader.replication.throttled.replicas', 'list', '', { pattern: THROTTLED_REPLICAS }),
  inherited('local.retention.bytes', ['log.local.retention.bytes']),
  inherited('local.retention.ms', ['log.local.retention.ms']),
  inherited('max.compaction.lag.ms', ['log.cleaner.max.compaction.lag.ms']),
  inherited('max.message.bytes', ['message.max.bytes']),
  inherited('message.timestamp.after.max.ms', ['log.message.timestamp.after.max.ms']),
  inherited('message.timestamp.before.max.ms', ['log.message.timestamp.before.max.ms']),
  inherited('message.timestamp.type', ['log.message.timestamp.type']),
  inherited('min.cleanable.dirty.ratio', ['log.cleaner.min.cleanable.ratio']),
  inherited('min.compaction.lag.ms', ['log.cleaner.min.compaction.lag.ms']),
  inherited('min.insync.replicas', ['min.insync.replicas']),
  inherited('preallocate', ['log.preallocate']),
  own('remote.log.copy.disable', 'boolean', 'false'),
  own('remote.log.delete.on.disable', 'boolean', 'false'),
  own('remote.storage.enable', 'boolean', 'false'),
  inherited('retention.bytes', ['log.retention.bytes']),
  inherited('retention.ms', ['log.retention.ms', ['log.retention.minutes', MINUTE_MS], ['log.retention.hours', HOUR_MS]], { noneOf: undefined }),
  inherited('segment.bytes', ['log.segment.bytes']),
  inherited('segment.index.bytes', ['log.index.size.max.bytes']),
  inherited('segment.jitter.ms', ['log.roll.jitter.ms', ['log.roll.jitter.hours', HOUR_MS]], { min: 0 }),
  inherited('segment.ms', ['log.roll.ms', ['log.roll.hours', HOUR_MS]], { min: 1 }),
  inherited('unclean.leader.election.enable', ['unclean.leader.election.enable']),
];

export const TOPIC_CONFIGS: ReadonlyMap<string, TopicConfigDefinition> = new Map(
  DEFINITIONS.map((each) => [each.name, each]),
);

/** Validates topic overrides together with the broker's defaults. Returns the error or null. */
export function checkTopicConfigs(
  configs: ReadonlyMap<string, string>,
  broker: BrokerSetting = () => null,
): string | null {
  for (const [name, value] of configs) {
    const definition = TOPIC_CONFIGS.get(name);
    if (definition === undefined) return `Unknown topic config name: ${name}`;
    const parsed = parseConfig(definition, value);
    if (!parsed.ok) return parsed.message;
  }
  const [min, max] = ['min.compaction.lag.ms', 'max.compaction.lag.ms'].map(
    (name) => configs.get(name) ?? inheritedTopicConfig(TOPIC_CONFIGS.get(name)!, broker).value,
  );
  if (Number(min) > Number(max)) {
    return `conflict topic config setting min.compaction.lag.ms (${min}) > max.compaction.lag.ms (${max})`;
  }
  if (configs.get('remote.storage.enable')?.trim().toLowerCase() === 'true') {
    return 'Invalid value true for configuration remote.storage.enable: tiered storage is not supported';
  }
  return null;
}

/** Looks up a broker setting as text. Returns null if it is not set. */
export type BrokerSetting = (name: string) => string | null;

/** The value that a topic inherits, and the broker setting that it comes from (null for Kafka's default). */
export function inheritedTopicConfig(
  definition: TopicConfigDefinition,
  broker: BrokerSetting,
): { readonly value: string; readonly from: string | null } {
  return firstOf(definition.brokerSynonyms, broker) ?? { value: definition.defaultValue, from: null };
}

/** The first of the broker's settings that has a value, in the topic's unit. */
function firstOf(
  synonyms: readonly BrokerSynonym[],
  broker: BrokerSetting,
): { readonly value: string; readonly from: string } | null {
  for (const { name, factor } of synonyms) {
    const text = broker(name);
    if (text === null) continue;
    if (factor === undefined) return { value: text, from: name };
    const number = Number(text);
    return { value: String(number < 0 ? -1 : number * factor), from: name };
  }
  return null;
}

export function logConfigOf(configs: ReadonlyMap<string, string>, broker: BrokerSetting): LogConfig {
  const value = (name: string): ConfigValue => {
    const definition = TOPIC_CONFIGS.get(name)!;
    const parsed = parseConfig(definition, configs.get(name) ?? inheritedTopicConfig(definition, broker).value);
    if (!parsed.ok) throw new Error(parsed.message);
    return parsed.value;
  };
  const number = (name: string) => value(name) as number;
  const compressionType = value('compression.type') as TopicCompressionType;
  return {
    segmentBytes: number('segment.bytes'),
    segmentMs: number('segment.ms'),
    segmentJitterMs: number('segment.jitter.ms'),
    segmentIndexBytes: number('segment.index.bytes'),
    indexIntervalBytes: number('index.interval.bytes'),
    retentionMs: number('retention.ms'),
    retentionBytes: number('retention.bytes'),
    fileDeleteDelayMs: number('file.delete.delay.ms'),
    maxMessageBytes: number('max.message.bytes'),
    flushMessages: number('flush.messages'),
    flushMs: number('flush.ms'),
    cleanupPolicy: value('cleanup.policy') as readonly CleanupPolicy[],
    messageTimestampType: value('message.timestamp.type') as MessageTimestampType,
    messageTimestampBeforeMaxMs: number('message.timestamp.before.max.ms'),
    messageTimestampAfterMaxMs: number('message.timestamp.after.max.ms'),
    compressionType,
    compressionLevel: compressionLevelOf(compressionType, number),
    minInSyncReplicas: number('min.insync.replicas'),
    preallocate: value('preallocate') as boolean,
    deleteRetentionMs: number('delete.retention.ms'),
    minCompactionLagMs: number('min.compaction.lag.ms'),
    maxCompactionLagMs: number('max.compaction.lag.ms'),
    minCleanableDirtyRatio: number('min.cleanable.dirty.ratio'),
    uncleanLeaderElectionEnable: value('unclean.leader.election.enable') as boolean,
  };
}

function compressionLevelOf(type: TopicCompressionType, number: (name: string) => number): number | undefined {
  if (type !== 'gzip' && type !== 'lz4' && type !== 'zstd') return undefined;
  return number(`compression.${type}.level`);
}

/** The config of a topic with all defaults. */
export const DEFAULT_LOG_CONFIG: LogConfig = logConfigOf(new Map(), () => null);

export function isCompacted(config: LogConfig): boolean {
  return config.cleanupPolicy.includes('compact');
}
