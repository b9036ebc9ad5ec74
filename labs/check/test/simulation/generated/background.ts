/** The relay of an outbox and the sweeper of a retry table. After an error, the next round tries again. */
import type { Statements } from '../store/client.ts';
import type { Row } from '../store/database.ts';
import { throwIfFatal } from './sources.ts';
import { type Instance, work } from './work.ts';

const PAGE_SIZE = 50;

/** Deletes or marks a row only when the broker has its message. */
export function relay({ service: { db }, source, stage: { onSent, bug }, names: { outbox } }: Instance): Promise<void> {
  const selection = { limit: PAGE_SIZE, locks: true, ...(onSent === 'mark' && { where: { status: 'NEW' } }) };
  const send = ({ order_id, amount }: Row) => source.publish({ id: String(order_id), amount: Number(amount) });
  const relayRow = async (sql: Statements, row: Row): Promise<void> => {
    try {
      if (bug !== 'relay-marks-before-send') await send(row);
    } catch (error) {
      if (bug === 'failed-row-never-retried') return sql.update(outbox, row.id!, { status: 'FAILED' });
      if (bug !== 'relay-ignores-failed-send') throw error;
    }
    await (onSent === 'mark' ? sql.update(outbox, row.id!, { status: 'SENT' }) : sql.delete(outbox, row.id!));
  };
  return inPages(async () => {
    const rows = await db.transaction(async (sql) => {
      const page = await sql.select(outbox, selection);
      for (const row of page) await relayRow(sql, row);
      return page;
    });
    if (bug === 'relay-marks-before-send') for (const row of rows) await send(row);
    return rows;
  });
}

/** Deletes a row only when its work is done. The row's lock keeps a second sweeper away. */
export function sweep(instance: Instance): Promise<void> {
  const { service, stage, names } = instance;
  const deletesFirst = stage.bug === 'sweeper-deletes-first';
  const retry = (row: Row) => work(instance, [{ value: JSON.stringify(row) }]);
  return inPages(async () => {
    const rows = await service.db.transaction(async (sql) => {
      const page = await sql.select(names.retries, { limit: PAGE_SIZE, locks: true });
      for (const row of page) {
        if (!deletesFirst) await retry(row);
        await sql.delete(names.retries, row.id!);
      }
      return page;
    });
    if (deletesFirst) for (const row of rows) await retry(row);
    return rows;
  });
}

async function inPages(handlePage: () => Promise<readonly Row[]>): Promise<void> {
  try {
    for (let isFull = true; isFull;) isFull = (await handlePage()).length === PAGE_SIZE;
  } catch (error) {
    throwIfFatal(error);
  }
}
