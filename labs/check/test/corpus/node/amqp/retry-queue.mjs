// Correct: charges each order once. A failed message is rejected to a queue whose TTL sends it back. After five
// attempts it is copied to a dead-letter queue, and acknowledged when RabbitMQ has confirmed the copy.
import { acknowledging, charge, consume, open, publisher } from '../lib/amqp.mjs';

const ATTEMPTS = 5;

const channel = await open();
const publish = publisher(channel);
await channel.assertQueue('orders', { deadLetterExchange: '', deadLetterRoutingKey: 'orders.wait' });
await channel.assertQueue('orders.wait', { messageTtl: 1000, deadLetterExchange: '', deadLetterRoutingKey: 'orders' });
await channel.assertQueue('orders.dead');

await consume(
  channel,
  acknowledging(channel, charge, async (message) => {
    const rejections = message.properties.headers?.['x-death']?.find(({ reason }) => reason === 'rejected')?.count ?? 0;
    if (rejections + 1 < ATTEMPTS) return channel.reject(message, false);
    await publish('', 'orders.dead', message.content);
    channel.ack(message);
  }),
);
