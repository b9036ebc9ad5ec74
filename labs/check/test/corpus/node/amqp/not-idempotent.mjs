// Bug: charges twice when an acknowledgement is lost. Each attempt has a new idempotency key.
// Fix: use the id of the order.
import { acknowledging, charge, consume, open, safe } from '../lib/amqp.mjs';

const channel = await open();
await channel.assertQueue('orders');
await consume(
  channel,
  acknowledging(channel, (order) => charge(order, safe ? order.id : crypto.randomUUID())),
);
