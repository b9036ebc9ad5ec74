// Receipts: has the mail API send a receipt for each order.
import { CONSUMER, kafka, post, retry } from './support.js';

const consumer = kafka.consumer({ ...CONSUMER, groupId: 'receipts' });
await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });

function receiptOf(value) {
  const { id, amount } = JSON.parse(value);
  return JSON.stringify({ order: id, total: amount });
}

await consumer.run({
  async eachMessage({ message }) {
    // No receipt may be lost, so every error is retried.
    await retry(() => post('/receipts', receiptOf(message.value)));
  },
});
