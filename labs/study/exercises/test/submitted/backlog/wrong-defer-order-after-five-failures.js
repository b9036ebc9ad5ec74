// Sends customers in parallel and each customer's orders in sequence. After 5 failures, an order is retried last.
// Breaks "a customer's orders must arrive in offset order" when an order's calls fail for 30 seconds.
import { setTimeout as sleep } from 'node:timers/promises';
import { CONSUMER, kafka, post, retry } from './support.js';

const consumer = kafka.consumer({ ...CONSUMER, groupId: 'loyalty' });
await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });

async function deliver(message, deferred) {
  for (let attempt = 0; attempt < 5; attempt++) {
    try {
      return await post('/points', message.value);
    } catch {
      await sleep(200 * 2 ** attempt);
    }
  }
  deferred.push(message);
}

await consumer.run({
  eachBatchAutoResolve: false,
  async eachBatch({ batch, heartbeat, resolveOffset, commitOffsetsIfNecessary, uncommittedOffsets }) {
    for (let start = 0; start < batch.messages.length; start += 300) {
      const messages = batch.messages.slice(start, start + 300);
      const tails = new Map();
      const deferred = [];
      for (const message of messages) {
        const customer = String(message.key);
        tails.set(
          customer,
          (tails.get(customer) ?? Promise.resolve()).then(() => deliver(message, deferred)),
        );
      }
      await Promise.all(tails.values());
      for (const message of deferred) {
        await heartbeat();
        await retry(() => post('/points', message.value));
      }
      resolveOffset(messages.at(-1).offset);
      await commitOffsetsIfNecessary(uncommittedOffsets());
      await heartbeat();
    }
  },
});
