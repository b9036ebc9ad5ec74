// Bug: stops consuming after a reconnect. A handler that was running acknowledges on the new channel, which RabbitMQ
// then closes.
// Fix: acknowledge on the channel that delivered the message, unless it has closed.
import { setTimeout as sleep } from 'node:timers/promises';
import amqp from 'amqplib';
import { charge, consume, exit, orderOf, safe } from '../lib/amqp.mjs';

let current;

async function start() {
  const connection = await amqp.connect(process.env.AMQP_URL);
  connection.on('error', console.error).on('close', () => sleep(200).then(start).catch(exit));
  const channel = await connection.createChannel();
  let isOpen = true;
  channel.on('error', console.error).on('close', () => (isOpen = false));
  current = channel;
  await channel.assertQueue('orders');
  await channel.prefetch(10);
  await consume(channel, async (message) => {
    await charge(orderOf(message));
    try {
      if (!safe) current.ack(message);
      else if (isOpen) channel.ack(message);
    } catch (error) {
      console.error(error);
    }
  });
}

await start();
