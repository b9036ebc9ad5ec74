// Billing: charges the card for each order.
import { setTimeout as sleep } from 'node:timers/promises';
import amqp from 'amqplib';
import { post } from './support.js';

/** The supervisor starts a new process, which connects again. */
function exit(reason) {
  console.error(`Exiting: ${reason}`);
  process.exit(1);
}

const connection = await amqp.connect(process.env.AMQP_URL);
const channel = await connection.createChannel();
connection.on('error', exit).on('close', exit);
channel.on('error', exit);

await channel.assertQueue('orders-dlq', { durable: true });
await channel.assertQueue('orders', { durable: true, deadLetterExchange: '', deadLetterRoutingKey: 'orders-dlq' });
await channel.prefetch(10);

async function onOrder(message) {
  if (message === null) return exit('RabbitMQ cancelled the consumer');
  let order;
  try {
    order = JSON.parse(message.content);
  } catch {
    // It would fail every time. Without requeue, RabbitMQ dead-letters it.
    return channel.reject(message, false);
  }
  try {
    await post('/charges', JSON.stringify(order), { 'Idempotency-Key': `charge-${order.id}` });
  } catch (error) {
    console.error(`The charge failed: ${error.message}`);
    // RabbitMQ redelivers at once, so the pause is the backoff.
    await sleep(1000);
    return channel.reject(message, true);
  }
  channel.ack(message);
}

await channel.consume('orders', onOrder, { noAck: false });
