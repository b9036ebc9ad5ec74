// Bug: loses an accepted order that RabbitMQ does not store. It takes the result of sendToQueue() for a confirm.
// Fix: use a confirm channel, and wait for each confirm.
import { bytesOf, connect, publisher, safe, vital } from '../lib/amqp.mjs';
import { serve } from '../lib/http.mjs';

const connection = await connect();
const channel = vital(await (safe ? connection.createConfirmChannel() : connection.createChannel()));
await channel.assertQueue('orders');
const publish = publisher(channel);
serve((order) =>
  safe ? publish('', 'orders', bytesOf(order)) : channel.sendToQueue('orders', bytesOf(order), { persistent: true }),
);
