/** Recognizes a Kafka client from what the service sent. */
import type { ClientDefaults } from '../../rig/broker-facts.ts';
import type { ListedBroker } from '../listed.ts';

const JAVA = 'the Java client';

/** The pattern is matched against the software name in ApiVersions, the client ids and the assignors. */
const KNOWN: readonly (readonly [pattern: RegExp, name: string])[] = [
  [/^software confluent-kafka-python/, 'confluent-kafka-python'],
  [/^software confluent-kafka-go/, 'confluent-kafka-go'],
  [/^software confluent-kafka-dotnet/, 'Confluent.Kafka for .NET'],
  [/^software confluent-kafka-javascript/, '@confluentinc/kafka-javascript'],
  [/^software \S*(rdkafka|confluent-kafka)/, 'librdkafka'],
  [/^software apache-kafka-java/, JAVA],
  [/^software kgo/, 'franz-go'],
  [/^(software )?sarama/, 'sarama'],
  [/segmentio\/kafka-go/, 'kafka-go'],
  [/^(software )?aiokafka/, 'aiokafka'],
  [/^(software )?kafka-python/, 'kafka-python'],
  [/^software \S*platformatic/, '@platformatic/kafka'],
  [/^(kafkajs$|assignor RoundRobinAssigner)/, 'kafkajs'],
];

export const clientOf: ListedBroker['clientOf'] = (signs, hasFramework) => {
  const software = signs.find((sign) => sign.startsWith('software '))?.split(' ');
  const version = /unknown|dev/i.test(software?.[2] ?? '') ? undefined : software?.[2];
  // The software name is more reliable than a client id, which the service may set.
  const candidates = software === undefined ? signs : [software.join(' ')];
  const library = KNOWN.find(([pattern]) => candidates.some((sign) => pattern.test(sign)))?.[1] ?? software?.[1];
  if (library === undefined) return undefined;
  const javaOwner = signs.some((sign) => sign === 'assignor stream' || sign.includes('-StreamThread-'))
    ? 'Kafka Streams'
    : !hasFramework && signs.some((sign) => sign.startsWith('kafka-consumer-'))
      ? 'SmallRye Reactive Messaging'
      : undefined;
  return { library, version, owner: library === JAVA ? javaOwner : undefined };
};

const DEFAULTS: readonly (readonly [library: RegExp, defaults: ClientDefaults])[] = [
  [/confluent|rdkafka/i, { pollRecords: 1, buffer: { value: 100_000, unit: 'messages' }, deliveryTimeoutMs: 300_000 }],
  [/Java client/, { pollRecords: 500, buffer: { value: 32 << 20, unit: 'bytes' }, deliveryTimeoutMs: 120_000 }],
  [/aiokafka/, { pollRecords: 1, pollIntervalMs: 300_000 }],
  [/kafkajs/, { pollRecords: 1, renewsInBatch: true }],
  [/franz-go/, { buffer: { value: 50_000, unit: 'messages' } }],
  [/sarama|kafka-go|platformatic/, {}],
];

/** Other clients follow Java's `max.poll.records`. */
export function defaultsOf(signs: readonly string[]): ClientDefaults {
  const library = clientOf(signs, false)?.library ?? '';
  return DEFAULTS.find(([pattern]) => pattern.test(library))?.[1] ?? { pollRecords: 500 };
}
