/** Sends messages to one dead-letter queue for different reasons, and reads the headers that RabbitMQ added. */
import type { Channel, ChannelModel, Message, Options } from 'amqplib';
import { waitFor } from '../../kit/recorded-lab.ts';
import type { DeadLetter, Results } from './results.ts';

const DEAD = 'dead';
const TTL_MS = 1;

export async function deadLetters(connection: ChannelModel): Promise<Results['deadLetters']> {
  const channel = await connection.createChannel();
  await declareQueues(channel);
  const arrived: Message[] = [];
  await channel.consume(DEAD, (message) => message !== null && arrived.push(message), { noAck: true });
  const send = async (queue: string, options?: Options.Publish): Promise<DeadLetter> => {
    channel.sendToQueue(queue, Buffer.from('order'), options);
    await waitFor(`a dead letter from ${queue}`, () => arrived.length > 0);
    const headers = arrived.shift()!.properties.headers!;
    return {
      deaths: headers['x-death']!.map((death) => ({ reason: death.reason, queue: death.queue })),
      firstReason: headers['x-first-death-reason']!,
    };
  };
  const timeout = await send('delay');
  const backlog = await send('work', { expiration: TTL_MS });
  await channel.consume('work', (message) => message !== null && channel.reject(message, false));
  // Since RabbitMQ 4.3, basic.nack does not count toward the delivery limit.
  await channel.consume('work.quorum', (message) => message !== null && channel.reject(message, true));
  return {
    'an order times out': timeout,
    'it expires in a backlog': backlog,
    'the consumer rejects it': await send('work'),
    'it is requeued too often': await send('work.quorum'),
    'the queue is full': await send('work.full'),
    'an order times out, then its cancellation fails': await send('delay.work'),
  };
}

async function declareQueues(channel: Channel): Promise<void> {
  const queues: Record<string, Options.AssertQueue> = {
    delay: { messageTtl: TTL_MS },
    'delay.work': { messageTtl: TTL_MS, deadLetterRoutingKey: 'work' },
    work: {},
    'work.quorum': { arguments: { 'x-queue-type': 'quorum', 'x-delivery-limit': 1 } },
    'work.full': { maxLength: 0 },
  };
  await channel.assertQueue(DEAD, { durable: true });
  for (const [name, options] of Object.entries(queues))
    await channel.assertQueue(name, { durable: true, deadLetterExchange: '', deadLetterRoutingKey: DEAD, ...options });
}
