/** An in-memory array with a read position. */
import type { OpenQueue, Order } from '../queue.ts';

// #excerpt array
export const array: OpenQueue = () => {
  const orders: Order[] = [];
  let taken = 0;
  return {
    send: (order) => ({ partition: 0, offset: orders.push(order) - 1 }),
    take: () => (taken < orders.length ? { partition: 0, offset: taken, order: orders[taken++]! } : null),
  };
};
// #end
