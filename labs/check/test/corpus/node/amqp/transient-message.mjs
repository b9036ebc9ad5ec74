// Bug: loses accepted orders when RabbitMQ restarts. The queue is durable, but the messages are not persistent.
// Fix: publish persistent messages.
import { bytesOf, open, publisher, safe } from '../lib/amqp.mjs';
import { serve } from '../lib/http.mjs';

const channel = await open();
await channel.assertQueue('orders');
const publish = publisher(channel, { persistent: safe });
serve((order) => publish('', 'orders', bytesOf(order)));
