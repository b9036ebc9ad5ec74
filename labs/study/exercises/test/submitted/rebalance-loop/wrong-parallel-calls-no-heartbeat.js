// Makes 50 calls at once so that a batch ends sooner, but still sends no heartbeat during a batch.
// Breaks "a backlog of any size, without a duplicate" above about 1,250 records at 400 ms, or 5,000 at 100 ms.
import { CONSUMER, kafka, post, retry } from './support.js';

const consumer = kafka.consumer({ ...CONSUMER, groupId: 'labels', sessionTimeout: 10_000 });
await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });

await consumer.run({
  async eachBatch({ batch }) {
    const queue = [...batch.messages];
    const work = async () => {
      while (queue.length > 0) {
        const { value } = queue.shift();
        await retry(() => post('/labels', value));
      }
    };
    await Promise.all(Array.from({ length: 50 }, work));
  },
});
