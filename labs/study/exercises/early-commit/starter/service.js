// Shipping: books a shipment for each order.
import { CONSUMER, kafka, post, retry } from './support.js';

const consumer = kafka.consumer({ ...CONSUMER, groupId: 'shipping' });
await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });

// The warehouse is slow at times, so the calls have a queue.
let queue = Promise.resolve();

await consumer.run({
  autoCommitInterval: 1000,
  async eachMessage({ message }) {
    queue = queue.then(() => retry(() => post('/shipments', message.value)));
  },
});
