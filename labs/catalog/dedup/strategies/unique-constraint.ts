/**
 * Deduplication with a unique constraint (claim C73). It works only if the id is inserted in the same transaction as the
 * effect. Side effects outside the database need an outbox, which is at-least-once.
 */
import { INSERT_PAYMENT, PAYMENTS, paymentOf } from './primary-key.ts';
import { countIds, countPayments, type Order, type Readers, type Stores, type Strategy } from './strategy.ts';

const PROCESSED = 'CREATE TABLE processed (order_id TEXT PRIMARY KEY)';
const OUTBOX = 'CREATE TABLE outbox (order_id TEXT PRIMARY KEY, sequence INTEGER NOT NULL)';

/** If the id exists, no row is inserted and `changes` is 0. */
export const INSERT_PROCESSED = 'INSERT INTO processed (order_id) VALUES ($1) ON CONFLICT (order_id) DO NOTHING';

// #excerpt unique
async function unique(order: Order, { database }: Stores): Promise<void> {
  await database.transaction(async (transaction) => {
    const { changes } = await transaction.query(INSERT_PROCESSED, [order.id], { mark: true }); // the event id
    if (changes === 0) return; // ON CONFLICT DO NOTHING
    await transaction.query(INSERT_PAYMENT, paymentOf(order), { effect: order.id });
  });
}
// #end

// The same two writes without a transaction, which loses payments.
// #excerpt unique-apart
async function uniqueApart(order: Order, { database }: Stores): Promise<void> {
  const { changes } = await database.query(INSERT_PROCESSED, [order.id], { mark: true });
  if (changes === 0) return;
  // The id is committed. If the process crashes here, the effect is never written.
  await database.query(INSERT_PAYMENT, paymentOf(order), { effect: order.id });
}
// #end

// #excerpt inbox-then-outside
async function inboxThenOutside(order: Order, { database, redis }: Stores): Promise<void> {
  const isNew = await database.transaction(async (transaction) => {
    const { changes } = await transaction.query(INSERT_PROCESSED, [order.id], { mark: true });
    if (changes === 0) return false;
    await transaction.query(INSERT_PAYMENT, paymentOf(order));
    return true;
  });
  // An e-mail, a payment or a remote call is not covered by the database transaction.
  if (isNew) await redis.append('notices', order.id, { effect: order.id });
}
// #end

const INSERT_OUTBOX = 'INSERT INTO outbox (order_id, sequence) VALUES ($1, $2)';
export const NEXT_IN_OUTBOX = 'SELECT order_id FROM outbox ORDER BY sequence LIMIT 1';
export const DELETE_OUTBOX = 'DELETE FROM outbox WHERE order_id = $1';

// #excerpt outbox
async function inboxAndOutbox(order: Order, { database }: Stores): Promise<void> {
  await database.transaction(async (transaction) => {
    const { changes } = await transaction.query(INSERT_PROCESSED, [order.id], { mark: true });
    if (changes === 0) return;
    await transaction.query(INSERT_PAYMENT, paymentOf(order));
    await transaction.query(INSERT_OUTBOX, [order.id, order.sequence]);
  });
}

/** Sends the outbox and deletes each row after sending it, which is at-least-once. */
async function relay({ database, redis }: Stores): Promise<void> {
  for (;;) {
    const { rows } = await database.query(NEXT_IN_OUTBOX);
    const next = rows[0];
    if (next === undefined) return;
    const id = String(next.order_id);
    await redis.append('notices', id, { effect: id });
    await database.query(DELETE_OUTBOX, [id]);
  }
}
// #end

async function countNotices({ redis }: Readers): Promise<readonly (readonly [string, number])[]> {
  return countIds(await redis.list('notices'));
}

export const UNIQUE_APART: Strategy = {
  id: 'unique-apart',
  title: 'unique id, separate tx',
  tables: [PAYMENTS, PROCESSED],
  handle: uniqueApart,
  effects: countPayments,
};

export const UNIQUE: Strategy = {
  id: 'unique',
  title: 'unique id, same tx',
  tables: [PAYMENTS, PROCESSED],
  handle: unique,
  effects: countPayments,
};

/** The effect that is counted is the one outside the database. */
export const INBOX_THEN_OUTSIDE: Strategy = {
  id: 'inbox-then-outside',
  title: 'inbox, external effect',
  tables: [PAYMENTS, PROCESSED],
  handle: inboxThenOutside,
  effects: countNotices,
};

export const OUTBOX_RELAY: Strategy = {
  id: 'outbox',
  title: 'inbox, outbox, relay',
  tables: [PAYMENTS, PROCESSED, OUTBOX],
  handle: inboxAndOutbox,
  afterPoll: relay,
  effects: countNotices,
};
