/** The bugs that store the rejection of a business rule for an order that has only met a fault. */
import type { Order } from '../parts.ts';
import { hasInbox } from './designs.ts';
import type { Instance } from './work.ts';

/** Less than the delay of `slow-call`. */
const TIMEOUT_MS = 200;

/** Stores the same rows as the rule does. */
function reject({ service, stage, names }: Instance, orders: readonly Order[]): Promise<void> {
  return service.db.transaction(async (sql) => {
    for (const { id, amount } of orders) {
      const row = { amount, status: 'REJECTED', created_at: new Date(service.wall()).toISOString() };
      if (!hasInbox(stage)) await sql.upsert(names.rows, { id, ...row });
      else if (await sql.claim(names.inbox, { id }))
        await sql.insert(stage.rule!.onRejected === 'table' ? 'rejections' : names.rows, { order_id: id, ...row });
    }
  });
}

/** Returns the next step for some orders: their work, or what a bug does in its place. */
export function withRejections(
  instance: Instance,
  orders: readonly Order[],
  attempts: number,
  work: () => Promise<unknown>,
): Promise<unknown> {
  switch (instance.stage.bug) {
    case 'rejects-on-error':
      return attempts > 1 ? reject(instance, orders) : work();
    case 'rejects-after-retries':
      return attempts > 3 ? reject(instance, orders) : work();
    case 'rejects-until-restart':
      instance.hasFailed ||= attempts > 1;
      return instance.hasFailed ? reject(instance, orders) : work();
    case 'rejects-on-timeout':
      return rejectIfSlow(instance, orders, work);
    case 'rejects-on-redelivery':
      return rejectIfSeen(instance, orders, work);
    default:
      return work();
  }
}

/** The limit is on a lookup that comes before the work. */
async function rejectIfSlow(instance: Instance, orders: readonly Order[], work: () => Promise<unknown>) {
  const { service } = instance;
  const lookup = service.db.select('blocklist', { where: { id: orders[0]!.id } });
  const isPrompt = await Promise.race([lookup.then(() => true), service.sleep(TIMEOUT_MS).then(() => false)]);
  return isPrompt ? work() : reject(instance, orders);
}

/** It takes an order that it has begun before, as after a crash, for a second order with the same number. */
async function rejectIfSeen(instance: Instance, orders: readonly Order[], work: () => Promise<unknown>) {
  const seen: Order[] = [];
  for (const order of orders)
    if (!(await instance.service.db.claim('order_numbers', { id: order.id }))) seen.push(order);
  if (seen.length > 0) await reject(instance, seen);
  return work();
}
