// Bug: reorders messages when a second instance runs. Each takes one message at a time from the same queue.
// Fix: a single active consumer.
import { acknowledging, charge, consume, open, safe } from '../lib/amqp.mjs';

const channel = await open(1);
await channel.assertQueue('orders', { arguments: { 'x-single-active-consumer': safe } });
await consume(channel, acknowledging(channel, charge));
