import { ServerRMQ, Transport } from '@nestjs/microservices';
import { follows, listen, record } from './nestjs.mjs';

async function recordAndAcknowledge(order, context) {
  const [channel, message] = [context.getChannelRef(), context.getMessage()];
  try {
    await record(order);
  } catch {
    return channel.nack(message);
  }
  channel.ack(message);
}

class ExitingServer extends ServerRMQ {
  setupChannel(channel, callback) {
    for (const event of ['cancel', 'error']) channel.on(event, () => process.exit(1));
    return super.setupChannel(channel, callback);
  }
}

// The example in the documentation has `durable: false`.
const options = { urls: [process.env.AMQP_URL], queue: 'orders', queueOptions: { durable: follows('nest-durable') } };
if (follows('nest-ack')) Object.assign(options, { noAck: false, prefetchCount: 10 });
await listen(
  'order_created',
  follows('nest-ack') ? recordAndAcknowledge : record,
  follows('nest-recovery') ? { strategy: new ExitingServer(options) } : { transport: Transport.RMQ, options },
);
