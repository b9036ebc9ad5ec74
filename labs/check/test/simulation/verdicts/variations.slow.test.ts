import { expect, test } from 'vitest';
import { SHORT_WAITS } from '../pairs.ts';
import { charge, consuming, type Handler, ordersIn, retry, subscribing } from '../parts.ts';
import type { Script } from '../script.ts';
import { simulate } from '../simulate.ts';

/** The statements of `existsById()` and `save()`, among other reads. */
const saving =
  (isBuggy: boolean, tables: readonly string[]): Handler =>
  ({ db }, { id, amount }) =>
    db.transaction(async (sql) => {
      const found: boolean[] = [];
      for (const table of tables) {
        const { length } = await sql.select(table, { where: { id } });
        if (table === 'inbox') found.push(length > 0);
        if (found[0]) return;
      }
      if ((isBuggy && found[1]) || (await sql.claim('inbox', { id })))
        await sql.add('stock', 'pen', 'reserved', amount);
    });

const failingOpen = (isBuggy: boolean): Script =>
  consuming(async ({ db }, { id, amount }) => {
    const rows = await db
      .select('charges', { where: { order_id: id } })
      .catch((error) => (isBuggy ? [] : Promise.reject(error)));
    if (rows.length === 0) await db.insert('charges', { order_id: id, amount });
  });

/** Deletes the row of a tombstone, and dead-letters other bad records. */
const settingAside =
  (onError: 'abandons' | 'hangs') =>
  (isBuggy: boolean): Script =>
  async (service) => {
    const [consumer, producer] = [service.consumer(), service.producer({ deliveryTimeoutMs: 0 })];
    for (;;) {
      const records = await consumer.poll();
      for (const { key, value } of records) {
        const [order] = ordersIn({ value });
        const setAside = () =>
          value === null ? service.db.delete('charges', key!) : producer.send('orders.dlq', value);
        if (order !== undefined) await retry(service, () => charge(service, order));
        else if (!isBuggy) await retry(service, setAside);
        else if (await setAside().catch(() => onError === 'abandons' || new Promise(() => {}))) break;
      }
      if (records.length > 0) await consumer.commit();
    }
  };

test.for<[string, (isBuggy: boolean) => Script, string, string, string, string?]>([
  [
    'a pause between two reads',
    (is) => consuming(saving(is, ['inbox', 'inbox'])),
    'zombie',
    'duplicated',
    'stale-check',
  ],
  [
    'a pause among four reads',
    (is) => subscribing(saving(is, ['prices', 'inbox', 'inbox', 'holds'])),
    'zombie',
    'duplicated',
    'stale-check',
    'rabbitmq',
  ],
  ['a failed lookup for a copy', failingOpen, 'duplicate,server-error', 'duplicated', 'failed-deduplication'],
  ['a failed dead letter', settingAside('abandons'), 'poison,lasting-error', 'lost', 'failed-bad-record'],
  [
    'a failed deletion for a tombstone',
    settingAside('hangs'),
    'poison,dependency-error,tombstone',
    'stuck',
    'failed-bad-record',
  ],
])('%s fails the bug, replays, and passes the fix', async ([, script, faults, kind, causeId, broker]) => {
  const check = { ...SHORT_WAITS, faults, ...(broker && { broker }) };
  const { violations } = await simulate(script(true), check);
  expect(violations).toMatchObject([{ kind, causeId }]);
  expect((await simulate(script(true), { ...check, replay: violations[0]!.replay })).violations).toMatchObject([
    { causeId },
  ]);
  expect(await simulate(script(false), check)).toMatchObject({ verdict: 'pass', warnings: [] });
});
