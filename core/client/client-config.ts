import type { Environment } from '../ports/environment.ts';
import { assignorOfClass } from './consumer/assignors/names.ts';
import { parseResetPolicy } from './consumer/reset-policy.ts';
import {
  FIXED_SETTINGS,
  isUnusedSecuritySetting,
  resolveClientSettings,
  securitySettings,
} from './security-settings.ts';
import {
  anyCase,
  ConfigError,
  choice,
  flag,
  type InputOf,
  integer,
  list,
  parseSettings,
  type Setting,
  text,
  type ValuesOf,
} from './settings.ts';

/**
 * Client settings, with the names and defaults of Kafka 4.x's Java client.
 *
 * Invariant: a parsed configuration is consistent. Idempotence has acks=all, retries and at most five requests in
 * flight. The delivery timeout covers linger.ms and one request. The heartbeat interval is below the session timeout.
 *
 * As in the Java client, a conflict between two explicit settings is an error, and a default yields to an explicit
 * setting. More than five requests in flight is an error even if idempotence is only the default.
 *
 * Java-only settings (metrics reporters, socket buffers, serializer classes) are accepted and ignored, so that existing
 * properties files work. `withoutEffect` lists them.
 */
const LONG_MAX = Number.MAX_SAFE_INTEGER;

const common = {
  'bootstrap.servers': list([], 1),
  'client.dns.lookup': choice('use_all_dns_ips', ['use_all_dns_ips', 'resolve_canonical_bootstrap_servers_only']),
  ...securitySettings,
  'client.id': text(''),
  'request.timeout.ms': integer(30_000, 0),
  'retry.backoff.ms': integer(100, 0, LONG_MAX),
  'retry.backoff.max.ms': integer(1_000, 0, LONG_MAX),
  'reconnect.backoff.ms': integer(50, 0, LONG_MAX),
  'reconnect.backoff.max.ms': integer(1_000, 0, LONG_MAX),
  'connections.max.idle.ms': integer(540_000, -1, LONG_MAX),
  'metadata.max.age.ms': integer(300_000, 0, LONG_MAX),
  'metadata.recovery.strategy': anyCase(choice('rebootstrap', ['rebootstrap', 'none'])),
  'metadata.recovery.rebootstrap.trigger.ms': integer(300_000, 0, LONG_MAX),
  'socket.connection.setup.timeout.ms': integer(10_000, 0, LONG_MAX),
  'socket.connection.setup.timeout.max.ms': integer(30_000, 0, LONG_MAX),
} as const;

const WITHOUT_EFFECT: readonly string[] = [
  'enable.metrics.push',
  'interceptor.classes',
  'internal.throw.on.fetch.stable.offset.unsupported',
  'key.deserializer',
  'key.serializer',
  'metadata.max.idle.ms',
  'metric.reporters',
  'metrics.num.samples',
  'metrics.recording.level',
  'metrics.sample.window.ms',
  'partitioner.availability.timeout.ms',
  'receive.buffer.bytes',
  'send.buffer.bytes',
  'value.deserializer',
  'value.serializer',
];

/** The LZ4 codec has only one level. */
const ONE_LEVEL = 'compression.lz4.level';

/** Returns the settings in `input` that are accepted but ignored. */
export function withoutEffect(input: Readonly<Record<string, unknown>>): readonly string[] {
  const unused = Object.keys(input).filter(isUnusedSecuritySetting);
  return [...WITHOUT_EFFECT, ONE_LEVEL, ...FIXED_SETTINGS, ...unused].filter((name) => input[name] !== undefined);
}

function effective<T extends Readonly<Record<string, unknown>>>(input: T, environment: Environment | undefined): T {
  // As in Kafka, an empty client.id stands for the default.
  const used = Object.entries(input).filter(
    ([name, value]) => !WITHOUT_EFFECT.includes(name) && !(name === 'client.id' && value === ''),
  );
  return resolveClientSettings(Object.fromEntries(used) as T, environment);
}

const COMPRESSIONS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;

const producerSettings = {
  ...common,
  'client.id': text('mqlab-producer'),
  acks: choice('all', ['all', '-1', '0', '1']),
  'enable.idempotence': flag(true),
  'linger.ms': integer(5, 0, LONG_MAX),
  'batch.size': integer(16_384, 0),
  'buffer.memory': integer(33_554_432, 0, LONG_MAX),
  'max.block.ms': integer(60_000, 0, LONG_MAX),
  'max.request.size': integer(1_048_576, 0),
  'delivery.timeout.ms': integer(120_000, 0),
  retries: integer(0x7fff_ffff, 0),
  'max.in.flight.requests.per.connection': integer(5, 1),
  'compression.type': choice('none', COMPRESSIONS),
  'compression.gzip.level': gzipLevel(),
  'compression.lz4.level': integer(9, 1, 17),
  'compression.zstd.level': integer(3, -131_072, 22),
  'partitioner.class': partitionerClass(),
  'partitioner.ignore.keys': flag(false),
  'partitioner.adaptive.partitioning.enable': flag(true),
  'transactional.id': text(null),
  'transaction.timeout.ms': integer(60_000, 1),
  'transaction.two.phase.commit.enable': anyCase(choice('false', ['false'])),
} as const;

const consumerSettings = {
  ...common,
  'client.id': text('mqlab-consumer'),
  'group.id': text(null),
  'group.instance.id': text(null),
  'client.rack': text(''),
  'session.timeout.ms': integer(45_000, 1),
  'heartbeat.interval.ms': integer(3_000, 1),
  'max.poll.interval.ms': integer(300_000, 1),
  'max.poll.records': integer(500, 1),
  'enable.auto.commit': flag(true),
  'auto.commit.interval.ms': integer(5_000, 0),
  'auto.offset.reset': resetPolicy(),
  'fetch.min.bytes': integer(1, 0),
  'fetch.max.bytes': integer(52_428_800, 0),
  'fetch.max.wait.ms': integer(500, 0),
  'max.partition.fetch.bytes': integer(1_048_576, 0),
  'isolation.level': choice('read_uncommitted', ['read_uncommitted', 'read_committed']),
  'partition.assignment.strategy': list(['range', 'cooperative-sticky'], 1),
  'group.protocol': anyCase(choice('classic', ['classic', 'consumer'])),
  'group.remote.assignor': text(null),
  'exclude.internal.topics': flag(true),
  'allow.auto.create.topics': flag(true),
  'check.crcs': flag(true),
  'default.api.timeout.ms': integer(60_000, 0),
} as const;

const shareSettings = {
  ...consumerSettings,
  'client.id': text('mqlab-share-consumer'),
  'share.acknowledgement.mode': choice('implicit', ['implicit', 'explicit']),
  'share.acquire.mode': anyCase(choice('batch_optimized', ['batch_optimized', 'record_limit'])),
} as const;

const adminSettings = {
  ...common,
  'client.id': text('mqlab-admin'),
  'connections.max.idle.ms': integer(300_000, -1, LONG_MAX),
  retries: integer(0x7fff_ffff, 0),
  'default.api.timeout.ms': integer(60_000, 0),
} as const;

function gzipLevel(): Setting<number> {
  const levels = integer(-1, -1, 9);
  const parse = (value: unknown) => (levels.parse(value) === 0 ? undefined : levels.parse(value));
  return { ...levels, allowed: 'an integer from 1 to 9, or -1 for the default', parse };
}

/** Kafka 4 has one partitioner class. Without it, the producer uses the key's hash or the sticky partition. */
function partitionerClass(): Setting<'round-robin' | null> {
  const className = 'org.apache.kafka.clients.producer.RoundRobinPartitioner';
  const parse = (value: unknown): 'round-robin' | null | undefined => {
    const name = String(value ?? '').trim();
    if (name === '') return null;
    return `.${className}`.endsWith(`.${name}`) ? 'round-robin' : undefined;
  };
  return { defaultValue: null, allowed: `${className}, or an empty value for the default`, parse };
}

function resetPolicy(): Setting<string> {
  const allowed = 'one of earliest, latest, none, or by_duration:PnDTnHnMn.nS';
  const parse = (value: unknown) =>
    parseResetPolicy(String(value).trim()) === null ? undefined : String(value).trim();
  return { defaultValue: 'latest', allowed, parse };
}

/** `config.providers`, and the class and parameters of each provider. */
type ProviderInput = { readonly [name: `config.providers${string}`]: unknown };

export type CommonConfig = ValuesOf<typeof common>;
export type ProducerConfig = ValuesOf<typeof producerSettings>;
export type ConsumerConfig = ValuesOf<typeof consumerSettings>;
export type ShareConsumerConfig = ValuesOf<typeof shareSettings>;
/** Share consumer settings by their Kafka names. Values can be native or strings. */
export type ShareConsumerConfigInput = InputOf<typeof shareSettings> & ProviderInput;
export type AdminConfig = ValuesOf<typeof adminSettings>;
/** Producer settings by their Kafka names. Values can be native or strings. */
export type ProducerConfigInput = InputOf<typeof producerSettings> & ProviderInput;
/** Consumer settings by their Kafka names. Values can be native or strings. */
export type ConsumerConfigInput = InputOf<typeof consumerSettings> & ProviderInput;
/** Admin client settings by their Kafka names. Values can be native or strings. */
export type AdminConfigInput = InputOf<typeof adminSettings> & ProviderInput;

export function parseProducerConfig(input: ProducerConfigInput, environment?: Environment): ProducerConfig {
  const parsed = parseSettings(producerSettings, effective(input, environment));
  requireServers(parsed);
  const acks = parsed.acks === '-1' ? ('all' as const) : parsed.acks;
  const config = withBackoff({ ...parsed, acks }, input);
  const named = (name: keyof ProducerConfig) => input[name] !== undefined;
  if (config['enable.idempotence']) {
    const conflict = idempotenceConflict(config);
    if (conflict !== undefined) {
      if (config['transactional.id'] !== null)
        throw new ConfigError('transactional.id', `transactional.id: ${conflict}`);
      if (named('enable.idempotence') || config['max.in.flight.requests.per.connection'] > IDEMPOTENT_IN_FLIGHT_MAX)
        throw new ConfigError('enable.idempotence', `enable.idempotence: ${conflict}`);
      config['enable.idempotence'] = false;
    }
  }
  if (config['transactional.id'] !== null && !config['enable.idempotence']) {
    throw new ConfigError('transactional.id', 'transactional.id: requires enable.idempotence=true');
  }
  const shortest = config['linger.ms'] + config['request.timeout.ms'];
  if (config['delivery.timeout.ms'] < shortest) {
    if (named('delivery.timeout.ms')) {
      const message = `delivery.timeout.ms: ${config['delivery.timeout.ms']} is below linger.ms + request.timeout.ms (${shortest})`;
      throw new ConfigError('delivery.timeout.ms', message);
    }
    config['delivery.timeout.ms'] = shortest;
  }
  return config;
}

const IDEMPOTENT_IN_FLIGHT_MAX = 5;

function idempotenceConflict(config: ProducerConfig): string | undefined {
  if (config.acks !== 'all') return `idempotence requires acks=all, not acks=${config.acks}`;
  if (config.retries === 0) return 'idempotence requires retries above 0';
  const inFlight = config['max.in.flight.requests.per.connection'];
  if (inFlight > IDEMPOTENT_IN_FLIGHT_MAX)
    return `idempotence requires max.in.flight.requests.per.connection from 1 to 5, not ${inFlight}`;
  return undefined;
}

/** With group.protocol=consumer, broker settings such as group.consumer.session.timeout.ms replace these. */
const CLASSIC_ONLY = ['partition.assignment.strategy', 'heartbeat.interval.ms', 'session.timeout.ms'] as const;
const NEW_PROTOCOL_ONLY = ['group.remote.assignor'] as const;

export function parseConsumerConfig(input: ConsumerConfigInput, environment?: Environment): ConsumerConfig {
  const parsed = parseSettings(consumerSettings, effective(input, environment));
  requireServers(parsed);
  const strategies = parsed['partition.assignment.strategy'].map(assignorOfClass);
  const config = withBackoff({ ...parsed, 'partition.assignment.strategy': strategies }, input);
  const unfit = (config['group.protocol'] === 'consumer' ? CLASSIC_ONLY : NEW_PROTOCOL_ONLY).filter(
    (name) => input[name] !== undefined && input[name] !== null && input[name] !== '',
  );
  if (unfit.length > 0) {
    const message = `${unfit.join(', ')}: cannot be set with group.protocol=${config['group.protocol']}`;
    throw new ConfigError(unfit[0]!, message);
  }
  if (config['heartbeat.interval.ms'] >= config['session.timeout.ms']) {
    const message = `heartbeat.interval.ms: ${config['heartbeat.interval.ms']} must be below session.timeout.ms (${config['session.timeout.ms']})`;
    throw new ConfigError('heartbeat.interval.ms', message);
  }
  if (config['group.id'] === null && config['enable.auto.commit']) {
    if (input['enable.auto.commit'] !== undefined) {
      throw new ConfigError('enable.auto.commit', 'enable.auto.commit: true requires a group.id');
    }
    config['enable.auto.commit'] = false;
  }
  return config;
}

/** For share groups, these are set on the broker or do not apply. */
const NOT_SHARED = [
  'auto.offset.reset',
  'enable.auto.commit',
  'group.instance.id',
  'group.protocol',
  'group.remote.assignor',
  'heartbeat.interval.ms',
  'isolation.level',
  'partition.assignment.strategy',
  'session.timeout.ms',
] as const;

export function parseShareConsumerConfig(
  input: ShareConsumerConfigInput,
  environment?: Environment,
): ShareConsumerConfig {
  const unfit = NOT_SHARED.filter((name) => input[name] !== undefined);
  if (unfit.length > 0) throw new ConfigError(unfit[0]!, `${unfit.join(', ')}: cannot be set for a share group`);
  const config = parseSettings(shareSettings, effective(input, environment));
  requireServers(config);
  if (config['group.id'] === null) throw new ConfigError('group.id', 'group.id: required for a share group');
  return withBackoff(config, input);
}

export function parseAdminConfig(input: AdminConfigInput, environment?: Environment): AdminConfig {
  const config = parseSettings(adminSettings, effective(input, environment));
  requireServers(config);
  return withBackoff(config, input);
}

/** If reconnect.backoff.ms is set without its maximum, the backoff is constant, as in the Java client. */
function withBackoff<T extends CommonConfig>(config: T, input: Readonly<Record<string, unknown>>): T {
  if (input['reconnect.backoff.ms'] === undefined || input['reconnect.backoff.max.ms'] !== undefined) return config;
  return { ...config, 'reconnect.backoff.max.ms': config['reconnect.backoff.ms'] };
}

function requireServers(config: CommonConfig): void {
  if (config['bootstrap.servers'].length === 0) {
    throw new ConfigError(
      'bootstrap.servers',
      'bootstrap.servers: required; expected comma-separated HOST:PORT addresses',
    );
  }
  for (const server of config['bootstrap.servers']) addressOf(server);
}

/** Parses HOST:PORT, with an IPv6 host in brackets. Throws ConfigError. */
export function addressOf(server: string): { readonly host: string; readonly port: number } {
  const match = /^(?:[A-Za-z_]+:\/\/)?(?:\[([0-9a-fA-F:.]+)\]|([^:[\]\s]+)):(\d{1,5})$/.exec(server);
  const host = match?.[1] ?? match?.[2];
  const port = Number(match?.[3]);
  if (host === undefined || !(port >= 1 && port <= 65_535)) {
    throw new ConfigError(
      'bootstrap.servers',
      `bootstrap.servers: invalid value ${JSON.stringify(server)}; expected HOST:PORT`,
    );
  }
  return { host, port };
}

/** All settings tables. The manual is generated from them. */
export const CLIENT_SETTINGS = {
  common,
  security: securitySettings,
  producer: producerSettings,
  consumer: consumerSettings,
  share: shareSettings,
  admin: adminSettings,
  notShared: NOT_SHARED,
  ignored: WITHOUT_EFFECT,
} as const;

/** Returns the client types that have a setting of this name. */
export function clientTypesWithSetting(name: string): readonly ('producer' | 'consumer' | 'admin')[] {
  return (['producer', 'consumer', 'admin'] as const).filter((client) => Object.hasOwn(CLIENT_SETTINGS[client], name));
}
