// Tracking: passes each event of an order to the tracking API.
import { CONSUMER, kafka, post, retry } from './support.js';

const WORKERS = 8;

const consumer = kafka.consumer({ ...CONSUMER, groupId: 'tracking' });
await consumer.connect();
await consumer.subscribe({ topic: 'order-events', fromBeginning: true });

await consumer.run({
  async eachBatch({ batch, heartbeat }) {
    const queue = [...batch.messages];
    const work = async () => {
      while (queue.length > 0) {
        const message = queue.shift();
        await retry(() => post('/events', message.value));
        await heartbeat();
      }
    };
    await Promise.all(Array.from({ length: WORKERS }, work));
  },
});
