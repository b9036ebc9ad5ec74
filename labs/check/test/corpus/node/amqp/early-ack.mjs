// Bug: loses a message when it is killed. It acknowledges first, and then does the work.
// Fix: acknowledge after the work.
import { charge, consume, open, orderOf, safe } from '../lib/amqp.mjs';

const channel = await open();
await channel.assertQueue('orders');
await consume(channel, async (message) => {
  if (!safe) channel.ack(message);
  await charge(orderOf(message));
  if (safe) channel.ack(message);
});
