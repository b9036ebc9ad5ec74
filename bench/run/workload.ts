/** Turns the values of a variant into topics and clients on a cluster. */

import { parseConfig } from '@mqlab/core/config/config-definition.ts';
import { TOPIC_CONFIGS } from '@mqlab/core/log/log-config.ts';
import { type CompressionType, compress } from '@mqlab/core/protocol/compression.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { counted, formatNumber } from '@mqlab/reports/format.ts';
import { ORDERS } from '../common/workload/orders.ts';
import { meanBytes, type Payload, valuesOf } from '../common/workload/payload.ts';
import type { Settings, TestTopic } from '../engine/generator.ts';
import { byScope, checkedClients } from '../engine/settings.ts';
import type { Request, Variant } from './request.ts';
import { recordRate, risksOf, SHAPE, type ShapeName, shapeValue } from './settings.ts';

export interface Workload {
  readonly label: string;
  /** All are alike. Their rate is the fixed one, or that of the first step of a search. */
  readonly topics: readonly TestTopic[];
  readonly payload: Payload;
  /** The shape, the settings that the user gave, and the defaults that matter most. */
  readonly settings: Settings;
  readonly risks: readonly string[];
  readonly notes: readonly string[];
}

const DEFAULTS = { partitions: 12, replicas: 3, producers: 4, consumers: 2 } as const;
/** A client has a connection to each broker, so this bounds the sockets and the memory of the test. */
const CLIENTS_MAX = 2000;
/** A search starts at 1 MB/s, within these records per second. */
const START = { bytesPerSecond: 1e6, min: 10, max: 5000 } as const;
/** With fewer records, the 99th percentile is that of a single record or of none. */
const RECORDS_MIN = 10;
const REPLACED = 'Trogdor cannot send your records. It generates values of their mean size and compression ratio.';
const SHOWN = [
  'acks',
  'enable.idempotence',
  'linger.ms',
  'batch.size',
  'compression.type',
  'max.in.flight.requests.per.connection',
] as const;

function given({ values }: Variant, name: ShapeName): number | undefined {
  return values[name] === undefined ? undefined : shapeValue(name, values[name]);
}

/** A local cluster has as many brokers as the settings need. */
export function brokersNeeded({ variants }: Request): number {
  const of = (each: Variant): number =>
    given(each, 'replicas') ?? (Number(each.values['topic.min.insync.replicas']) > 1 ? DEFAULTS.replicas : 1);
  return Math.max(...variants.map(of));
}

/** Of one full batch. */
function ratioOf(payload: Payload, codec: CompressionType, batchBytes: number): number {
  const values = valuesOf(payload);
  const length = Math.min(10_000, Math.max(1, Math.floor(batchBytes / meanBytes(payload))));
  const batch = Buffer.concat(Array.from({ length }, (_, i) => values[i % values.length]!));
  return Math.min(1, compress(codec, batch).length / batch.length);
}

function checkTopicSettings(settings: Settings, replicas: number): void {
  for (const [name, value] of Object.entries(settings)) {
    const parsed = TOPIC_CONFIGS.has(name) ? parseConfig(TOPIC_CONFIGS.get(name)!, value) : null;
    if (parsed?.ok === false) throw new UsageError(parsed.message);
  }
  const minIsr = settings['min.insync.replicas'];
  if (Number(minIsr) > replicas)
    throw new UsageError(`min.insync.replicas=${minIsr} exceeds the ${counted(replicas, 'replica')}`);
}

function shapeOf(variant: Variant, brokers: number): Omit<Record<ShapeName, number>, 'record-size'> {
  const topics = given(variant, 'topics') ?? 1;
  const partitions = given(variant, 'partitions') ?? Math.ceil(DEFAULTS.partitions / brokers) * brokers;
  const replicas = given(variant, 'replicas') ?? Math.min(DEFAULTS.replicas, brokers);
  const producers = given(variant, 'producers') ?? DEFAULTS.producers;
  // As in a group, consumers beyond the partitions would be idle.
  const consumers = Math.min(given(variant, 'consumers') ?? DEFAULTS.consumers, partitions);
  const groups = consumers === 0 ? 0 : (given(variant, 'consumer-groups') ?? 1);
  if (replicas > brokers)
    throw new UsageError(
      `${replicas} replicas do not fit on ${counted(brokers, 'broker')}. Use --set replicas=${brokers}`,
    );
  const totals = {
    partitions: [partitions, SHAPE.partitions.max],
    producers: [producers, CLIENTS_MAX],
    consumers: [consumers * groups, CLIENTS_MAX],
  } as const;
  for (const [noun, [each, max]] of Object.entries(totals))
    if (each * topics > max)
      throw new UsageError(
        `The topics have ${formatNumber(each * topics)} ${noun} in all. At most ${formatNumber(max)} are allowed`,
      );
  return {
    topics,
    partitions,
    replicas,
    producers,
    'consumer-groups': groups,
    consumers,
    keys: given(variant, 'keys') ?? 0,
  };
}

/** @throws UsageError for an invalid value. */
export function workloadOf(request: Request, variant: Variant, brokers: number): Workload {
  const { label, values } = variant;
  const shape = shapeOf(variant, brokers);
  const settings = byScope(values);
  const config = checkedClients(settings);
  checkTopicSettings(settings.topic, shape.replicas);
  const payload = request.payloadOf(given(variant, 'record-size'));
  const recordBytes = meanBytes(payload);
  const { 'linger.ms': lingerMs, 'batch.size': batchBytes, 'compression.type': compression } = config;
  // Such a linger.ms misses the goal only at loads that do not fill a batch, and the search must see that.
  const start =
    lingerMs >= request.p99Ms
      ? START.min
      : Math.min(START.max, Math.max(START.min, START.bytesPerSecond / recordBytes));
  const rate = recordRate(values.rate ?? 'max', recordBytes) ?? start;
  if (rate * request.seconds < RECORDS_MIN)
    throw new UsageError(`The run has fewer than ${RECORDS_MIN} records. Raise --rate or --duration`);
  const topic: Omit<TestTopic, 'name'> = {
    ...{ partitions: shape.partitions, replicas: shape.replicas, recordsPerSecond: rate / shape.topics, recordBytes },
    ...{ producers: shape.producers, batchBytes, lingerMs, compression, settings },
    ...{ isKeyed: shape.keys > 0, ...(shape.keys > 0 && { keys: shape.keys }) },
    ...{ consumerGroups: shape['consumer-groups'], consumers: Math.max(1, shape.consumers) },
    diskRatio: ratioOf(payload, compression, batchBytes),
  };
  const notes = [
    (given(variant, 'consumers') ?? 0) > shape.partitions &&
      'A group has one consumer per partition at most, because more would be idle.',
    compression !== 'none' &&
      payload.bytes.byteLength < batchBytes &&
      'The payload is smaller than a batch. Its records repeat, so they compress too well.',
    shape.replicas === 1 &&
      request.variants.some((each) => each.values['producer.acks'] !== values['producer.acks']) &&
      'With one replica, acks=all waits for no follower. To see its cost, use --set replicas=3.',
  ];
  const isReplaced = request.generatorKind === 'trogdor';
  const risks = [...risksOf(values), ...(isReplaced && !payload.name.startsWith(ORDERS) ? [REPLACED] : [])];
  const shown = [
    ...Object.entries({ ...shape, 'record-size': Math.round(recordBytes) }),
    ...SHOWN.map((name) => [`producer.${name}`, config[name]] as const),
    ...Object.entries(values).filter(([name]) => name.includes('.')),
    ['rate', values.rate ?? 'max'],
    ['payload', isReplaced ? `generated by Trogdor, modeled on ${payload.name}` : payload.name],
  ];
  return {
    ...{ label, payload, risks, notes: notes.filter((each) => each !== false) },
    topics: Array.from({ length: shape.topics }, (_, index) => ({ name: `topic-${index}`, ...topic })),
    settings: Object.fromEntries(shown.map(([name, value]) => [name, String(value)])),
  };
}
