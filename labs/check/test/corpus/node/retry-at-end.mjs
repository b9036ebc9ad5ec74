// Bug: reorders messages. A message whose call fails goes to the end of the batch, behind later messages with the same
// key. Nothing is lost or duplicated, because the PUT is idempotent and the commit follows the whole batch.
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka } from 'kafkajs';

const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(',') });
const consumer = kafka.consumer({ groupId: 'billing' });

async function charge({ id }) {
  const response = await fetch(`${process.env.LEDGER_URL}/payments/${id}`, { method: 'PUT' });
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
}

await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });
await consumer.run({
  eachBatch: async ({ batch }) => {
    const queue = batch.messages.map((message) => JSON.parse(message.value));
    while (queue.length > 0) {
      const order = queue.shift();
      try {
        await charge(order);
      } catch (error) {
        console.error(`will retry ${order.id}:`, error.message);
        queue.push(order);
        await sleep(100);
      }
    }
  },
});
