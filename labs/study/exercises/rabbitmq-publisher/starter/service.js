// Checkout: publishes each new order for the warehouse.
import amqp from 'amqplib';
import { serve } from './support.js';

/** The supervisor starts a new process, which connects again. */
function exit(reason) {
  console.error(`Exiting: ${reason}`);
  process.exit(1);
}

const connection = await amqp.connect(process.env.AMQP_URL);
const channel = await connection.createChannel();
connection.on('error', exit).on('close', exit);
channel.on('error', exit);

await channel.assertExchange('shop', 'direct', { durable: true });
await channel.assertQueue('orders', { durable: true });
await channel.bindQueue('orders', 'shop', 'order.created');

serve(async (body) => {
  const order = JSON.parse(body);
  channel.publish('shop', 'order.created', Buffer.from(body), { messageId: order.id });
});
