// Bug: loses a message after a crash. To avoid duplicates, it skips whatever is marked as redelivered.
// Fix: process it again, and rely on the idempotency key.
import { charge, consume, open, orderOf, safe } from '../lib/amqp.mjs';

const channel = await open();
await channel.assertQueue('orders');
await consume(channel, async (message) => {
  if (safe || !message.fields.redelivered) await charge(orderOf(message));
  channel.ack(message);
});
