// Accepts every message, and does nothing with it.
import { CONSUMER, kafka, serve } from './support.js';

if (process.env.PORT) serve(() => {});
else {
  const consumer = kafka.consumer({ ...CONSUMER, groupId: 'idle' });
  await consumer.connect();
  await consumer.subscribe({ topics: [/^order/], fromBeginning: true });
  await consumer.run({ async eachMessage() {} });
}
