// Bug: loses the waiting messages when RabbitMQ restarts, because its queue is not durable.
// Fix: a durable queue.
import { acknowledging, charge, consume, open, safe } from '../lib/amqp.mjs';

const channel = await open();
await channel.assertQueue('orders', { durable: safe });
await consume(channel, acknowledging(channel, charge));
