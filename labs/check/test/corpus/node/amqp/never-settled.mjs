// Bug: stops consuming after a failed call. It only logs the error, so the message fills the prefetch window.
// Fix: requeue the message.
import { setTimeout as sleep } from 'node:timers/promises';
import { acknowledging, charge, consume, open, safe } from '../lib/amqp.mjs';

const channel = await open(1);
await channel.assertQueue('orders');
await consume(
  channel,
  acknowledging(channel, charge, async (message, error) => {
    console.error(error.message);
    if (!safe) return;
    await sleep(200);
    channel.nack(message);
  }),
);
