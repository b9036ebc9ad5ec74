/**
 * Builds the specs of Trogdor's producer and consumer tasks.
 *
 * The producer is ConfigurableProducerSpec. ProduceBenchSpec rounds its rate down to a multiple of 10 records per
 * second, and all of its tasks send their bursts in the same millisecond.
 */
import { CLIENT_ID, type CreatedTopic, type Settings } from '../generator.ts';
import type { TaskSpec } from './coordinator.ts';
import type { ConsumerSlot, ProducerSlot } from './layout.ts';

export interface Common {
  readonly bootstrap: string;
  /** Settings of Kafka's Java client. */
  readonly security: Readonly<Record<string, string>>;
  readonly durationMs: number;
}

interface CommonFields {
  readonly durationMs: number;
  readonly bootstrapServers: string;
  readonly commonClientConf: Readonly<Record<string, string>>;
}

/** A producer sends `records` at the start of each window, and does not make up for a window that it misses. */
interface Throttle {
  readonly records: number;
  readonly windowMs: number;
}

/** The byte limit and the measurement depend on these, so the user cannot set them. */
export const TROGDOR_SETTINGS: readonly string[] = [
  ...['buffer.memory', 'max.block.ms', 'delivery.timeout.ms', 'request.timeout.ms'],
  ...['enable.auto.commit', 'auto.commit.interval.ms'],
];
export const CONSUMER_CLASS = 'org.apache.kafka.trogdor.workload.ConsumeBenchSpec';
const PRODUCER_CLASS = 'org.apache.kafka.trogdor.workload.ConfigurableProducerSpec';
/** With shorter windows, each garbage collection on the agent would lower the rate. */
export const WINDOW_MS_MIN = 20;
export const COMMIT_INTERVAL_MS = 200;
/** Bounds the time that a client takes to stop. Trogdor's latency histogram also ends here. */
export const CLIENT_TIMEOUT_MS = 10_000;
const RATE_ERROR_MAX = 0.005;
/** Trogdor parses the count as a 32-bit integer. */
const WINDOW_RECORDS_MAX = 100_000_000;
/** One thread reaches these rates on any machine, also with gzip. */
const EASY = { recordsPerSecond: 10_000, bytesPerSecond: 2_500_000 } as const;
/** At 2.5 standard deviations below the mean, one window in 160 has a single record. */
const DEVIATION = 0.4;
const MIB = 1024 * 1024;
const BUFFER_BYTES_DEFAULT = 32 * MIB;
const BUFFER_BYTES_PER_AGENT = 256 * MIB;
const KEY_BYTES = 8;
const RECORD_OVERHEAD_BYTES_MAX = 1024;
/** Trogdor seeds each record with the task's seed plus the record's position. */
const SEED_DISTANCE = 2 ** 32;

/** Returns the shortest window that gives the rate to within 0.5 %. */
export function throttleFor(recordsPerSecond: number): Throttle {
  const recordsMin = Math.ceil((recordsPerSecond * WINDOW_MS_MIN) / 1000);
  if (recordsMin >= WINDOW_RECORDS_MAX) return { records: WINDOW_RECORDS_MAX, windowMs: WINDOW_MS_MIN };
  for (let records = recordsMin; ; records++) {
    const exactMs = (1000 * records) / recordsPerSecond;
    const windowMs = Math.round(exactMs);
    if (Math.abs(exactMs / windowMs - 1) <= RATE_ERROR_MAX) return { records, windowMs };
  }
}

/** Kafka's default, or less if the agent's heap could not hold the full buffers of all its producers. */
export function bufferBytesFor(topic: CreatedTopic, producersOnAgent: number): number {
  const batchBytes = Math.max(topic.batchBytes, topic.recordBytes + RECORD_OVERHEAD_BYTES_MAX);
  const needed = 2 * topic.partitions * batchBytes;
  const shared = Math.max(needed, BUFFER_BYTES_PER_AGENT / producersOnAgent);
  return Math.ceil(Math.max(2 * batchBytes, Math.min(BUFFER_BYTES_DEFAULT, shared)));
}

export interface ProducerTask extends ProducerSlot {
  /** Unique within the step. */
  readonly index: number;
  readonly bufferBytes: number;
}

export function producerSpec(common: Common, task: ProducerTask): TaskSpec {
  const { topic } = task;
  const seed = task.index * SEED_DISTANCE;
  const lingerMs = Math.round(topic.lingerMs);
  return {
    class: PRODUCER_CLASS,
    ...commonFields(common),
    producerNode: task.agent,
    activeTopic: { [topic.topic]: { numPartitions: topic.partitions, replicationFactor: topic.replicas } },
    activePartition: -1,
    throughputGenerator: throughputGenerator(task),
    keyGenerator: topic.isKeyed ? { type: 'uniformRandom', size: KEY_BYTES, seed, padding: 0 } : { type: 'null' },
    valueGenerator: valueGenerator(topic, seed),
    adminClientConf: { 'default.api.timeout.ms': String(CLIENT_TIMEOUT_MS) },
    producerConf: {
      acks: 'all',
      'batch.size': String(Math.round(topic.batchBytes)),
      'linger.ms': String(lingerMs),
      'compression.type': topic.compression,
      'buffer.memory': String(task.bufferBytes),
      'max.request.size': String(Math.max(MIB, Math.round(topic.recordBytes) + RECORD_OVERHEAD_BYTES_MAX)),
      ...topic.settings?.producer,
      'max.block.ms': String(CLIENT_TIMEOUT_MS),
      'delivery.timeout.ms': String(CLIENT_TIMEOUT_MS + lingerMs),
    },
  };
}

/** The partitions are assigned manually, so that a step does not wait for a rebalance. */
export function consumerSpec(common: Common, slot: ConsumerSlot, groupId: string, settings?: Settings): TaskSpec {
  return {
    class: CONSUMER_CLASS,
    ...commonFields(common),
    consumerNode: slot.agent,
    consumerGroup: groupId,
    activeTopics: slot.partitions.map(({ topic, partition }) => `${topic}:${partition}`),
    threadsPerWorker: 1,
    targetMessagesPerSec: 0,
    maxMessages: Number.MAX_SAFE_INTEGER,
    consumerConf: {
      ...settings,
      'auto.offset.reset': 'latest',
      'enable.auto.commit': 'true',
      'auto.commit.interval.ms': String(COMMIT_INTERVAL_MS),
      'allow.auto.create.topics': 'false',
    },
  };
}

function commonFields({ bootstrap, security, durationMs }: Common): CommonFields {
  const commonClientConf = { ...security, 'client.id': CLIENT_ID, 'request.timeout.ms': String(CLIENT_TIMEOUT_MS) };
  return { durationMs, bootstrapServers: bootstrap, commonClientConf };
}

function isRateRandom({ recordsPerSecond, topic }: ProducerSlot): boolean {
  const isEasy =
    recordsPerSecond <= EASY.recordsPerSecond && recordsPerSecond * topic.recordBytes <= EASY.bytesPerSecond;
  return !isEasy && throttleFor(recordsPerSecond).records > 1;
}

/**
 * A producer task notices that it was stopped only when it waits. At a constant rate that its thread cannot reach, it
 * would never wait, and would outlive its duration. A random count per window is sometimes small enough.
 */
function throughputGenerator(task: ProducerSlot): object {
  const { records, windowMs } = throttleFor(task.recordsPerSecond);
  if (!isRateRandom(task)) return { type: 'constant', messagesPerWindow: records, windowSizeMs: windowMs };
  return {
    type: 'gaussian',
    messagesPerWindowAverage: records,
    messagesPerWindowDeviation: records * DEVIATION,
    windowsUntilRateChange: 1,
    windowSizeMs: windowMs,
  };
}

/** Mixes random values with values of zeros. The mix compresses by the same ratio at any batch size. */
function valueGenerator({ recordBytes, compression, diskRatio }: CreatedTopic, seed: number): object {
  const size = Math.round(recordBytes);
  // The padding is random too, but generated only once.
  if (compression === 'none') return { type: 'uniformRandom', size, seed, padding: size };
  const random = { type: 'uniformRandom', size, seed, padding: 0 };
  const percent = Math.max(1, Math.round(100 * diskRatio));
  if (percent >= 100) return random;
  const components = [
    { percent, component: random },
    { percent: 100 - percent, component: { type: 'constant', size } },
  ];
  return { type: 'randomComponent', seed, components };
}
