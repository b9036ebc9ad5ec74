// Writes invalid records to the dead-letter topic with unlimited retries, but converts the key with String().
// Breaks "key and value unchanged" when an invalid record has no key: the key becomes the text "null".
import { CONSUMER, kafka, post, retry } from './support.js';

const producer = kafka.producer();
await producer.connect();
const consumer = kafka.consumer({ ...CONSUMER, groupId: 'receipts' });
await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });

await consumer.run({
  async eachMessage({ message: { key, value } }) {
    let receipt;
    try {
      const { id, amount } = JSON.parse(value);
      receipt = JSON.stringify({ order: id, total: amount });
    } catch {
      await retry(() => producer.send({ topic: 'orders-dlt', messages: [{ key: String(key), value }] }));
      return;
    }
    await retry(() => post('/receipts', receipt));
  },
});
