// Correct: publishes an invoice for each order at least once. It acknowledges the order after RabbitMQ has confirmed
// the invoice.
import { acknowledging, bytesOf, consume, open, publisher } from '../lib/amqp.mjs';

const channel = await open();
await channel.assertQueue('orders');
await channel.assertExchange('billing', 'topic');
const publish = publisher(channel);
await consume(
  channel,
  acknowledging(channel, ({ id }) => publish('billing', 'invoice.created', bytesOf({ order: id }))),
);
