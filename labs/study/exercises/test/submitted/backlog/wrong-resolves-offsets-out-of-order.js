// Runs customers in parallel, resolves each offset when its call ends, and stops the workers on a rebalance.
// Breaks "every order must arrive" on a rebalance in mid-batch: KafkaJS commits past orders that were not sent.
import { CONSUMER, kafka, post, retry } from './support.js';

const consumer = kafka.consumer({ ...CONSUMER, groupId: 'loyalty', maxBytesPerPartition: 16_384 });
await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });

await consumer.run({
  async eachBatch({ batch, heartbeat, resolveOffset }) {
    const customers = new Map();
    for (const message of batch.messages) {
      const key = String(message.key);
      if (!customers.has(key)) customers.set(key, []);
      customers.get(key).push(message);
    }
    const queue = [...customers.values()];
    let failure;
    const work = async () => {
      while (queue.length > 0) {
        for (const message of queue.shift()) {
          if (failure) return;
          await retry(() => post('/points', message.value));
          resolveOffset(message.offset);
          await heartbeat().catch((error) => (failure = error));
        }
      }
    };
    await Promise.all(Array.from({ length: 16 }, work));
    if (failure) throw failure;
  },
});
