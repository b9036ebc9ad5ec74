// Bug: processes a message twice. The ids that it has seen are kept in memory, so a restart forgets them.
import { Kafka } from 'kafkajs';

const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(',') });
const consumer = kafka.consumer({ groupId: 'mailer' });
const seen = new Set();

await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });
await consumer.run({
  eachMessage: async ({ message }) => {
    const { id } = JSON.parse(message.value);
    if (seen.has(id)) return;
    console.log(`sent confirmation for ${id}`);
    seen.add(id);
  },
});
