// Uses AMQP 0-9-1 instead of the stream protocol. The only maintained Node.js stream client needs RabbitMQ 3.11, and
// Debian 12 has 3.10.
import { amqpDriver } from './amqp-driver.ts';

export default amqpDriver({ 'x-queue-type': 'stream' }, { 'x-stream-offset': 'first' });
