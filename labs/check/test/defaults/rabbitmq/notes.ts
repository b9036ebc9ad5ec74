// What the manual page says about each RabbitMQ program, in Markdown. Compare it with the results after a new recording.
import type { Role } from '../../../../catalog/client-defaults/recorded-checks.ts';

interface Note {
  /** Why the defaults have their results. */
  readonly defaults: string;
  /** What the safe variant does differently. */
  readonly change: string;
}

export const NOTES: Readonly<Record<string, Readonly<Record<Role, Note>>>> = {
  'Spring AMQP': {
    consumer: {
      defaults: `\`@RabbitListener\` acks after the method returns, and its container reconnects. An exception
  requeues the message at once, with no limit.`,
      change:
        'Add a dead-letter queue. Under `spring.rabbitmq.listener.simple`, set `default-requeue-rejected=false` and `retry.enabled=true`.',
    },
    producer: {
      defaults: `\`new Queue(name)\` is durable, messages are persistent, and \`RabbitTemplate\` reconnects. Confirms
  and \`mandatory\` are off, so \`convertAndSend\` returns before RabbitMQ has the message.`,
      change:
        'Under `spring.rabbitmq`, set `publisher-confirm-type=correlated` and `publisher-returns=true`. Send with a `CorrelationData`. Wait for its future, and check `ack()` and `getReturned()`.',
    },
  },
  pika: {
    consumer: {
      defaults: `\`auto_ack\` is off, and the callback acks after the work. An exception, a closed connection or a
  cancel ends \`start_consuming()\`, and so the process. A poison message ends every restart too.`,
      change: "Add a dead-letter queue. Catch the handler's errors, and call `basic_nack(tag, requeue=False)`.",
    },
    producer: {
      defaults: `Queues and messages are transient, and confirms and \`mandatory\` are off. \`BlockingConnection\` does not
  reconnect, so every later \`basic_publish\` raises an exception.`,
      change:
        'Declare with `durable=True`, and call `confirm_delivery()`. Publish with `mandatory=True` and `delivery_mode=2`. Report `NackError` and `UnroutableError` to the caller, and exit on any other `AMQPError`.',
    },
  },
  amqplib: {
    consumer: {
      defaults: `\`noAck\` is off, and the callback acks after the work. An unhandled rejection ends the process. A cancel
  arrives as a \`null\` message, which the program ignores, as the library's README does. Recovery is off by default.
  This program survives a closed connection only because it then exits. One that also serves HTTP must exit explicitly.`,
      change:
        "Add a dead-letter queue. Catch the handler's errors, and call `nack(message, false, false)`. Exit on a `null` message and on the channel's `close` event.",
    },
    producer: {
      defaults: `\`assertQueue\` declares a durable queue, but messages are transient. \`createChannel()\` has no confirms,
  and the result of \`sendToQueue\` only reports back-pressure. Recovery is off by default.`,
      change:
        "Use `createConfirmChannel()`, and wait for the callback. Set `persistent: true` and `mandatory: true`, and treat a `return` event as a failure. Exit on the channel's `close` event.",
    },
  },
  'amqp091-go': {
    consumer: {
      defaults: `The tutorial passes \`autoAck=true\`, so RabbitMQ deletes a message when it sends it. It reads the
  deliveries in a goroutine. That loop ends with the channel or the consumer, and the process stays up.`,
      change:
        'Add a dead-letter queue, and pass `autoAck=false`. Call `Ack(false)` after the work, and `Nack(false, false)` after an error. Exit when the loop ends.',
    },
    producer: {
      defaults: `The tutorial has no confirms, passes \`mandatory=false\`, and does not reconnect. It declares a quorum
  queue, which persists every message. A classic queue would need \`durable=true\` and persistent messages.`,
      change:
        'Call `Confirm(false)`. Use `PublishWithDeferredConfirm` with `mandatory=true` and `DeliveryMode: amqp.Persistent`. Check `Wait()`, and then the `NotifyReturn` channel. Exit on `NotifyClose`.',
    },
  },
};
