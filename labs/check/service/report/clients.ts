/** Recognizes the Kafka client from what it sent, and holds the fixes that differ between clients. */

export interface ClientFixes {
  /** Commit only what has been processed. */
  readonly commit: string;
  /** Wait for the broker's acknowledgement. */
  readonly flush: string;
  /** For a client whose default ignores committed offsets. */
  readonly resume?: string;
  readonly acks: string;
  readonly idempotence: string;
}

export interface Client extends ClientFixes {
  /** The name, with the version if the client sent one. */
  readonly title: string;
}

export const GENERIC: ClientFixes = {
  commit: 'Turn automatic commits off, and commit an offset only after the work for its message has finished.',
  flush: 'Wait for the result of each send and check it.',
  acks: 'Set acks=all on the producer.',
  idempotence: 'Set enable.idempotence=true on the producer.',
};

const NO_IDEMPOTENCE = 'This client has no idempotent producer. Deduplicate by id in the consumers of that topic.';

const librdkafka = (store: string, flush: string): Partial<ClientFixes> => ({
  commit: `Set enable.auto.offset.store=false, and call ${store} after the work for a message has finished.`,
  flush: `Call ${flush} and check each delivery report.`,
});

/** The pattern is matched against the software name in ApiVersions, the client ids and the assignors. */
const KNOWN: readonly (readonly [pattern: RegExp, name: string, fixes: Partial<ClientFixes>])[] = [
  [/^software confluent-kafka-python/, 'confluent-kafka-python', librdkafka('store_offsets(message)', 'flush()')],
  [/^software confluent-kafka-go/, 'confluent-kafka-go', librdkafka('StoreMessage(message)', 'Flush()')],
  [/^software confluent-kafka-dotnet/, 'Confluent.Kafka for .NET', librdkafka('StoreOffset(result)', 'Flush()')],
  [/^software \S*(rdkafka|confluent-kafka)/, 'librdkafka', librdkafka('rd_kafka_offsets_store()', 'rd_kafka_flush()')],
  [
    /^software apache-kafka-java/,
    'the Java client',
    {
      commit:
        'Set enable.auto.commit=false, and pass commitSync() only the offsets of finished records. ' +
        'Wait for worker threads before you commit, also in onPartitionsRevoked().',
      flush: 'Call get() on the future that send() returns.',
    },
  ],
  [
    /^software kgo/,
    'franz-go',
    {
      commit: 'Use kgo.AutoCommitMarks(), and call MarkCommitRecords() after the work has finished.',
      flush: 'Use ProduceSync() and check its error.',
      acks: 'Use kgo.RequiredAcks(kgo.AllISRAcks()).',
      idempotence: 'Remove kgo.DisableIdempotentWrite().',
    },
  ],
  [
    /^(software )?sarama/,
    'sarama',
    {
      commit: 'Call MarkMessage() only after the work for that message and all earlier ones has finished.',
      flush: 'Use a SyncProducer, or read Successes() and Errors().',
      acks: 'Set Producer.RequiredAcks = sarama.WaitForAll.',
      idempotence: 'Set Producer.Idempotent = true, Producer.RequiredAcks = WaitForAll and Net.MaxOpenRequests = 1.',
    },
  ],
  [
    /segmentio\/kafka-go/,
    'kafka-go',
    {
      commit: 'Use FetchMessage() in place of ReadMessage(), and call CommitMessages() after the work has finished.',
      flush: 'Set Async to false on the Writer, and check the error of WriteMessages().',
      acks: 'Set RequiredAcks: kafka.RequireAll on the Writer.',
      idempotence: NO_IDEMPOTENCE,
    },
  ],
  [
    /^(software )?aiokafka/,
    'aiokafka',
    {
      commit: 'Set enable_auto_commit=False, and await commit() with the offsets of finished messages.',
      flush: 'Use send_and_wait().',
      acks: 'Set acks="all".',
      idempotence: 'Set enable_idempotence=True.',
    },
  ],
  [
    /^(software )?kafka-python/,
    'kafka-python',
    {
      commit: 'Set enable_auto_commit=False, and call commit() with the offsets of finished messages.',
      flush: 'Call get() on the future that send() returns.',
      acks: 'Set acks="all".',
      idempotence: 'Set enable_idempotence=True.',
    },
  ],
  [
    /^software \S*platformatic/,
    '@platformatic/kafka',
    {
      commit: 'Pass autocommit: false to consume(), and await message.commit() after the work has finished.',
      flush: 'Await send().',
      resume: "Pass mode: 'committed' to consume().",
      acks: 'Pass acks: ProduceAcks.ALL.',
      idempotence: 'Create the producer with idempotent: true.',
    },
  ],
  [
    /^(kafkajs$|assignor RoundRobinAssigner)/,
    'kafkajs',
    {
      commit: 'Await all work inside eachMessage. In eachBatch, call resolveOffset() only for finished messages.',
      flush: 'Await send().',
      acks: 'Pass acks: -1 to send().',
      idempotence: 'Create the producer with idempotent: true.',
    },
  ],
];

const SPRING: Partial<ClientFixes> = {
  commit:
    'Finish the work before the @KafkaListener method returns. If another thread does it, set ack-mode=manual and ' +
    'async-acks=true, and call acknowledge() after the work.',
  flush: 'Call get() on the future that KafkaTemplate.send() returns.',
};

export function clientOf(signs: ReadonlySet<string>, isSpring: boolean): Client | null {
  const software = [...signs].find((sign) => sign.startsWith('software '))?.split(' ');
  const version = software?.[2] === undefined || /unknown|dev/i.test(software[2]) ? '' : ` ${software[2]}`;
  // The software name is more reliable than a client id, which the service may set.
  const candidates = software === undefined ? [...signs] : [software.join(' ')];
  const [, name, fixes] = KNOWN.find(([pattern]) => candidates.some((sign) => pattern.test(sign))) ?? [];
  if (name === undefined) return software === undefined ? null : { ...GENERIC, title: `${software[1]}${version}` };
  if (isSpring && name === 'the Java client')
    return { ...GENERIC, ...SPRING, title: `Spring Kafka on ${name}${version}` };
  return { ...GENERIC, ...fixes, title: `${name}${version}` };
}
