// Bug: loses a message whose call fails. It rejects the message, and the queue has no dead-letter exchange.
// Fix: declare one.
import { acknowledging, charge, consume, deadLetters, open, safe } from '../lib/amqp.mjs';

const channel = await open();
await channel.assertQueue('orders', safe ? await deadLetters(channel) : {});
await consume(
  channel,
  acknowledging(channel, charge, (message) => channel.reject(message, false)),
);
