// Sends a record to the dead letter topic on SyntaxError (not JSON) or TypeError (no value), and retries other errors.
// Breaks "every receipt must arrive" when a connection is closed, because fetch then also throws TypeError.
import { CONSUMER, kafka, post, retry } from './support.js';

const producer = kafka.producer();
await producer.connect();
const consumer = kafka.consumer({ ...CONSUMER, groupId: 'receipts' });
await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });

function receiptOf(value) {
  const { id, amount } = JSON.parse(value);
  return JSON.stringify({ order: id, total: amount });
}

async function handle({ key, value }) {
  try {
    await post('/receipts', receiptOf(value));
  } catch (error) {
    if (!(error instanceof SyntaxError || error instanceof TypeError)) throw error;
    await producer.send({ topic: 'orders-dlt', messages: [{ key, value }] });
  }
}

await consumer.run({ eachMessage: ({ message }) => retry(() => handle(message)) });
