// Correct: charges each order once. It requeues a failed message, and the quorum queue dead-letters it at the delivery
// limit.
import { setTimeout as sleep } from 'node:timers/promises';
import { acknowledging, charge, consume, deadLetters, open } from '../lib/amqp.mjs';

const channel = await open();
await channel.assertQueue('orders', {
  arguments: { 'x-queue-type': 'quorum', 'x-delivery-limit': 10 },
  ...(await deadLetters(channel)),
});
await consume(
  channel,
  acknowledging(channel, charge, async (message) => {
    await sleep(300);
    channel.reject(message, true);
  }),
);
