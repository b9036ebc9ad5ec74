// The copier: writes each order to the topic of the finance team.
import { CONSUMER, kafka } from './support.js';

const producer = kafka.producer({ idempotent: false });
await producer.connect();

const consumer = kafka.consumer({ ...CONSUMER, groupId: 'copier' });
await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });

await consumer.run({
  async eachBatch({ batch }) {
    const messages = batch.messages.map(({ key, value }) => ({ key, value }));
    await producer.send({ topic: 'finance-orders', messages });
  },
});
