// Sends each order's events in sequence, but after 20 seconds an event's retries go on in the background.
// Breaks "an order's events must arrive in offset order" when the calls for an event fail for longer than that.
import { CONSUMER, kafka, post, retry } from './support.js';

const WORKERS = 8;
const WAIT_MS = 20_000;

const consumer = kafka.consumer({ ...CONSUMER, groupId: 'tracking' });
await consumer.connect();
await consumer.subscribe({ topic: 'order-events', fromBeginning: true });

await consumer.run({
  async eachBatch({ batch, heartbeat }) {
    const orders = new Map();
    for (const message of batch.messages) {
      const key = String(message.key);
      if (!orders.has(key)) orders.set(key, []);
      orders.get(key).push(message);
    }
    const queue = [...orders.values()];
    const calls = [];
    const work = async () => {
      while (queue.length > 0) {
        for (const message of queue.shift()) {
          const call = retry(() => post('/events', message.value));
          calls.push(call);
          let timeout;
          await Promise.race([call, new Promise((resolve) => (timeout = setTimeout(resolve, WAIT_MS)))]);
          clearTimeout(timeout);
        }
      }
    };
    const timer = setInterval(() => heartbeat().catch(() => {}), 1000);
    await Promise.all(Array.from({ length: WORKERS }, work));
    await Promise.all(calls);
    clearInterval(timer);
  },
});
