// Bug: never gets past a message that is not JSON, because nack() requeues by default.
// Fix: reject that message without requeue, to a dead-letter exchange.
import { setTimeout as sleep } from 'node:timers/promises';
import { acknowledging, charge, consume, deadLetters, open, safe } from '../lib/amqp.mjs';

const channel = await open();
await channel.assertQueue('orders', await deadLetters(channel));
await consume(
  channel,
  acknowledging(channel, charge, async (message, error) => {
    if (safe && error instanceof SyntaxError) return channel.nack(message, false, false);
    await sleep(100);
    channel.nack(message);
  }),
);
