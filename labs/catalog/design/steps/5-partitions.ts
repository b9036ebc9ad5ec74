/** One log per consumer, partitioned by customer. Progress is one offset per partition. */
import { partitionForKey } from '@mqlab/core/client/murmur2.ts';
import { Lines } from '../lines.ts';
import type { Machine, OpenQueue, Order } from '../queue.ts';

export const PARTITIONS = 2;

// #excerpt partitions
export const partitions: OpenQueue = async (machine) => {
  const logs = await Promise.all(Array.from({ length: PARTITIONS }, (_, number) => openLog(machine, number)));
  return {
    async send(order) {
      const partition = partitionForKey(Buffer.from(order.key), PARTITIONS);
      return { partition, offset: await logs[partition]!.append(order) };
    },
    take(partition) {
      const { orders, flushed, done } = logs[partition]!;
      return done < flushed ? { partition, offset: done, order: orders[done]! } : null;
    },
    done: (partition, { offset }) => logs[partition]!.commit(offset + 1),
  };
};

async function openLog({ files }: Machine, partition: number) {
  const log = new Lines<Order>(files, `orders-${partition}`);
  const reader = new Lines<number>(files, `done-${partition}`);
  const orders = log.read();
  await log.flush();
  const state = { orders, flushed: orders.length, done: reader.read().at(-1) ?? 0, append, commit };
  async function append(order: Order): Promise<number> {
    log.append(order);
    const offset = orders.push(order) - 1;
    await log.flush();
    state.flushed = Math.max(state.flushed, offset + 1);
    return offset;
  }
  function commit(done: number): void {
    state.done = done;
    reader.append(done);
  }
  return state;
}
// #end
