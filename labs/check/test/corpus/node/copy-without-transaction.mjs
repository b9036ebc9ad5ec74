// Bug: writes an output message twice. The producer is idempotent, but the output and the offset commit are not in one
// transaction. A crash between them repeats the output.
import { Kafka, Partitioners } from 'kafkajs';

const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(',') });
const consumer = kafka.consumer({ groupId: 'invoicing' });
const producer = kafka.producer({ idempotent: true, createPartitioner: Partitioners.DefaultPartitioner });

await producer.connect();
await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });
await consumer.run({
  eachMessage: async ({ message }) => {
    const value = JSON.stringify({ order: JSON.parse(message.value).id });
    await producer.send({ topic: 'invoices', messages: [{ key: message.key, value }] });
  },
});
