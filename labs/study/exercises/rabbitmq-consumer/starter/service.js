// Billing: charges the card for each order.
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

await channel.assertQueue('orders', { durable: true });

async function onOrder(message) {
  if (message === null) return exit('RabbitMQ cancelled the consumer');
  try {
    const order = JSON.parse(message.content);
    await post('/charges', JSON.stringify(order));
  } catch (error) {
    console.error(`The charge failed: ${error.message}`);
  }
}

await channel.consume('orders', onOrder, { noAck: true });
