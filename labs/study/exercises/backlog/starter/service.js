// Loyalty: credits the points for each order.
import { CONSUMER, kafka, post, retry } from './support.js';

const CONSUMER_COUNT = 1;

async function consume() {
  const consumer = kafka.consumer({ ...CONSUMER, groupId: 'loyalty' });
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await consumer.run({
    async eachMessage({ message }) {
      await retry(() => post('/points', message.value));
    },
  });
}

await Promise.all(Array.from({ length: CONSUMER_COUNT }, consume));
