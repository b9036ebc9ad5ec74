// Bug: loses the messages that it holds when it is killed. It consumes with noAck, as the first tutorial does.
// Fix: acknowledge after the work.
import { acknowledging, charge, consume, open, orderOf, safe } from '../lib/amqp.mjs';

const channel = await open();
await channel.assertQueue('orders');
await consume(channel, safe ? acknowledging(channel, charge) : async (message) => charge(orderOf(message)), {
  noAck: !safe,
});
