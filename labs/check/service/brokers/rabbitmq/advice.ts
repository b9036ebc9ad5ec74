/** The fixes that name the API of a RabbitMQ client. Any other client gets the fix of the rule. */
import type { Advice } from '../listed.ts';

export const ADVICE: readonly Advice[] = [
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
];
