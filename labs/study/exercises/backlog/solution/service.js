// Loyalty: credits the points for each order. A dispatcher spreads the backlog over a topic with more partitions.
import { CONSUMER, kafka, post, retry } from './support.js';

// Keys do not spread evenly, so this is more than the ten calls that are needed.
const PARTITIONS = 16;

const admin = kafka.admin();
await admin.connect();
if (!(await admin.listTopics()).includes('orders-wide')) {
  await admin.createTopics({ topics: [{ topic: 'orders-wide', numPartitions: PARTITIONS }] });
}
await admin.disconnect();

async function consume(groupId, topic, options) {
  const consumer = kafka.consumer({ ...CONSUMER, groupId });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run(options);
}

// The workers handle each partition in order, and all partitions at once.
await consume('loyalty-workers', 'orders-wide', {
  partitionsConsumedConcurrently: PARTITIONS,
  async eachMessage({ message }) {
    await retry(() => post('/points', message.value));
  },
});

// The dispatcher takes over the old group and its offset. It keeps the key, so a customer stays in one partition.
const producer = kafka.producer();
await producer.connect();
await consume('loyalty', 'orders', {
  async eachBatch({ batch }) {
    const messages = batch.messages.map(({ key, value }) => ({ key, value }));
    await retry(() => producer.send({ topic: 'orders-wide', messages }));
  },
});
