// Bug: loses messages in an outage. It requeues a failed message, and the queue's TTL is shorter than the outage.
// Fix: give the queue a dead-letter exchange.
import { setTimeout as sleep } from 'node:timers/promises';
import { acknowledging, charge, consume, deadLetters, open, safe } from '../lib/amqp.mjs';

const channel = await open();
await channel.assertQueue('orders', { messageTtl: 2000, ...(safe && (await deadLetters(channel))) });
await consume(
  channel,
  acknowledging(channel, charge, async (message) => {
    await sleep(300);
    channel.nack(message);
  }),
);
