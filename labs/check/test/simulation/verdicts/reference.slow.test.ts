// What messages do one at a time is what they must do in a burst, unless the service merely batches them.
import { describe, expect, test } from 'vitest';
import type { ServiceCheck } from '../../../service/options.ts';
import { charge, consuming, type Order, ordersIn } from '../parts.ts';
import type { Script, Service } from '../script.ts';
import { simulate } from '../simulate.ts';

type BatchHandler = (service: Service, orders: Order[]) => Promise<unknown>;

const check = (script: Script, more: ServiceCheck = {}) => simulate(script, { faults: 'slow-call', ...more });

function batching(handle: BatchHandler, sizeMin = 1, waitMs = 0): Script {
  return async (service) => {
    const consumer = service.consumer();
    for (;;) {
      const orders: Order[] = [];
      const flushAtMs = service.now() + waitMs;
      do orders.push(...ordersIn(...(await consumer.poll())));
      while (orders.length < sizeMin && service.now() < flushAtMs);
      if (orders.length > 0) await handle(service, orders).then(() => consumer.commit());
    }
  };
}

/** Each handler is correct if it runs alone. `isBusy` says whether another one was running when it began. */
const RACES: Record<string, [string, (service: Service, order: Order, isBusy: boolean) => Promise<unknown>]> = {
  'drops the loser of a lock': ['charges', async (service, order, isBusy) => isBusy || charge(service, order)],
  'records the request, and drops the loser of a lock': [
    'charges',
    async (service, order, isBusy) => (await service.db.claim('requests', order)) && !isBusy && charge(service, order),
  ],
  'calls an API only for the winner': [
    'POST /orders',
    async ({ http }, order, isBusy) => isBusy || http.post('/orders', order),
  ],
  'stores an account without its role': [
    'accounts.role',
    ({ db }, { id }, isBusy) => db.claim('accounts', { id, ...(!isBusy && { role: 'member' }) }),
  ],
  'skips the update that sets the role': [
    'accounts.role',
    async ({ db }, { id }, isBusy) =>
      (await db.claim('accounts', { id, role: 'none' })) && !isBusy && db.update('accounts', id, { role: 'member' }),
  ],
  'reads a balance and writes it back': [
    'accounts.balance',
    async ({ db }, { id, amount }) => {
      const [account] = await db.select('accounts');
      await db.claim('inbox', { id });
      await db.upsert('accounts', { id: 'main', balance: Number(account?.balance ?? 0) + amount });
    },
  ],
};

describe.for(Object.entries(RACES))('a service that %s', ([name, [effect, handle]]) => {
  test('loses messages without any fault, also in a replay', async () => {
    const script = batching((service, orders) => Promise.all(orders.map((each, at) => handle(service, each, at > 0))));
    const { violations } = await check(script, { profile: 'quick' });
    // A loser that sends no request shows no overlap.
    const causeId = /^(drops|calls)/.test(name) ? 'only-together' : 'race';
    const lost = { kind: 'lost', fault: 'none', effect, causeId, reproduced: 3, messages: 2 };
    expect(violations).toMatchObject([lost]);
    expect(violations[0]!.headline).toContain('without any fault');
    expect((await check(script, { replay: violations[0]!.replay })).violations).toMatchObject([lost]);
  });

  test('passes with one handler at a time', async () => {
    const result = await check(consuming((service, order) => handle(service, order, false)));
    expect(result).toMatchObject({ verdict: 'pass', warnings: [] });
    expect(result.outOfReach.join()).not.toContain('from batches');
  });
});

test('a sum that falls short in only one burst makes the check inconclusive, because that order may be free', async () => {
  const script = batching(async ({ db }, orders) => {
    for (const { id } of orders)
      if (await db.claim('inbox', { id })) await db.add('accounts', 'main', 'balance', id.endsWith('0009') ? 0 : 5);
  });
  const reason = expect.stringMatching(/accounts.balance changed by \+50 in place of \+55/);
  expect(await check(script)).toMatchObject({ verdict: 'inconclusive', reason });
});

test('the steps of a sequence that are applied in reverse within a batch are out of order', async () => {
  const script = batching(async ({ db }, steps) => {
    for (const step of steps.toReversed()) await db.upsert('orders', step);
  });
  const sequence = ['new', 'paid'].map((state) => ({ message: JSON.stringify({ id: '{id}', state }) }));
  const { violations } = await check(script, { message: undefined, sequence });
  expect(violations).toMatchObject([{ kind: 'reordered', fault: 'none' }]);
});

describe('batching is no finding', () => {
  const each =
    (fieldsOf: (orders: Order[], at: number) => Record<string, string | number> = () => ({})): BatchHandler =>
    async ({ db }, orders) => {
      for (const [at, order] of orders.entries()) await db.claim('charges', { ...order, ...fieldsOf(orders, at) });
    };
  const andThen =
    (handle: BatchHandler): BatchHandler =>
    (service, orders) =>
      each()(service, orders).then(() => handle(service, orders));

  test.for<[string, string, BatchHandler]>([
    ['one request', 'pass', ({ http }, orders) => http.post('/bulk', orders)],
    [
      'one row',
      'pass',
      ({ db }, orders) => db.insert('files', { body: orders.map(({ id }) => id).join(), lines: orders.length }),
    ],
    ['one increment', 'pass', andThen(({ db }, { length }) => db.add('accounts', 'main', 'balance', 5 * length))],
    ['its size in each row', 'pass', each(({ length }) => ({ siblings: length }))],
    ['a handler for each row', 'pass', each((_, at) => ({ via: `pool-${at}` }))],
    [
      'one transaction, and why it came',
      'pass',
      ({ db }, orders) =>
        db.transaction(async (sql) => {
          for (const order of orders)
            await sql.claim('charges', { ...order, flush: orders.length > 2 ? 'full' : 'timer' });
        }),
    ],
    ['a row without an id', 'inconclusive', andThen(({ db }) => db.insert('loads', { result: 'ok' }))],
    ['a row with its last id', 'inconclusive', andThen(({ db }, all) => db.insert('loads', { upto: all.at(-1)!.id }))],
    ['a counter', 'inconclusive', andThen(({ db }) => db.add('stats', 'main', 'loads', 1))],
  ])('with %s for a batch: %s', async ([, verdict, handle]) => {
    const result = await check(batching(handle));
    expect(result).toMatchObject({ verdict, violations: [], warnings: [] });
    for (const { status, reason } of result.unjudged)
      if (status === 'unaccounted') expect(reason).toContain('each batch');
  });

  test.for([
    ['a slow timer', Infinity, 8000],
    ['a full batch', 2, 15_000],
  ] as const)('and a service that waits for %s is learned from batches', async ([, size, ms]) => {
    const { verdict, outOfReach } = await check(batching(each(), size, ms));
    expect(verdict).toBe('pass');
    expect(outOfReach).toContainEqual(expect.stringContaining('learned the effects from batches'));
  });
});

test('a value that also varies among single messages is set aside, although the first ones agreed', async () => {
  let count = 0;
  const script = consuming(({ db }, { id }) => db.claim('tickets', { id, prize: ++count % 8 === 0 ? 'mug' : 'none' }));
  expect(await check(script)).toMatchObject({ verdict: 'pass', unjudged: [{ name: 'tickets.prize' }] });
});

test('a first message that is slow, as on a cold start, does not cost the reference', async () => {
  let coldMs = 10_000;
  const script = consuming(async (service, order) => {
    await service.db.select('charges', { where: { id: order.id } });
    await service.sleep(coldMs).then(() => (coldMs = 0));
    await charge(service, order);
  });
  const { verdict, outOfReach, seconds } = await check(script);
  expect([verdict, outOfReach.join().includes('from batches')]).toEqual(['pass', false]);
  expect(seconds).toBeLessThan(60);
});
