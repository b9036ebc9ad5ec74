// The clients of the table. Each program follows its client's documentation, and SAFE=1 applies the change.

import { readFileSync } from 'node:fs';
import type { Role } from '../../../catalog/client-defaults/recorded-checks.ts';
import type { Language } from '../harness/programs.ts';

interface Usage {
  /** The calls that the program uses, in Markdown. */
  readonly code: string;
  /** The change that SAFE=1 applies, in Markdown. */
  readonly change?: string;
  /** Set if the client cannot safely prevent a duplicate write, so the change is checked only for loss. */
  readonly lacksIdempotence?: true;
}

export interface Client extends Readonly<Record<Role, Usage>> {
  readonly name: string;
  readonly language: Language;
  readonly program: string;
  /** The pinned version. */
  readonly version: string;
}

/** @param file Relative to this directory. */
export function pinned(file: string, before: string): string {
  const text = readFileSync(new URL(file, import.meta.url), 'utf8');
  const version = text.includes(before) ? /\d+(\.\d+)+/.exec(text.slice(text.indexOf(before)))?.[0] : undefined;
  if (version === undefined) throw new Error(`${file} has no version of ${before}`);
  return version;
}

export const installed = (name: string): string => pinned('../../../package.json', `"${name}"`);

export const CLIENTS: readonly Client[] = [
  {
    name: 'Java',
    language: 'java',
    program: 'JavaClient',
    version: pinned('java/pom.xml', 'kafka-clients'),
    consumer: { code: '`poll()` loop' },
    producer: { code: '`send().get()`' },
  },
  {
    name: 'Spring Kafka',
    language: 'spring',
    program: 'spring.SpringClient',
    version: `Spring Boot ${pinned('spring/pom.xml', 'spring-boot-starter-kafka')}`,
    consumer: {
      code: '`@KafkaListener`',
      change: 'Define a `DefaultErrorHandler` with `FixedBackOff.UNLIMITED_ATTEMPTS`',
    },
    producer: { code: '`KafkaTemplate.send().get()`' },
  },
  {
    name: 'confluent-kafka-python',
    language: 'python',
    program: 'with_confluent_kafka.py',
    version: pinned('python/requirements.txt', 'confluent-kafka'),
    consumer: {
      code: '`poll()` loop',
      change: 'Set `enable.auto.offset.store=false`, and call `store_offsets()` after the work',
    },
    producer: { code: '`produce()`, `flush()`', change: 'Set `enable.idempotence=true`' },
  },
  {
    name: 'kafka-python',
    language: 'python',
    program: 'with_kafka_python.py',
    version: pinned('python/requirements.txt', 'kafka-python'),
    consumer: { code: '`for message in consumer`' },
    producer: { code: '`send().get()`' },
  },
  {
    name: 'aiokafka',
    language: 'python',
    program: 'with_aiokafka.py',
    version: pinned('python/requirements.txt', 'aiokafka'),
    consumer: {
      code: '`async for message in consumer`',
      change: 'Set `enable_auto_commit=False`, and call `commit()` after the work',
    },
    producer: { code: '`send_and_wait()`', change: 'Set `enable_idempotence=True`' },
  },
  {
    name: 'franz-go',
    language: 'go',
    program: 'franz-go',
    version: pinned('go/go.mod', 'twmb/franz-go '),
    consumer: { code: '`PollFetches` loop' },
    producer: { code: '`ProduceSync`' },
  },
  {
    name: 'sarama',
    language: 'go',
    program: 'sarama',
    version: pinned('go/go.mod', 'IBM/sarama '),
    consumer: { code: '`ConsumeClaim`, `MarkMessage`' },
    producer: {
      code: '`SyncProducer`',
      change: 'Set `Producer.Idempotent = true`, `Producer.RequiredAcks = WaitForAll` and `Net.MaxOpenRequests = 1`',
    },
  },
  {
    name: 'kafka-go',
    language: 'go',
    program: 'kafka-go',
    version: pinned('go/go.mod', 'segmentio/kafka-go '),
    consumer: { code: '`ReadMessage` loop', change: 'Use `FetchMessage`, and call `CommitMessages` after the work' },
    producer: { code: '`Writer.WriteMessages`', change: 'Set `RequiredAcks: RequireAll`', lacksIdempotence: true },
  },
  {
    name: 'kafkajs',
    language: 'node',
    program: 'kafkajs.mjs',
    version: installed('kafkajs'),
    consumer: { code: '`eachMessage`' },
    producer: {
      code: '`await send()`',
      change: 'Leave `idempotent` off, and deduplicate by id in the consumers',
      lacksIdempotence: true,
    },
  },
  {
    name: '@platformatic/kafka',
    language: 'node',
    program: 'platformatic.mjs',
    version: installed('@platformatic/kafka'),
    consumer: {
      code: '`for await` over `consume()`',
      change: "Set `mode: 'committed'` and `autocommit: false`, and call `message.commit()` after the work",
    },
    producer: {
      code: '`await send()`',
      change: 'Set `idempotent: true`, and start each `send()` only after the previous one has finished',
    },
  },
];
