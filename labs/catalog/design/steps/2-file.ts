/** Each order is appended to a file before it is acknowledged, so it survives a process crash. */
import { Lines } from '../lines.ts';
import type { OpenQueue, Order } from '../queue.ts';

// #excerpt file
export const file: OpenQueue = ({ files }) => {
  const log = new Lines<Order>(files, 'orders');
  const reader = new Lines<number>(files, 'taken');
  const orders = log.read();
  let taken = reader.read().at(-1) ?? 0;
  return {
    send(order) {
      log.append(order);
      return { partition: 0, offset: orders.push(order) - 1 };
    },
    take() {
      if (taken >= orders.length) return null;
      const offset = taken++;
      reader.append(taken);
      return { partition: 0, offset, order: orders[offset]! };
    },
  };
};
// #end
