// Tracking: passes each event of an order to the tracking API.
import { createHash } from 'node:crypto';
import { CONSUMER, kafka, post, retry } from './support.js';

const WORKERS = 8;

const consumer = kafka.consumer({ ...CONSUMER, groupId: 'tracking' });
await consumer.connect();
await consumer.subscribe({ topic: 'order-events', fromBeginning: true });

const hash = (key) => createHash('sha256').update(key).digest().readUInt32BE();

await consumer.run({
  async eachBatch({ batch, heartbeat }) {
    // One queue per worker. The events of an order have the same key, so they share a queue.
    const queues = Array.from({ length: WORKERS }, () => []);
    for (const message of batch.messages) queues[hash(message.key) % WORKERS].push(message);
    const work = async (queue) => {
      for (const message of queue) {
        await retry(() => post('/events', message.value));
        await heartbeat();
      }
    };
    // KafkaJS commits the batch when this function returns. If a rebalance makes heartbeat() throw, every worker must
    // have stopped before the batch is delivered again.
    const results = await Promise.allSettled(queues.map(work));
    for (const { status, reason } of results) if (status === 'rejected') throw reason;
  },
});
