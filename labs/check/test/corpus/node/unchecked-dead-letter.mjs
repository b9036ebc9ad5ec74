// Bug: loses an order if its call fails and its dead letter cannot be written. It only logs the second error. With the
// argument `unawaited`, it does not wait for that write either.
// Fix: commit only after Kafka has acknowledged the dead letter.
import { charge, consume, publisher, safe } from './lib/service.mjs';

const publish = await publisher();
await consume('billing', async (order) => {
  try {
    await charge(order);
  } catch {
    const sent = publish('orders.DLT', order.id, order);
    if (safe) return sent;
    const logged = sent.catch((error) => console.error(`cannot dead-letter ${order.id}:`, error.message));
    if (process.argv[2] !== 'unawaited') await logged;
  }
});
