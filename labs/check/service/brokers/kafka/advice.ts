/** The fixes that name the API of a Kafka client. Any other client gets the fix of the rule. */
import type { Cause } from '../../judge/causes.ts';
import type { Advice } from '../listed.ts';

const EARLY: readonly Cause[] = ['auto-commit', 'early-commit', 'commit-first', 'shutdown-commit'];

export const ADVICE: readonly Advice[] = [
  [
    'python-store-offsets',
    'confluent-kafka-python',
    ['auto-commit'],
    'Set enable.auto.offset.store=false, and call store_offsets(message) after the work for a message has finished.',
  ],
  [
    'python-on-revoke',
    'confluent-kafka-python',
    ['kept-buffer'],
    'Pass on_revoke to subscribe(). In it, finish the buffered messages and commit them with asynchronous=False.',
  ],
  ['python-idempotence', 'confluent-kafka-python', ['producer-retry'], 'Set enable.idempotence=true on the producer.'],
  [
    'aiokafka-commit',
    'aiokafka',
    ['auto-commit'],
    'Set enable_auto_commit=False, and await commit() after the work has finished.',
  ],
  [
    'aiokafka-idempotence',
    'aiokafka',
    ['weak-acks', 'producer-retry'],
    'Set enable_idempotence=True, which also selects acks="all".',
  ],
  [
    'aiokafka-deserializer',
    'aiokafka',
    ['poison'],
    'Decode records in your loop, not in value_deserializer. Catch the error for that one record, send it to a dead-letter topic, and commit.',
  ],
  [
    'sarama-consume-loop',
    'sarama',
    ['stopped-after-rebalance'],
    'Call ConsumerGroup.Consume() in a loop. It returns at each rebalance.',
  ],
  [
    'sarama-close',
    'sarama',
    ['unflushed-shutdown'],
    "On SIGTERM, stop accepting messages, then call the producer's Close() and wait for it.",
  ],
  [
    'sarama-idempotence',
    'sarama',
    ['weak-acks', 'producer-retry'],
    'Set Producer.Idempotent = true, Producer.RequiredAcks = sarama.WaitForAll and Net.MaxOpenRequests = 1.',
  ],
  [
    'kafka-go-fetch',
    'kafka-go',
    ['commit-first'],
    'Use FetchMessage() in place of ReadMessage(), and call CommitMessages() after the work has finished.',
  ],
  [
    'kafkajs-auto-resolve',
    'kafkajs',
    ['skipped-on-shutdown'],
    'If eachBatch can return early, set eachBatchAutoResolve: false, and call resolveOffset() after each finished message.',
  ],
  [
    'kafkajs-heartbeat',
    'kafkajs',
    ['poll-interval'],
    'kafkajs sends no heartbeat while a handler runs. In eachBatch, await heartbeat() after each message.',
  ],
  [
    'kafkajs-crash',
    'kafkajs',
    ['stopped'],
    'If the consumer has crashed, listen for consumer.events.CRASH, and exit if payload.restart is false. kafkajs does not restart after every error. If the handler hangs, give its calls a timeout.',
  ],
  [
    'platformatic-resume',
    '@platformatic/kafka',
    ['resumed-late', ...EARLY],
    "Pass mode: 'committed' and autocommit: false to consume(), and await message.commit() after the work has finished.",
  ],
  [
    'platformatic-idempotence',
    '@platformatic/kafka',
    ['producer-retry', 'own-retry'],
    'Create the producer with idempotent: true, and start each send() only after the previous one has finished. In version 2.12.1, overlapping sends can still write a duplicate. If your code repeats a failed send, deduplicate by id in the consumers of that topic.',
  ],
  [
    'java-transaction',
    'the Java client',
    ['no-transaction'],
    'Write the output in a transaction, and add the offsets with sendOffsetsToTransaction(offsets, consumer.groupMetadata()).',
  ],
  [
    'streams-exactly-once',
    'Kafka Streams',
    ['no-transaction', 'transaction-offsets', 'redelivered', 'two-instances', 'kept-buffer'],
    'Set processing.guarantee=exactly_once_v2.',
    'transactions',
  ],
];
