import { describe, expect, test } from 'vitest';
import { consuming, retry } from '../parts.ts';
import { type Script, SEND, type Service } from '../script.ts';
import { simulate } from '../simulate.ts';

describe('a relay that reads the events after the last sequence number', () => {
  interface Design {
    /** Runs in the transaction of the nth caller, between its INSERT and its COMMIT. */
    readonly beforeCommit?: (service: Service, nth: number, callers: number) => unknown;
    /** The fix: a row lock makes transactions commit in the order of their sequence numbers. */
    readonly locks?: boolean;
  }
  const script =
    ({ beforeCommit, locks }: Design): Script =>
    async (service) => {
      const producer = service.producer();
      let [nth, callers, cursor] = [0, 0, 0];
      void service.serve(async (id) => {
        callers++;
        await service.db.transaction(async (db) => {
          if (locks) await db.upsert('locks', { id: 'events', taken: 1 });
          await db.insert('events', { order_id: id });
          await beforeCommit?.(service, ++nth, callers);
        });
        callers--;
      });
      for (; ; await service.sleep(300)) {
        // Only a delayed COMMIT shows the bug, because the relay pauses while callers overlap.
        for (const row of callers > 1 ? [] : await service.db.select('events')) {
          if (Number(row.id) <= cursor) continue;
          await producer.send('invoices', String(row.order_id));
          cursor = Number(row.id);
        }
      }
    };
  const options = { send: SEND, effectsTopic: 'invoices', faults: ['concurrent'], lateTimeout: '8s' };
  const LOST = [{ kind: 'lost', fault: 'concurrent@DB#1+1' }];

  test.for([2, 3, 4])('loses an event, although a poll came before COMMIT %i of the run without faults', async (at) => {
    const beforeCommit = (service: Service, nth: number) => nth === at && service.db.select('jobs');
    expect((await simulate(script({ beforeCommit }), options)).violations).toMatchObject(LOST);
  });

  test('loses an event, although the second caller stalls for 4 s', async () => {
    // The first 16 callers are those of the run without faults and of the burst.
    const beforeCommit = (service: Service, nth: number, callers: number) =>
      nth > 16 && callers === 2 && service.sleep(4000);
    expect((await simulate(script({ beforeCommit }), options)).violations).toMatchObject(LOST);
  });

  test('passes with a lock, and the result says that no transaction overtook another', async () => {
    const { verdict, warnings, outOfReach } = await simulate(script({ locks: true }), options);
    expect({ verdict, warnings }).toEqual({ verdict: 'pass', warnings: [] });
    expect(outOfReach).toContainEqual(expect.stringContaining('Commits out of order'));
  });
});

test('a retried increment without an id is a duplicate, although a poll precedes it only under faults', async () => {
  let [handled, baselineSize] = [0, Infinity];
  const script = consuming(async (service, order) => {
    await retry(service, () => service.db.claim('charges', order));
    if (++handled > baselineSize) await retry(service, () => service.db.select('jobs'));
    await retry(service, () => service.db.add('accounts', 'main', 'balance', 5));
  });
  // A consumer has no point for this kind, so the check ends after the run without faults.
  await simulate(script, { faults: ['concurrent'] });
  [handled, baselineSize] = [0, handled];
  const { violations } = await simulate(script, { faults: ['lost-response'] });
  expect(violations).toMatchObject([{ kind: 'duplicated', fault: 'lost-response@DB#1+1' }]);
});
