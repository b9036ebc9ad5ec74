// Bug: loses a message whose call fails. A dead letter keeps its routing key, and the dead-letter queue is bound with
// another.
// Fix: set the dead-letter routing key.
import { acknowledging, charge, consume, open, safe } from '../lib/amqp.mjs';

const channel = await open();
await channel.assertExchange('dlx', 'direct');
await channel.assertQueue('orders.dead');
await channel.bindQueue('orders.dead', 'dlx', 'dead');
await channel.assertQueue('orders', { deadLetterExchange: 'dlx', deadLetterRoutingKey: safe ? 'dead' : undefined });
await consume(
  channel,
  acknowledging(channel, charge, (message) => channel.reject(message, false)),
);
