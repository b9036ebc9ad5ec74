// Labels: has the carrier's API print a label for each order.
import { CONSUMER, kafka, post, retry } from './support.js';

const consumer = kafka.consumer({ ...CONSUMER, groupId: 'labels', sessionTimeout: 6000 });
await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });

await consumer.run({
  async eachBatch({ batch, heartbeat, resolveOffset }) {
    for (const message of batch.messages) {
      await retry(() => post('/labels', message.value));
      // If a rebalance interrupts the batch, KafkaJS commits what has been resolved.
      resolveOffset(message.offset);
      // KafkaJS has no heartbeat thread and no max.poll.records. A long batch must send the heartbeats itself.
      await heartbeat();
    }
  },
});
