// Bug: loses an accepted order while no queue is bound. It sets the mandatory flag, but only looks at the confirm.
// Fix: fail if the message is returned.
import { bytesOf, confirmed, open, publisher, safe } from '../lib/amqp.mjs';
import { serve } from '../lib/http.mjs';

const channel = await open();
await channel.assertExchange('shop', 'topic');
const publish = safe ? publisher(channel) : (...message) => confirmed(channel, ...message);
serve((order) => publish('shop', 'order.created', bytesOf(order), { persistent: true, mandatory: true }));
