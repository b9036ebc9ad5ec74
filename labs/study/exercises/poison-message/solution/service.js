// Receipts: has the mail API send a receipt for each order.
import { CONSUMER, kafka, post, retry } from './support.js';

const producer = kafka.producer();
await producer.connect();
const consumer = kafka.consumer({ ...CONSUMER, groupId: 'receipts' });
await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });

function receiptOf(value) {
  const { id, amount } = JSON.parse(value);
  return JSON.stringify({ order: id, total: amount });
}

await consumer.run({
  async eachMessage({ topic, partition, message }) {
    let receipt;
    try {
      receipt = receiptOf(message.value);
    } catch (error) {
      // A permanent error: no retry can succeed. The offset is committed after Kafka has acknowledged the dead letter.
      const headers = { error: error.message, origin: `${topic}-${partition}@${message.offset}` };
      const messages = [{ key: message.key, value: message.value, headers }];
      await retry(() => producer.send({ topic: 'orders-dlt', messages }));
      return;
    }
    // A transient error: the next record would fail too, so waiting is right.
    await retry(() => post('/receipts', receipt));
  },
});
