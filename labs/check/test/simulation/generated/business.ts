/**
 * The code of the business rules.
 *
 * Invariant: a decision is stored in the transaction that makes it, under the lock of the row that it depends on.
 */

import type { Order } from '../parts.ts';
import type { Service } from '../script.ts';
import type { Statements } from '../store/client.ts';
import { Database, type Row } from '../store/database.ts';
import { type Design, failsScreening, hasStock, PRICES, type Rule, TIER } from './designs.ts';

const SKU = 'widget';
const CUSTOMER = 'acme';
const DAY_MS = 86_400_000;
const PAGE_SIZE = 50;

/** The database as the shop's migrations leave it. */
export function seededDatabase({ stages }: Design): Database {
  const database = new Database();
  for (const { rule } of stages)
    if (rule && hasStock(rule)) database.table('stock').rows.set(SKU, { id: SKU, units: rule.limit });
  return database;
}

/** Applies the rule to a new order. Returns the columns that it adds to the order's row. */
export async function decide(sql: Statements, rule: Rule, table: string, order: Order, nowMs: number): Promise<Row> {
  const { name, limit, periodMs, epochMs } = rule;
  const confirmed = { status: 'CONFIRMED', created_at: new Date(nowMs).toISOString() };
  const rejected = { ...confirmed, status: 'REJECTED' };
  const period = Math.floor((nowMs - epochMs) / periodMs);
  switch (name) {
    case 'stock':
    case 'restock':
    case 'expiry': {
      const units = await lockAndRead(sql, 'stock', SKU, 'units');
      if (units === 0) return rejected;
      await sql.update('stock', SKU, { units: units - 1 });
      return confirmed;
    }
    case 'quota':
    case 'window-quota': {
      const id = name === 'quota' ? CUSTOMER : `${CUSTOMER}:${period}`;
      await sql.claim('quotas', { id, used: 0 });
      if ((await lockAndRead(sql, 'quotas', id, 'used')) >= limit) return rejected;
      await sql.add('quotas', id, 'used', 1);
      return confirmed;
    }
    case 'rate-limit': {
      await sql.select('limits', { where: { id: CUSTOMER }, locks: 'wait' });
      const above = { created_at: new Date(nowMs - periodMs).toISOString() };
      const recent = await sql.select(table, { where: { status: 'CONFIRMED' }, above, limit });
      return recent.length < limit ? confirmed : rejected;
    }
    case 'screening':
      return failsScreening(rule, order.id) ? rejected : confirmed;
    case 'tier': {
      const spent = await addToCustomer(sql, 'spent', order.amount);
      return { ...confirmed, discount: spent > limit * TIER.amount ? TIER.discount : 0 };
    }
    case 'bonus':
      if ((await addToCustomer(sql, 'orders', 1)) % limit === 0)
        await sql.insert('bonuses', { order_id: order.id, points: 100 });
      return confirmed;
    case 'balance':
      return { ...confirmed, balance_after: await addToCustomer(sql, 'spent', order.amount) };
    case 'price':
      return { ...confirmed, total: order.amount * PRICES[period % PRICES.length]! };
    case 'day': {
      const day = new Date(epochMs + Math.min(period, 1) * DAY_MS).toISOString().split('T')[0]!;
      await sql.add('daily_sales', day, 'revenue', order.amount);
      return { ...confirmed, day };
    }
    case 'purge':
    case 'archive':
      return confirmed;
  }
}

/** Starts the rule's scheduled job, if it has one. After an error, the next round tries again. */
export function startJob(service: Service, rule: Rule, table: string): void {
  const schedule = (ms: number, job: (sql: Statements) => Promise<void>): void =>
    void service.every(ms, () => service.db.transaction(job).catch((error) => service.log(`Job failed: ${error}`)));
  if (rule.name === 'restock') schedule(rule.periodMs, (sql) => restock(sql, rule));
  if (['expiry', 'purge', 'archive'].includes(rule.name))
    schedule(rule.jobMs, (sql) => retireOldOrders(sql, rule, table, service.wall()));
}

export function returnToStock(sql: Statements, units: number): Promise<void> {
  return sql.add('stock', SKU, 'units', units);
}

async function restock(sql: Statements, { limit }: Rule): Promise<void> {
  if ((await lockAndRead(sql, 'stock', SKU, 'units')) > limit / 2) return;
  await sql.insert('deliveries', { sku: SKU, units: limit });
  await returnToStock(sql, limit);
}

async function retireOldOrders(sql: Statements, { name, periodMs }: Rule, table: string, nowMs: number): Promise<void> {
  const below = { created_at: new Date(nowMs - periodMs).toISOString() };
  const rows = await sql.select(table, { where: { status: 'CONFIRMED' }, below, limit: PAGE_SIZE, locks: true });
  for (const row of rows) {
    if (name === 'archive') await sql.insert('archive', row);
    await (name === 'expiry' ? sql.update(table, row.id!, { status: 'EXPIRED' }) : sql.delete(table, row.id!));
  }
  if (name === 'expiry' && rows.length > 0) await returnToStock(sql, rows.length);
}

async function lockAndRead(sql: Statements, table: string, id: string, column: string): Promise<number> {
  const [row] = await sql.select(table, { where: { id }, locks: 'wait' });
  return Number(row![column]);
}

/** Returns the new value. */
async function addToCustomer(sql: Statements, column: string, amount: number): Promise<number> {
  await sql.add('customers', CUSTOMER, column, amount);
  const [row] = await sql.select('customers', { where: { id: CUSTOMER } });
  return Number(row![column]);
}
