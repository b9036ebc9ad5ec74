// Shipping: books a shipment for each order.
import { CONSUMER, kafka, post } from './support.js';

const consumer = kafka.consumer({ ...CONSUMER, groupId: 'shipping' });
await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });

await consumer.run({
  autoCommitInterval: 1000,
  async eachMessage({ message }) {
    for (let i = 0; i < 3; i++) {
      try {
        return await post('/shipments', message.value);
      } catch (e) {
        console.error(e.message);
        await new Promise((r) => setTimeout(r, 1000));
      }
    }
    console.error('giving up');
  },
});
