// Bug: loses a message. The handler logs a failed call and returns, so KafkaJS commits the offset.
import { Kafka } from 'kafkajs';

const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(',') });
const consumer = kafka.consumer({ groupId: 'billing' });

await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });
await consumer.run({
  eachMessage: async ({ message }) => {
    const { id } = JSON.parse(message.value);
    try {
      const response = await fetch(`${process.env.LEDGER_URL}/payments/${id}`, { method: 'PUT' });
      if (!response.ok) throw new Error(`HTTP ${response.status}`);
    } catch (error) {
      console.error(`could not charge ${id}:`, error.message);
    }
  },
});
