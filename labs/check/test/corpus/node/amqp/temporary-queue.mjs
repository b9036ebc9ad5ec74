// Bug: loses the messages that arrive while it is down. The argument makes its queue `exclusive` or `autoDelete`.
// Fix: a durable queue that is neither.
import { acknowledging, charge, consume, open, safe } from '../lib/amqp.mjs';

const channel = await open();
await channel.assertExchange('shop', 'topic');
await channel.assertQueue('orders', { [process.argv[2]]: !safe });
await channel.bindQueue('orders', 'shop', 'order.created');
await consume(channel, acknowledging(channel, charge));
