// Bug: loses the messages that arrive while it is down, because it purges its queue at every start.
// Fix: only declare the queue.
import { acknowledging, charge, consume, open, safe } from '../lib/amqp.mjs';

const channel = await open();
await channel.assertQueue('orders');
if (!safe) await channel.purgeQueue('orders');
await consume(channel, acknowledging(channel, charge));
