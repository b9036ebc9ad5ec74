// Chains each order's events within a batch, sends heartbeats meanwhile, and skips events that it has already started.
// Breaks the offset order on a rebalance while an event's calls fail: its redelivery is skipped, so the next overtakes.
import { setTimeout as sleep } from 'node:timers/promises';
import { CONSUMER, kafka, post, retry } from './support.js';

const consumer = kafka.consumer({ ...CONSUMER, groupId: 'tracking', maxBytesPerPartition: 16_384 });
await consumer.connect();
await consumer.subscribe({ topic: 'order-events', fromBeginning: true });

const started = new Set();

await consumer.run({
  async eachBatch({ batch, heartbeat }) {
    const orders = new Map();
    for (const message of batch.messages) {
      const key = String(message.key);
      orders.set(key, [...(orders.get(key) ?? []), message]);
    }
    const queue = [...orders.values()];
    const work = async () => {
      while (queue.length > 0) {
        for (const { offset, value } of queue.shift()) {
          if (started.has(offset)) continue;
          started.add(offset);
          await retry(() => post('/events', value));
        }
      }
    };
    const finished = Promise.all(Array.from({ length: 8 }, work));
    while (!(await Promise.race([finished, sleep(300)]))) await heartbeat();
  },
});
