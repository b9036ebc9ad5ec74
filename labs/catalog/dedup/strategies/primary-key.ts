/**
 * C70: idempotence by the record's key. The variants are a plain insert, look-up-then-insert, an overwriting upsert and
 * an incrementing upsert.
 */
import { countIds, countPayments, type Order, type Stores, type Strategy } from './strategy.ts';

/** The order is an ordinary column, without a unique constraint. */
export const PAYMENTS = 'CREATE TABLE payments (order_id TEXT NOT NULL, airport TEXT NOT NULL, miles INTEGER NOT NULL)';
/** Speeds up the lookup. The index is not unique. */
const INDEX_OF_ORDERS = 'CREATE INDEX payments_of_order ON payments (order_id)';
/** The order is the primary key. */
const PAYMENTS_BY_ORDER =
  'CREATE TABLE payments (order_id TEXT PRIMARY KEY, airport TEXT NOT NULL, miles INTEGER NOT NULL)';
const BOARDS = 'CREATE TABLE boards (airport TEXT PRIMARY KEY, miles INTEGER NOT NULL, flights TEXT NOT NULL)';

export const INSERT_PAYMENT = 'INSERT INTO payments (order_id, airport, miles) VALUES ($1, $2, $3)';

export function paymentOf({ id, airport, miles }: Order): readonly [string, string, number] {
  return [id, airport, miles];
}

// #excerpt insert
async function insert(order: Order, { database }: Stores): Promise<void> {
  await database.query(INSERT_PAYMENT, paymentOf(order), { effect: order.id });
}
// #end

const LOOK_UP_PAYMENT = 'SELECT airport FROM payments WHERE order_id = $1';
const UPDATE_PAYMENT = 'UPDATE payments SET airport = $2, miles = $3 WHERE order_id = $1';

// #excerpt look-up-then-insert
async function lookUpThenInsert(order: Order, { database }: Stores): Promise<void> {
  const { rows } = await database.query(LOOK_UP_PAYMENT, [order.id], { check: true });
  // Another consumer can run the same lookup before this insert.
  if (rows.length === 0) await database.query(INSERT_PAYMENT, paymentOf(order), { effect: order.id });
  else await database.query(UPDATE_PAYMENT, paymentOf(order), { effect: order.id });
}
// #end

const UPSERT_PAYMENT =
  'INSERT INTO payments (order_id, airport, miles) VALUES ($1, $2, $3) ' +
  'ON CONFLICT (order_id) DO UPDATE SET airport = excluded.airport, miles = excluded.miles';

// #excerpt upsert
async function upsert(order: Order, { database }: Stores): Promise<void> {
  // One statement: `order_id` is the primary key, so the database decides between insert and update.
  await database.query(UPSERT_PAYMENT, paymentOf(order), { effect: order.id });
}
// #end

const UPSERT_ADD =
  'INSERT INTO boards (flights, airport, miles) VALUES ($1, $2, $3) ' +
  "ON CONFLICT (airport) DO UPDATE SET miles = boards.miles + excluded.miles, flights = boards.flights || ' ' || excluded.flights";

// #excerpt upsert-add
async function upsertAdd(order: Order, { database }: Stores): Promise<void> {
  // Atomic like the other upsert, but an increment is not idempotent.
  await database.query(UPSERT_ADD, paymentOf(order), { effect: order.id });
}
// #end

export const INSERT: Strategy = {
  id: 'insert',
  title: 'insert a row',
  tables: [PAYMENTS],
  handle: insert,
  effects: countPayments,
};

export const LOOK_UP_THEN_INSERT: Strategy = {
  id: 'look-up-then-insert',
  title: 'look up, then insert',
  tables: [PAYMENTS, INDEX_OF_ORDERS],
  handle: lookUpThenInsert,
  effects: countPayments,
};

export const UPSERT: Strategy = {
  id: 'upsert',
  title: 'upsert, overwriting',
  tables: [PAYMENTS_BY_ORDER],
  handle: upsert,
  effects: countPayments,
};

export const UPSERT_ADDING: Strategy = {
  id: 'upsert-add',
  title: 'upsert, incrementing',
  tables: [BOARDS],
  handle: upsertAdd,
  effects: async ({ database }) => {
    const { rows } = await database.query('SELECT flights FROM boards ORDER BY airport');
    return countIds(rows.flatMap((row) => String(row.flights).split(' ')));
  },
};
