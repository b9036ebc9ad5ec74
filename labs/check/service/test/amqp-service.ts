// A consumer on RabbitMQ that posts each order to URL. Its arguments select further behaviors.
import { type ConsumeMessage, connect } from 'amqplib';

const has = (behavior: string): boolean => process.argv.includes(behavior);
console.log(process.env.AMQP_URL);
const url = has('tls') ? process.env.AMQP_URL!.replace('amqp', 'amqps') : process.env.AMQP_URL!;
const connection = await connect(url);
const channel = await connection.createChannel();
channel.on('close', () => process.exit(1));
if (has('undeclared')) await channel.checkQueue('orders');
else {
  await channel.assertExchange('shop', 'fanout');
  await channel.assertQueue('orders.dlq');
  const table = has('stream')
    ? { 'x-queue-type': 'stream' }
    : { 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': 'orders.dlq' };
  await channel.assertQueue('orders', { arguments: table });
  await channel.bindQueue('orders', 'shop', '');
}
if (has('purges')) await channel.purgeQueue('orders');
await channel.prefetch(5);

async function handle(message: ConsumeMessage | null): Promise<void> {
  if (message === null) process.exit(1);
  const { content, fields, properties } = message;
  const headers = { 'Idempotency-Key': properties.messageId };
  if (!has('undeclared') && fields.exchange !== 'shop') throw new Error(`Unknown exchange ${fields.exchange}`);
  const response = await fetch(process.env.URL!, { method: 'POST', body: content.toString(), headers }).catch(
    () => null,
  );
  if (has('auto')) return;
  if (response?.ok) channel.ack(message);
  else channel.reject(message, false);
}
await channel.consume('orders', handle, { noAck: has('auto') });
