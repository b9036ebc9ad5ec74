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

// What matches no binding reaches the same queue through the alternate exchange.
await channel.assertExchange('shop.unrouted', 'fanout', { durable: true });
await channel.assertExchange('shop', 'direct', { durable: true, alternateExchange: 'shop.unrouted' });
await channel.assertQueue('orders', { durable: true });
await channel.bindQueue('orders', 'shop', 'order.created');
await channel.bindQueue('orders', 'shop.unrouted', '');

const publish = (content, messageId) =>
  new Promise((resolve, reject) => {
    channel.publish('shop', 'order.created', content, { messageId, persistent: true }, (error) =>
      error ? reject(error) : resolve(),
    );
  });

serve((body) => publish(Buffer.from(body), JSON.parse(body).id));
