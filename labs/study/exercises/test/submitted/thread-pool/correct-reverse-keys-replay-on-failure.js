// Uses exactly 4 workers, and takes the orders of each 80 records newest first. After a failed call it sends that
// order's events again from the first of these records, so duplicates arrive out of order, but first arrivals never do.
import { CONSUMER, kafka, post, retry } from './support.js';

const consumer = kafka.consumer({ ...CONSUMER, groupId: 'tracking' });
await consumer.connect();
await consumer.subscribe({ topic: 'order-events', fromBeginning: true });

async function track(messages) {
  const orders = new Map();
  for (const { key, value } of messages) orders.set(String(key), [...(orders.get(String(key)) ?? []), value]);
  const stack = [...orders.values()];
  const work = async () => {
    while (stack.length > 0) {
      const events = stack.pop();
      for (const [index, event] of events.entries()) {
        await post('/events', event).catch(async () => {
          for (const again of events.slice(0, index + 1)) await retry(() => post('/events', again));
        });
      }
    }
  };
  await Promise.all(Array.from({ length: 4 }, work));
}

await consumer.run({
  autoCommitThreshold: 1,
  async eachBatch({ batch, heartbeat, resolveOffset, commitOffsetsIfNecessary }) {
    for (let start = 0; start < batch.messages.length; start += 80) {
      const messages = batch.messages.slice(start, start + 80);
      await track(messages);
      resolveOffset(messages.at(-1).offset);
      await commitOffsetsIfNecessary();
      await heartbeat();
    }
  },
});
