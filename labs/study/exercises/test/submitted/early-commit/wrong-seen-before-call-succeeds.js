// Awaits each call, sends heartbeats between retries, and skips redelivered orders, which it remembers before the call.
// Breaks "every order must arrive" on a rebalance while an order's calls fail: its redelivery is skipped.
import { setTimeout as sleep } from 'node:timers/promises';
import { CONSUMER, kafka, post } from './support.js';

const consumer = kafka.consumer({ ...CONSUMER, groupId: 'shipping' });
await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });

const seen = new Set();

await consumer.run({
  autoCommitThreshold: 1,
  async eachMessage({ message, heartbeat }) {
    const id = String(message.key);
    if (seen.has(id)) return;
    seen.add(id);
    for (;;) {
      try {
        return await post('/shipments', message.value);
      } catch (error) {
        console.error(`Retrying: ${error.message}`);
        await sleep(300);
        await heartbeat();
      }
    }
  },
});
