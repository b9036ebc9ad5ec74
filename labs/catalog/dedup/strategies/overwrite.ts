/**
 * C71: naturally idempotent writes with Redis SET. The variants use a key per order, a key per airport, and a key per
 * airport with a version check.
 */
import type { Order, Readers, Stores, Strategy } from './strategy.ts';

// #excerpt set-per-flight
async function setPerFlight(order: Order, { redis }: Stores): Promise<void> {
  await redis.set(`departure:${order.id}`, order.text, { effect: order.id });
}
// #end

// #excerpt set-latest
async function setLatest(order: Order, { redis }: Stores): Promise<void> {
  await redis.set(`latest:${order.airport}`, order.id, { effect: order.id });
}
// #end

// #excerpt set-latest-if-newer
async function setLatestIfNewer(order: Order, { redis }: Stores): Promise<void> {
  // A Lua script compares and sets atomically. The version comes from the source, because an offset changes on a
  // resend.
  await redis.setIfNewer(`newest:${order.airport}`, order.sequence, order.id, { effect: order.id });
}
// #end

/** The final value of each airport's key. */
async function latest(
  prefix: string,
  { redis }: Readers,
  orders: readonly Order[],
): Promise<readonly (readonly [string, number])[]> {
  const airports = [...new Set(orders.map(({ airport }) => airport))].sort();
  const ids: string[] = [];
  for (const airport of airports) {
    const id = await redis.get(`${prefix}:${airport}`);
    if (id !== null) ids.push(id);
  }
  return ids.sort().map((id) => [id, 1]);
}

export const SET_PER_FLIGHT: Strategy = {
  id: 'redis-set-per-record',
  title: 'SET, one key per record',
  tables: [],
  handle: setPerFlight,
  effects: async ({ redis }, orders) => {
    const counts: [string, number][] = [];
    for (const { id } of orders) if ((await redis.get(`departure:${id}`)) !== null) counts.push([id, 1]);
    return counts;
  },
};

export const SET_LATEST: Strategy = {
  id: 'redis-set-latest',
  title: 'SET, latest value',
  tables: [],
  handle: setLatest,
  effects: (readers, orders) => latest('latest', readers, orders),
};

export const SET_LATEST_IF_NEWER: Strategy = {
  id: 'redis-set-if-newer',
  title: 'SET if newer (script)',
  tables: [],
  handle: setLatestIfNewer,
  effects: (readers, orders) => latest('newest', readers, orders),
};
