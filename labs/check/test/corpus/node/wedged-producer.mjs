// Bug: stops publishing (the situation of kafkajs#1416). After a failed commit, the producer rejects every transaction.
// Fix: exit when a transaction fails.
import { serve } from './lib/http.mjs';
import { exit, kafka, safe } from './lib/service.mjs';

const producer = kafka.producer({ transactionalId: 'orders-api', retry: { retries: 2 } });
await producer.connect();

async function publish(order) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages: [{ value: JSON.stringify(order) }] });
    await transaction.commit();
  } catch (error) {
    await transaction.abort();
    throw error;
  }
}

let previous = Promise.resolve();
serve((order) => {
  const published = previous.then(() => publish(order));
  previous = published.catch(safe ? exit : console.error);
  return published;
});
