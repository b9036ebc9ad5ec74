// Bug: loses an accepted order while no queue is bound. RabbitMQ confirms the message, and drops it.
// Fix: publish with the mandatory flag, and fail if the message is returned.
import { bytesOf, open, publisher, safe } from '../lib/amqp.mjs';
import { serve } from '../lib/http.mjs';

const channel = await open();
await channel.assertExchange('shop', 'topic');
const publish = publisher(channel, { mandatory: safe });
serve((order) => publish('shop', 'order.created', bytesOf(order)));
