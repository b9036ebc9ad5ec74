/**
 * C72: a global id in Redis, checked before processing. The id and the effect are in two systems, so one is always
 * written before the other.
 */
import { INSERT_PAYMENT, PAYMENTS, paymentOf } from './primary-key.ts';
import { countPayments, type Handler, type Order, type Stores, type Strategy } from './strategy.ts';

/** How long a consumer may take for one record before another one may retry it. */
export const LEASE_MS = 400;

// #excerpt check-process-set
async function checkProcessSet(order: Order, { database, redis }: Stores): Promise<void> {
  if ((await redis.get(`id:${order.id}`)) !== null) return;
  await database.query(INSERT_PAYMENT, paymentOf(order), { effect: order.id });
  await redis.set(`id:${order.id}`, 'done', { mark: true });
}
// #end

// #excerpt expiring-mark
async function checkProcessSetTtl(order: Order, { database, redis }: Stores, ttlMs: number): Promise<void> {
  // After the TTL, a redelivered order looks new.
  if ((await redis.get(`id:${order.id}`)) !== null) return;
  await database.query(INSERT_PAYMENT, paymentOf(order), { effect: order.id });
  await redis.set(`id:${order.id}`, 'done', { expireMs: ttlMs, mark: true });
}
// #end

// #excerpt check-set-process
async function checkSetProcess(order: Order, { database, redis }: Stores): Promise<void> {
  if ((await redis.get(`id:${order.id}`)) !== null) return;
  await redis.set(`id:${order.id}`, 'seen', { mark: true });
  await database.query(INSERT_PAYMENT, paymentOf(order), { effect: order.id });
}
// #end

// #excerpt set-nx-first
async function setNxFirst(order: Order, { database, redis }: Stores): Promise<void> {
  // Atomic: only one consumer wins. But the winner may crash before it writes the effect.
  if (!(await redis.set(`id:${order.id}`, 'seen', { onlyIfAbsent: true, mark: true }))) return;
  await database.query(INSERT_PAYMENT, paymentOf(order), { effect: order.id });
}
// #end

// #excerpt set-nx-after
async function setNxAfter(order: Order, { database, redis }: Stores): Promise<void> {
  if ((await redis.get(`id:${order.id}`)) !== null) return;
  await database.query(INSERT_PAYMENT, paymentOf(order), { effect: order.id });
  // Returns false if another consumer was faster, but the row above is already written.
  await redis.set(`id:${order.id}`, 'done', { onlyIfAbsent: true, mark: true });
}
// #end

// #excerpt set-nx-lease
async function setNxLease(order: Order, { database, redis, sleep }: Stores, leaseMs: number): Promise<void> {
  const id = `id:${order.id}`;
  while (!(await redis.set(id, 'working', { onlyIfAbsent: true, expireMs: leaseMs, mark: 'lease' }))) {
    if ((await redis.get(id)) === 'done') return;
    await sleep(leaseMs / 4);
  }
  await database.query(INSERT_PAYMENT, paymentOf(order), { effect: order.id });
  await redis.set(id, 'done', { mark: true });
}
// #end

function strategy(id: string, title: string, handle: Handler): Strategy {
  return { id, title, tables: [PAYMENTS], handle, effects: countPayments };
}

export const CHECK_PROCESS_SET = strategy('check-process-set', 'GET, process, SET', checkProcessSet);
export const CHECK_SET_PROCESS = strategy('check-set-process', 'GET, SET, process', checkSetProcess);
export const SET_NX_FIRST = strategy('set-nx-first', 'SET NX, process', setNxFirst);
export const SET_NX_AFTER = strategy('set-nx-after', 'GET, process, SET NX', setNxAfter);
export const SET_NX_LEASE = leaseFor(LEASE_MS);

export function leaseFor(leaseMs: number): Strategy {
  const handle: Handler = (order, stores) => setNxLease(order, stores, leaseMs);
  return { ...strategy('set-nx-lease', 'SET NX lease, process', handle), hasTtl: true };
}

/** The expiring mark: processes first, and keeps the id for `ttlMs`. */
export function checkProcessSetFor(ttlMs: number): Strategy {
  const handle: Handler = (order, stores) => checkProcessSetTtl(order, stores, ttlMs);
  return { ...strategy(`check-process-set-${ttlMs}`, 'GET, process, SET with a TTL', handle), hasTtl: true };
}
