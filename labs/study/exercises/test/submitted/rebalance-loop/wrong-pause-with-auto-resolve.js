// Sends a heartbeat after each record. After 3 failed calls, it pauses the partition and returns to fetch again later.
// Breaks "every order must arrive" when an order's calls keep failing: eachBatchAutoResolve commits the whole batch.
import { setTimeout as sleep } from 'node:timers/promises';
import { CONSUMER, kafka, post } from './support.js';

const consumer = kafka.consumer({ ...CONSUMER, groupId: 'labels', sessionTimeout: 10_000 });
await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });

async function deliver(value) {
  for (let attempt = 1; attempt <= 3; attempt++) {
    try {
      await post('/labels', value);
      return true;
    } catch (error) {
      console.error(`Attempt ${attempt} failed: ${error.message}`);
      await sleep(200 * attempt);
    }
  }
  return false;
}

await consumer.run({
  autoCommitThreshold: 1,
  async eachBatch({ batch, heartbeat, pause, resolveOffset, commitOffsetsIfNecessary }) {
    for (const message of batch.messages) {
      if (!(await deliver(message.value))) {
        setTimeout(pause(), 2000);
        return;
      }
      resolveOffset(message.offset);
      await commitOffsetsIfNecessary();
      await heartbeat();
    }
  },
});
