// Bug: loses messages in an outage. It requeues at once, and the quorum queue drops a message at its delivery limit.
// Fix: give the queue a dead-letter exchange.
import { acknowledging, charge, consume, deadLetters, open, safe } from '../lib/amqp.mjs';

const channel = await open();
await channel.assertQueue('orders', {
  arguments: { 'x-queue-type': 'quorum', 'x-delivery-limit': 3 },
  ...(safe && (await deadLetters(channel))),
});
await consume(
  channel,
  acknowledging(channel, charge, (message) => channel.reject(message, true)),
);
