/** Recognizes the client, and the framework that owns its loop, from what the service sent. */
import { fixOf } from './advice.ts';

/** @deprecated Advice depends on the cause too. Use `fixOf` in `advice.ts`. */
export interface ClientFixes {
  readonly commit: string;
  readonly flush: string;
  readonly resume?: string;
  readonly acks: string;
  readonly idempotence: string;
}

export interface Client extends ClientFixes {
  /** The name by which advice is selected. */
  readonly name: string;
  /** The name, with the version if the client sent one. */
  readonly title: string;
}

function fixesOf(client?: string): ClientFixes {
  return {
    commit: fixOf('auto-commit', client),
    flush: fixOf('unawaited-produce', client),
    resume: fixOf('resumed-late', client),
    acks: fixOf('weak-acks', client),
    idempotence: fixOf('producer-retry', client),
  };
}

/** @deprecated */
export const GENERIC: ClientFixes = fixesOf();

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
  [/^(kafkajs$|nestjs-|assignor RoundRobinAssigner)/, 'kafkajs'],
];

/** The pattern is matched against the product, version, platform and name of an AMQP connection. */
const AMQP_CLIENTS: readonly (readonly [pattern: RegExp, name: string])[] = [
  [/^amqp\tPika/i, 'pika'],
  [/^amqp\tamqplib\t/, 'amqplib'],
  [/^amqp\t(aiormq|aio-pika)/, 'aio-pika'],
  [/^amqp\tpy-amqp/, 'py-amqp'],
  [/streadway\/amqp/, 'streadway/amqp'],
  [/^amqp\t(AMQP 0.9.1 Client|\S*amqp091-go)/, 'amqp091-go'],
  [/^amqp\tRabbitMQ\t.*\tJava\t/, 'the RabbitMQ Java client'],
  [/^amqp\tRabbitMQ\t.*\t\.NET/, 'the RabbitMQ .NET client'],
];

function amqpClientOf(sign: string, framework: Parameters<typeof clientOf>[1]): Client | null {
  const [, product, version, , connection = ''] = sign.split('\t');
  const library = AMQP_CLIENTS.find(([pattern]) => pattern.test(sign))?.[1] ?? product;
  if (!library) return null;
  const isSpring =
    library.includes('Java') && (framework === 'spring' || /^(rabbitConnectionFactory|SpringAMQP)#/.test(connection));
  // NestJS owns the channel, so advice for amqplib would not apply.
  const owner = isSpring
    ? 'Spring AMQP'
    : library === 'amqplib' && framework === 'nest'
      ? 'NestJS RabbitMQ transport'
      : undefined;
  const title = `${owner === undefined ? '' : `${owner} on `}${library}${/^\d/.test(version!) ? ` ${version}` : ''}`;
  return { ...GENERIC, name: owner ?? library, title };
}

/** @param framework What the service's log shows. `true` stands for Spring. */
export function clientOf(signs: ReadonlySet<string>, framework?: boolean | 'spring' | 'nest'): Client | null {
  const all = [...signs];
  const amqp = all.find((sign) => sign.startsWith('amqp\t'));
  if (amqp !== undefined) return amqpClientOf(amqp, framework);
  const software = all.find((sign) => sign.startsWith('software '))?.split(' ');
  const version = software?.[2] === undefined || /unknown|dev/i.test(software[2]) ? '' : ` ${software[2]}`;
  // The software name is more reliable than a client id, which the service may set.
  const candidates = software === undefined ? all : [software.join(' ')];
  const library = KNOWN.find(([pattern]) => candidates.some((sign) => pattern.test(sign)))?.[1] ?? software?.[1];
  if (library === undefined) return null;
  const isNest = library === 'kafkajs' && (framework === 'nest' || all.some((sign) => sign.startsWith('nestjs-')));
  const javaOwner =
    signs.has('assignor stream') || all.some((sign) => sign.includes('-StreamThread-'))
      ? 'Kafka Streams'
      : framework === true || framework === 'spring'
        ? 'Spring Kafka'
        : all.some((sign) => sign.startsWith('kafka-consumer-'))
          ? 'SmallRye Reactive Messaging'
          : undefined;
  const owner = isNest ? 'NestJS' : library === JAVA ? javaOwner : undefined;
  const name = owner ?? library;
  return { ...fixesOf(name), name, title: `${owner === undefined ? '' : `${owner} on `}${library}${version}` };
}
