/**
 * The fixes that name a client's API. Any other client gets the general fix of `rules.ts`.
 *
 * Invariant: the corpus has a pair for each entry: a service that fails with it, and the same service after following it.
 */
import type { Cause } from '../judge/cause.ts';
import { ruleOf } from './rules.ts';

export interface Advice {
  /** The corpus refers to it by this name. */
  readonly id: string;
  /** A name in `clients.ts`. */
  readonly client: string;
  readonly causes: readonly Cause[];
  readonly fix: string;
}

const EARLY: readonly Cause[] = ['auto-commit', 'early-commit', 'commit-first', 'shutdown-commit'];

type Row = readonly [id: string, client: string, causes: readonly Cause[], fix: string];

const ROWS: readonly Row[] = [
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
    'nest-handlers',
    'NestJS',
    ['unawaited-failure', 'early-commit'],
    'Await the call in the handler, and let its error escape as a KafkaRetriableException. If several handlers share a pattern, merge them or upgrade NestJS: old versions wait only for the first.',
  ],
  [
    'platformatic-resume',
    '@platformatic/kafka',
    ['resumed-late', ...EARLY],
    "Pass mode: 'committed' and autocommit: false to consume(), and await message.commit() after the work has finished.",
  ],
  ['platformatic-idempotence', '@platformatic/kafka', ['producer-retry'], 'Create the producer with idempotent: true.'],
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
  ],
  [
    'spring-listener',
    'Spring Kafka',
    [...EARLY, 'out-of-order-commit', 'unawaited-failure'],
    'Finish the work before the @KafkaListener method returns, and let its exception escape. An error handler must not swallow that exception. Do not hand the work to another thread.',
  ],
  [
    'spring-error-handler',
    'Spring Kafka',
    ['gave-up'],
    'The default error handler skips a record after ten attempts. Define a DefaultErrorHandler bean with new FixedBackOff(1000, FixedBackOff.UNLIMITED_ATTEMPTS).',
  ],
  [
    'amqplib-ack',
    'amqplib',
    ['automatic-ack'],
    'Remove noAck: true from consume(), and call channel.ack(message) after the work for the message has finished.',
  ],
  [
    'amqplib-confirms',
    'amqplib',
    ['no-confirms'],
    'Use createConfirmChannel(), and wait for the callback of publish() or sendToQueue(). If it gets an error, publish again or report the failure. The return value only says whether the write buffer is full.',
  ],
  ['amqplib-persistent', 'amqplib', ['transient-message'], 'Pass persistent: true to publish() or sendToQueue().'],
  [
    'amqplib-cancel',
    'amqplib',
    ['ignored-cancel'],
    'The callback of consume() gets null when RabbitMQ cancels the consumer. Declare the queue and consume again, or exit so that the service is restarted.',
  ],
  [
    'amqplib-recovery',
    'amqplib',
    ['no-recovery'],
    "Listen for 'close' on the connection and on each channel. Open a new one and set it up again, or exit so that the service is restarted.",
  ],
  [
    'amqplib-requeue',
    'amqplib',
    ['requeue-loop'],
    'nack() and reject() requeue by default. For a message that cannot succeed, call channel.nack(message, false, false), and give the queue a deadLetterExchange.',
  ],
  [
    'pika-ack',
    'pika',
    ['automatic-ack'],
    'Remove auto_ack=True, and call channel.basic_ack(method.delivery_tag) after the work for the message has finished.',
  ],
  [
    'pika-confirms',
    'pika',
    ['no-confirms'],
    'Call channel.confirm_delivery() before you publish. On a BlockingConnection, basic_publish() then waits for the confirm, and raises NackError after a basic.nack. Publish again or report the failure.',
  ],
  [
    'pika-recovery',
    'pika',
    ['no-recovery'],
    'pika does not reconnect. After an AMQPConnectionError or an AMQPChannelError, or if channel.is_closed, open a new connection and channel. Or exit so that the service is restarted.',
  ],
  [
    'amqp091-ack',
    'amqp091-go',
    ['automatic-ack'],
    'Pass false as autoAck to Consume(), and call delivery.Ack(false) after the work for the message has finished.',
  ],
  [
    'amqp091-confirms',
    'amqp091-go',
    ['no-confirms'],
    'Call channel.Confirm(false), publish with PublishWithDeferredConfirm(), and call Wait() on its result. If that returns false, publish again or report the failure.',
  ],
  [
    'amqp091-recovery',
    'amqp091-go',
    ['no-recovery'],
    'A loop over the deliveries ends when the connection or the channel closes, and NotifyClose() tells a publisher. Connect again at that point, or exit so that the service is restarted.',
  ],
  [
    'amqp091-cancel',
    'amqp091-go',
    ['ignored-cancel'],
    'A loop over the deliveries ends when RabbitMQ cancels the consumer, and NotifyClose() reports nothing. After the loop, call Consume() again, or exit so that the service is restarted.',
  ],
  [
    'spring-amqp-ack',
    'Spring AMQP',
    ['automatic-ack'],
    "Set spring.rabbitmq.listener.simple.acknowledge-mode=auto, or AcknowledgeMode.AUTO on the container, which then acknowledges after the listener returns. Spring's name for automatic acknowledgement is NONE.",
  ],
  [
    'spring-amqp-confirms',
    'Spring AMQP',
    ['no-confirms'],
    'Set spring.rabbitmq.publisher-confirm-type=correlated, pass a CorrelationData to convertAndSend(), and wait for its getFuture(). Unless the confirm is an ack, publish again or report the failure.',
  ],
  [
    'spring-amqp-requeue',
    'Spring AMQP',
    ['requeue-loop'],
    'By default, the container requeues a message when the listener throws. For a message that cannot succeed, throw AmqpRejectAndDontRequeueException, and give the queue a dead-letter exchange.',
  ],
];

export const ADVICE: readonly Advice[] = ROWS.map(([id, client, causes, fix]) => ({ id, client, causes, fix }));

/** The number of attempts that a piece of advice claims. */
const CLAIMED_ATTEMPTS: Readonly<Record<string, number>> = { 'spring-error-handler': 10 };

/** @param attempts How often the service tried the message. If that contradicts the advice, the general rule applies. */
export function fixOf(cause: Cause, client: string | undefined, attempts?: number, broker?: string): string {
  const advice = ADVICE.find((each) => each.client === client && each.causes.includes(cause));
  const claimed = advice && CLAIMED_ATTEMPTS[advice.id];
  const isContradicted = claimed !== undefined && attempts !== undefined && attempts !== claimed;
  return advice === undefined || isContradicted ? ruleOf(cause, broker)[2] : advice.fix;
}
