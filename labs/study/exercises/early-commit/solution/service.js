// Shipping: books a shipment for each order.
import { CONSUMER, kafka, post, retry } from './support.js';

const consumer = kafka.consumer({ ...CONSUMER, groupId: 'shipping' });
await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });

await consumer.run({
  // KafkaJS may commit a record as soon as this function returns, so it returns only when the work is done.
  async eachMessage({ message }) {
    await retry(() => post('/shipments', message.value));
  },
});
