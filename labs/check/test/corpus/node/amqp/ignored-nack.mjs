// Bug: loses an accepted order. It waits for the confirm, but only logs a basic.nack.
// Fix: report the failure to the caller.
import { bytesOf, open, publisher, safe } from '../lib/amqp.mjs';
import { serve } from '../lib/http.mjs';

const channel = await open();
await channel.assertQueue('orders');
const publish = publisher(channel);
serve((order) =>
  publish('', 'orders', bytesOf(order)).catch((error) => {
    console.error(error);
    if (safe) throw error;
  }),
);
