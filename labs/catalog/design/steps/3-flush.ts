/** Each order is fsynced before it is acknowledged or delivered. */
import { Lines } from '../lines.ts';
import type { OpenQueue, Order } from '../queue.ts';

// #excerpt flush
export const flush: OpenQueue = async ({ files }) => {
  const log = new Lines<Order>(files, 'orders');
  const reader = new Lines<number>(files, 'taken');
  const orders = log.read();
  await log.flush();
  let flushed = orders.length;
  let taken = reader.read().at(-1) ?? 0;
  return {
    async send(order) {
      log.append(order);
      const offset = orders.push(order) - 1;
      await log.flush();
      flushed = Math.max(flushed, offset + 1);
      return { partition: 0, offset };
    },
    take() {
      if (taken >= flushed) return null;
      const offset = taken++;
      reader.append(taken);
      return { partition: 0, offset, order: orders[offset]! };
    },
  };
};
// #end
