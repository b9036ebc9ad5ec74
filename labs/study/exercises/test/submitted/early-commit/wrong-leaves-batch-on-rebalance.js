// Awaits each call, and returns from the batch when a heartbeat fails. eachBatchAutoResolve then commits all of it.
// Breaks "every order must arrive" when the group rebalances in the middle of a batch.
import { CONSUMER, kafka, post, retry } from './support.js';

const consumer = kafka.consumer({ ...CONSUMER, groupId: 'shipping' });
await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });

await consumer.run({
  autoCommitInterval: 1000,
  async eachBatch({ batch, heartbeat, resolveOffset, commitOffsetsIfNecessary }) {
    for (const message of batch.messages) {
      const timer = setInterval(() => heartbeat().catch(() => {}), 3000);
      await retry(() => post('/shipments', message.value));
      clearInterval(timer);
      resolveOffset(message.offset);
      try {
        await heartbeat();
        await commitOffsetsIfNecessary();
      } catch (error) {
        console.error(`Leaving the rest to the partition's next owner: ${error.message}`);
        return;
      }
    }
  },
});
