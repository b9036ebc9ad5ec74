// Bug: loses a message. Its handlers run concurrently, and each acknowledges all earlier deliveries too.
// Fix: acknowledge each message by itself.
import { charge, consume, open, orderOf, safe } from '../lib/amqp.mjs';

const channel = await open();
await channel.assertQueue('orders');
await consume(channel, async (message) => {
  await charge(orderOf(message));
  channel.ack(message, !safe);
});
