// Bug: stays connected without consuming after basic.cancel. It ignores the null message that reports it.
// Fix: exit.
import { acknowledging, charge, exit, open, safe } from '../lib/amqp.mjs';

const channel = await open();
await channel.assertQueue('orders');
const handle = acknowledging(channel, charge);
await channel.consume('orders', (message) => {
  if (message !== null) handle(message).catch(exit);
  else if (safe) exit('cancelled');
});
