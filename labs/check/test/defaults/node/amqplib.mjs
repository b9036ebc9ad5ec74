import { randomUUID } from 'node:crypto';
import amqp from 'amqplib';
import { handle, isConsumer, safe, serve } from './app.mjs';

const connection = await amqp.connect(process.env.AMQP_URL);
const channel = await (safe && !isConsumer ? connection.createConfirmChannel() : connection.createChannel());

async function onOrder(message) {
  JSON.parse(message.content);
  await handle(message.content);
  channel.ack(message);
}

function publishSafely() {
  const returned = new Set();
  channel.on('return', ({ properties }) => returned.add(properties.messageId));
  return (value) =>
    new Promise((resolve, reject) => {
      const messageId = randomUUID();
      channel.sendToQueue('orders', Buffer.from(value), { messageId, persistent: true, mandatory: true }, (error) =>
        returned.delete(messageId) || error ? reject(error ?? new Error('Returned')) : resolve(),
      );
    });
}

if (safe) {
  // The channel also closes with its connection.
  channel.on('close', () => process.exit(1));
  await channel.assertQueue('orders.dlq');
  await channel.assertQueue('orders', { deadLetterExchange: '', deadLetterRoutingKey: 'orders.dlq' });
} else {
  await channel.assertQueue('orders');
}

if (!isConsumer) {
  serve(safe ? publishSafely() : (value) => channel.sendToQueue('orders', Buffer.from(value)));
} else if (safe) {
  await channel.consume('orders', (message) =>
    message === null ? process.exit(1) : onOrder(message).catch(() => channel.nack(message, false, false)),
  );
} else {
  await channel.consume('orders', (message) => message !== null && onOrder(message));
}
