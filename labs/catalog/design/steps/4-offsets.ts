/** An order is finished only when the consumer acknowledges it. After a consumer crash, it is redelivered. */
import { Lines } from '../lines.ts';
import type { OpenQueue, Order } from '../queue.ts';

// #excerpt offsets
export const offsets: OpenQueue = async ({ files }) => {
  const log = new Lines<Order>(files, 'orders');
  const reader = new Lines<number>(files, 'done');
  const orders = log.read();
  await log.flush();
  let flushed = orders.length;
  const done = new Set(reader.read());
  const inHand = new Map<number, number>();
  return {
    async send(order) {
      log.append(order);
      const offset = orders.push(order) - 1;
      await log.flush();
      flushed = Math.max(flushed, offset + 1);
      return { partition: 0, offset };
    },
    take(consumer) {
      const others = new Set([...inHand].flatMap(([who, offset]) => (who === consumer ? [] : [offset])));
      for (let offset = 0; offset < flushed; offset++) {
        if (done.has(offset) || others.has(offset)) continue;
        inHand.set(consumer, offset);
        return { partition: 0, offset, order: orders[offset]! };
      }
      return null;
    },
    done(consumer, { offset }) {
      done.add(offset);
      reader.append(offset);
      inHand.delete(consumer);
    },
  };
};
// #end
