/** The words for each cause on RabbitMQ, and its general fix. A cause that is not here has those of `../rules.ts`. */
import type { Cause, QueueCause } from '../../judge/causes.ts';
import { ATOMIC, IDEMPOTENT, LONGER, type Rule } from '../rules.ts';

const CONFIRMS =
  'Turn on publisher confirms, and wait for the confirm of each message before you acknowledge its caller or its delivery. After a basic.nack or a closed channel, publish it again or report the failure.';
const DEAD_LETTERS =
  'Declare the queue with x-dead-letter-exchange, and bind a durable queue to that exchange. If the queue already exists, use a policy, because a declaration with new arguments fails with PRECONDITION_FAILED. mqlab cannot see a policy, so then add --dead-letter-queue NAME.';
const SETTLE =
  'After a transient error, requeue the message with basic.nack, or exit without acknowledging it. Reject one that cannot succeed to a dead-letter queue.';
const RETURNS =
  'Publish with mandatory=true, and treat a basic.return as a failure. It arrives before the confirm of its message.';
const BAD_MESSAGE = 'Catch the error for that one message, and reject it without requeue, to a dead-letter exchange.';

const QUEUE_RULES: Readonly<Record<QueueCause, Rule>> = {
  'automatic-ack': [
    'rabbitmq',
    'The consumer uses automatic acknowledgement, so RabbitMQ deletes a message when it sends it, before any work.',
    'Turn automatic acknowledgement off, and send basic.ack after the work for a message has finished.',
  ],
  'early-ack': [
    'rabbitmq',
    'The message was acknowledged before its work had finished.',
    'Send basic.ack only after the work for the message has finished. Leave it unacknowledged if a shutdown interrupts that work.',
  ],
  'multiple-ack': [
    'rabbitmq',
    'An acknowledgement with multiple=true also covered an earlier message whose work had not finished.',
    'Acknowledge each message by itself, with multiple=false.',
  ],
  'skipped-redelivery': [
    'consume-once',
    'The service settled a redelivered message without doing its work. Neither the redelivered flag nor an id in memory means that the work was done.',
    `Process a redelivered message like any other. ${ATOMIC}`,
  ],
  rejected: [
    'rabbitmq',
    'The service rejected the message without requeue, and the queue has no dead-letter exchange, so RabbitMQ dropped it.',
    `After a transient error, such as a closed connection, retry or requeue the message. Reject only a message that can never succeed, and keep it in a dead-letter queue. ${DEAD_LETTERS}`,
  ],
  'no-dead-letter-route': [
    'rabbitmq',
    "The queue's dead-letter exchange does not exist, or has no binding for the message's routing key, so RabbitMQ dropped it.",
    'Declare that exchange, and bind a durable queue to it. A dead letter keeps its routing key, unless the queue has x-dead-letter-routing-key. If they are declared elsewhere, name that queue with --dead-letter-queue.',
  ],
  'delivery-limit': [
    'rabbitmq',
    'The quorum queue dropped the message at its delivery limit, which is 20 by default since RabbitMQ 4.0. It has no dead-letter exchange.',
    DEAD_LETTERS,
  ],
  expired: [
    'rabbitmq',
    'RabbitMQ removed the message before it was processed, as a TTL or a length limit does. The queue has no dead-letter exchange.',
    DEAD_LETTERS,
  ],
  'temporary-queue': [
    'rabbitmq',
    'The queue is exclusive or auto-delete, so RabbitMQ deletes it with its messages when its consumer disconnects.',
    'Declare a named, durable queue that is neither exclusive nor auto-delete. If the service may miss messages, use --expect at-most-once.',
  ],
  purged: [
    'rabbitmq',
    'The service purges or deletes its queue, for example at every start.',
    'Only declare the queue. To change its arguments, use a policy or a new queue.',
  ],
  'transient-queue': [
    'rabbitmq',
    'The queue is not durable, so a restart of RabbitMQ deletes it with its messages.',
    'Declare the queue as durable. An existing queue must be deleted or get a new name first.',
  ],
  'transient-message': [
    'rabbitmq',
    'The service publishes transient messages. A classic queue discards them when RabbitMQ restarts, even if it is durable.',
    'Publish persistent messages (delivery mode 2).',
  ],
  'no-confirms': [
    'rabbitmq',
    'The service publishes without confirms, so it cannot know that RabbitMQ did not store the message.',
    CONFIRMS,
  ],
  'ignored-confirm': [
    'rabbitmq',
    'The service has publisher confirms on, but moved on without a positive confirm. It does not wait for it, or does not check it.',
    'Wait for the confirm of each message before you acknowledge its caller or its delivery. After a basic.nack or a closed channel, publish it again or report the failure.',
  ],
  'not-mandatory': [
    'rabbitmq',
    'RabbitMQ drops a message that no queue gets, and still confirms it. Without the mandatory flag, the publisher is not told.',
    `${RETURNS} Or declare an alternate exchange with a queue. If a policy sets one, or such messages need no consumer, add --faults=-unroutable.`,
  ],
  'ignored-return': [
    'rabbitmq',
    'RabbitMQ returned the message, and the service took it as delivered. A returned message is confirmed too.',
    'Treat a basic.return as a failure. It arrives before the confirm of its message.',
  ],
  'no-recovery': [
    'rabbitmq',
    'The connection or the channel closed, and the service kept running without a working one.',
    `When a connection or a channel closes, open a new one and consume again, or exit so that the service is restarted. ${LONGER}`,
  ],
  'stale-ack': [
    'rabbitmq',
    'The service sent a delivery tag that its channel did not have, so RabbitMQ closed that channel. A tag is valid once, and only on the channel that delivered it.',
    'Acknowledge each message once, on the channel that delivered it. If that channel has closed, send nothing: RabbitMQ delivers the message again.',
  ],
  'reused-tag': [
    'rabbitmq',
    'A channel closed while the service held messages, and it seems to have acknowledged one of them on the new channel. There, the same delivery tag names another message, whose work had not begun.',
    'Acknowledge each message on the channel that delivered it. If that channel has closed, send nothing: RabbitMQ delivers the message again.',
  ],
  'ignored-cancel': [
    'rabbitmq',
    'RabbitMQ cancelled the consumer, and the service stayed connected without consuming.',
    `On basic.cancel, declare the queue and consume again, or exit so that the service is restarted. ${LONGER}`,
  ],
  'never-settled': [
    'keeps-failing',
    'The service neither acknowledged nor rejected a message. RabbitMQ does not deliver it again while the channel is open, and it holds a slot of the prefetch window.',
    `Settle every delivery on every path: basic.ack after its work or for a duplicate, and basic.nack after a failure. ${LONGER}`,
  ],
  'overtaken-redelivery': [
    'order',
    'A later message returned to the queue before an earlier one, and so was delivered again first.',
    'Set the prefetch count to 1. Or, when you stop, requeue nothing: close the channel, which returns all unacknowledged messages in order.',
  ],
  'requeue-loop': [
    'keeps-failing',
    'The service requeues a message that fails every time, so RabbitMQ delivers it again at once, without end.',
    BAD_MESSAGE,
  ],
};

/** The causes that both brokers have, but in other words. */
const SHARED_RULES = {
  'key-reused': [
    'consume-once',
    'Two different messages have the same idempotency key, so the second was ignored.',
    "Derive the key from the message's id. A delivery tag starts at 1 on each channel.",
  ],
  'dead-lettered': [
    'keeps-failing',
    'The message was dead-lettered, although it is valid and no call for it had failed.',
    'Dead-letter a message only if it cannot succeed. After a shutdown, a redelivery or the failure of another message, process or requeue it.',
  ],
  'unread-topic': [
    'keeps-failing',
    'The message was moved to a queue that the service does not consume, and that does not return it.',
    'Give that queue a TTL and a dead-letter exchange that leads back. If it is a dead-letter queue, name it with --dead-letter-queue.',
  ],
  'poison-batch': ['keeps-failing', 'The service gave up on valid messages together with the bad one.', BAD_MESSAGE],
  'gave-up': [
    'keeps-failing',
    'The errors outlasted the retries, and the service acknowledged the message without completing it.',
    SETTLE,
  ],
  'gave-up-interrupted': [
    'keeps-failing',
    'A shutdown ended the retries, and the message was then acknowledged as if it had succeeded.',
    'When a retry loop is interrupted, leave its message unacknowledged.',
  ],
  'unawaited-failure': [
    'keeps-failing',
    'A call failed, and the service acknowledged the message without completing it. The error was caught, or nothing waited for the call.',
    `Wait for the call, and acknowledge only if it has succeeded. ${SETTLE}`,
  ],
  'failed-fallback': [
    'rabbitmq',
    'After a failure, the service tried to put the message aside, as in a retry queue. It acknowledged the message although that write had not succeeded.',
    'Wait for that write, or for the confirm of that copy, before you acknowledge the original.',
  ],
  skipped: [
    'rabbitmq',
    'The service acknowledged the message without processing it.',
    'Acknowledge only the messages that the handler has processed. Requeue the others.',
  ],
  'no-reconnect': [
    'keeps-failing',
    'The connection to a dependency closed, and the service swallowed the error and never reconnected. It also skipped later messages, until it was restarted.',
    'After a connection error, reconnect and retry the message, or exit without acknowledging it.',
  ],
  'retry-conflict': [
    'dual-write',
    'The database and RabbitMQ are written separately. The first write had succeeded, so the retry failed on its duplicate key and never published.',
    'Accept the existing row as a success, and still publish. Or keep the event in an outbox, written atomically with the data.',
  ],
  'stored-unsent': [
    'dual-write',
    'RabbitMQ did not get the message, and the service did not publish it again from its database. A relay let go of the row too early, or there is no relay.',
    'Mark an outbox row as sent, or delete it, only after RabbitMQ has confirmed its message. If there is no outbox, write one atomically with the data.',
  ],
  'dual-write': [
    'dual-write',
    'The database and RabbitMQ are written separately, and only one of the writes happened.',
    'Keep the event in an outbox, written atomically with the data. Remove it only after RabbitMQ has confirmed it. An outbox can publish an event twice.',
  ],
  'unawaited-relay': [
    'dual-write',
    'The relay let go of the event before RabbitMQ had confirmed it.',
    'Wait for the confirm and check it. Only then mark the event as sent, or delete it.',
  ],
  'unflushed-shutdown': [
    'rabbitmq',
    'The service exited while messages that it had accepted were still unconfirmed.',
    'On shutdown, stop accepting messages, and then wait for the outstanding confirms.',
  ],
  'early-acknowledgement': [
    'rabbitmq',
    'The service had acknowledged its caller, but kept nothing from which to publish the message again when RabbitMQ did not get it.',
    CONFIRMS,
  ],
  republished: [
    'stored-twice',
    'The message was published again, because its first confirm had not arrived or had not been recorded.',
    'A publisher to RabbitMQ delivers at least once. Deduplicate by id in the consumers, and check with --expect at-least-once.',
  ],
  'no-transaction': [
    'consume-once',
    'Publishing and acknowledging are two steps, so a redelivered message publishes its output again.',
    'RabbitMQ cannot make them atomic. Deduplicate by id in the consumers of the output, and use --expect NAME=at-least-once.',
  ],
  'repeated-after-commit': [
    'consume-once',
    'The service finished and acknowledged the message, and then did its work again without a new delivery.',
    'Remove a message from every buffer and retry list when its work is done.',
  ],
  'needless-redelivery': [
    'consume-once',
    'The message returned to its queue, although its work had succeeded and nothing had failed.',
    'Acknowledge a message when its work is done, on the channel that delivered it. Keep heartbeats running during long work.',
  ],
  'uncommitted-on-shutdown': [
    'consume-once',
    'The service finished the message, and shut down without acknowledging it. The next instance processed it again.',
    'On SIGTERM, cancel the consumer, wait for the running handlers and their acknowledgements, and then close the channel.',
  ],
  'two-instances': [
    'consume-once',
    'Two instances processed the message at the same time, and nothing rejected the second write.',
    ATOMIC,
  ],
  redelivered: [
    'consume-once',
    'The message was delivered again because RabbitMQ had no acknowledgement for it, and the handler is not idempotent.',
    IDEMPOTENT,
  ],
  'overtaken-produce': [
    'order',
    'A message was published again after a later one had been stored.',
    'Wait for the confirm of a message before you publish the next one that must follow it.',
  ],
  'late-retry': [
    'order',
    'A failed message was requeued or retried while later ones were processed.',
    'Retry in place. If you requeue, set the prefetch count to 1.',
  ],
  'concurrent-instances': [
    'order',
    'Two instances competed for the messages of one queue, and processed them at the same time.',
    'Declare the queue with x-single-active-consumer. To scale out, route each key to one of several such queues.',
  ],
  'concurrent-handler': [
    'order',
    'Messages of one queue are processed concurrently.',
    'Set the prefetch count to 1, or finish each message before you start the next.',
  ],
  poison: ['keeps-failing', 'The service fails on one message every time it is delivered.', BAD_MESSAGE],
  'crash-loop': [
    'keeps-failing',
    'The service fails on a message every time it is delivered, and never gets past it.',
    'Treat a message that was already processed as a success. Reject one that keeps failing to a dead-letter queue.',
  ],
  'orphaned-lock': [
    'keeps-failing',
    'The service keeps trying the message, and its calls succeed, but it never does the work. It may be waiting for a lock or a claim that the interrupted attempt left behind.',
    'Give the lock an expiry. If it has one, set --stuck-timeout above it, or shorten it for the check.',
  ],
  'stopped-producer': [
    'rabbitmq',
    'After the fault, the service was running, but published no more messages.',
    `Replace a channel or a connection that an error has left unusable, or exit so that the service is restarted. ${LONGER}`,
  ],
  sequential: [
    'piled-up',
    'The service does not process enough messages at the same time.',
    'Raise the prefetch count, process the deliveries concurrently, and acknowledge each by itself.',
  ],
} satisfies Partial<Record<Cause, Rule>>;

export const RULES = { ...QUEUE_RULES, ...SHARED_RULES };
