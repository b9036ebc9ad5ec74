// Checkout: publishes each new order for the warehouse.
import amqp from 'amqplib';
import { serve } from './support.js';

/** The supervisor starts a new process, which connects again. */
function exit(reason) {
  console.error(`Exiting: ${reason}`);
  process.exit(1);
}

const connection = await amqp.connect(process.env.AMQP_URL);
const channel = await connection.createConfirmChannel();
connection.on('error', exit).on('close', exit);
channel.on('error', exit);

await channel.assertExchange('shop', 'direct', { durable: true });
await channel.assertQueue('orders', { durable: true });
await channel.bindQueue('orders', 'shop', 'order.created');

// RabbitMQ returns an unroutable message first, and then confirms it.
const returned = new Set();
channel.on('return', ({ properties }) => returned.add(properties.messageId));

serve(async (body) => {
  const order = JSON.parse(body);
  const options = { messageId: order.id, persistent: true, mandatory: true };
  const error = await new Promise((resolve) => {
    channel.publish('shop', 'order.created', Buffer.from(body), options, resolve);
  });
  if (returned.delete(order.id)) throw new Error(`No queue is bound for ${order.id}`);
  if (error) throw error;
});
