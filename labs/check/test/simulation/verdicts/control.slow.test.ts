import { describe, expect, test } from 'vitest';
import type { ServiceCheck } from '../../../service/options.ts';
import { HistoryCollector } from '../../../service/saved/collector.ts';
import { judgeAgain } from '../../../service/saved/judge-again.ts';
import { charge, chargeAgain, consuming, type Order, retry } from '../parts.ts';
import type { Script, Service } from '../script.ts';
import { simulate } from '../simulate.ts';
import type { Statements } from '../store/client.ts';

const FAULTS = 'duplicate,dependency-error,kill-after';

/** The saved history must give the same result. */
async function check(script: Script, options: Partial<ServiceCheck> = {}) {
  const collector = new HistoryCollector();
  const result = await simulate(script, { faults: FAULTS, ...options }, { collector });
  const again = judgeAgain(collector.saved(result.reason));
  expect(again.verdict).toBe(result.verdict);
  expect(again.violations.map(({ headline }) => headline)).toEqual(result.violations.map(({ headline }) => headline));
  return result;
}

type Step = (sql: Statements, order: Order, service: Service) => Promise<unknown>;
const rejectByStatus: Step = (sql, { id }) => sql.insert('orders', { id, status: 'rejected' });

/** Reserves one unit for each new order. */
function shop(units: number, { reject = rejectByStatus, onRepeat, job }: Partial<Record<string, Step>> = {}): Script {
  const handle: Step = async (sql, order, service) => {
    if (!(await sql.claim('inbox', { id: order.id }))) return onRepeat?.(sql, order, service);
    const [stock] = await sql.select('stock', { locks: 'wait' });
    if (Number(stock!.units) <= 0) return reject(sql, order, service);
    await sql.insert('orders', { id: order.id, status: 'reserved', at: new Date(service.wall()).toISOString() });
    await sql.add('stock', 'pen', 'units', -1);
  };
  return async (service) => {
    await service.db.claim('stock', { id: 'pen', units });
    await service.db.claim('wallets', { id: 'main', balance: 100 });
    if (job) service.every(1000, () => service.db.transaction((sql) => job(sql, undefined!, service)).catch(() => {}));
    await consuming((_, order) =>
      retry(service, () => service.db.transaction((sql) => handle(sql, order, service))).then(() => service.sleep(40)),
    )(service);
  };
}

test('a violation has both counts: with the fault, and without it', async () => {
  const [violation] = (await check(consuming(chargeAgain), { faults: 'duplicate' })).violations;
  expect(violation).toMatchObject({ reproduced: 3, attempts: 3, control: { reproduced: 0, attempts: 3 } });
  expect(violation!.headline).toMatch(/\(reproduced 3 of 3 times, 0 of 3 without the fault\)$/);
});

describe.for([
  ['orders.status = rejected', rejectByStatus],
  ['a write to backorders', (sql, { id }) => sql.insert('backorders', { id })],
] satisfies [string, Step][])('a shop whose later orders end with %s', ([marks, reject]) => {
  test('passes if the stock outlasts the faults that a pass needs, and the rest is a gap', async () => {
    const result = await check(shop(200, { reject }), { faults: `${FAULTS},backlog,outage` });
    expect(result).toMatchObject({ verdict: 'pass', warnings: [] });
    expect(result.discovered.join()).toContain(marks);
    const { tried, total } = result.faults;
    expect(result.gaps.join()).toMatch(new RegExp(`Only ${tried} of ${total} faults tested the write to .*--seed`));
  });

  test.for([8, 20, 30])('is inconclusive with %i units, and asks for more', async (units) => {
    const reason = expect.stringContaining('--seed');
    expect(await check(shop(units, { reject }))).toMatchObject({ verdict: 'inconclusive', reason });
  });
});

test('a shop that leaves no mark of a rejection is inconclusive, because that looks like a loss', async () => {
  const reason = expect.stringMatching(/even without a fault.*--seed/);
  expect(await check(shop(50, { reject: async () => {} }))).toMatchObject({ verdict: 'inconclusive', reason });
});

test('a topic for rejected orders is an outcome, although its first records follow a failure', async () => {
  // The stock runs out at the first failure.
  let isSoldOut = false;
  const script: Script = (service) => {
    const producer = service.producer();
    const reserve = async (sql: Statements, { id }: Order) => {
      const isNew = await sql.claim('orders', { id, status: isSoldOut ? 'backordered' : 'allocated' });
      if (isNew && !isSoldOut) await sql.add('stock', 'pen', 'reserved', 1);
      return (await sql.select('orders', { where: { id } }))[0]!.status;
    };
    const handle = async (order: Order) =>
      producer.send(`stock.${await service.db.transaction((sql) => reserve(sql, order))}`, JSON.stringify(order));
    return consuming((_, order) =>
      retry(
        service,
        () => handle(order),
        () => !(isSoldOut = true),
      ),
    )(service);
  };
  const result = await check(script, { faults: 'dependency-error' });
  expect(result).toMatchObject({ verdict: 'inconclusive', deadLetters: 0, unjudged: [] });
  expect(result.discovered.join()).toContain('orders.status = backordered, a write to topic stock.backordered');
});

test.for([
  ['no control shows it', Infinity],
  ['only a much later control shows it too', 3],
] as const)('another value under one fault is inconclusive if %s', async ([, startsMin]) => {
  let [starts, failures] = [0, 0];
  const script: Script = (service) => {
    starts++;
    return consuming((_, { id }) => {
      let tier = starts >= startsMin ? 'gold' : 'silver';
      const onError = () => ++failures === 1 && !(tier = 'gold');
      return retry(service, () => service.db.claim('orders', { id, tier }), onError).then(() => service.sleep(40));
    })(service);
  };
  expect((await check(script)).verdict).toBe('inconclusive');
});

test('a pass names a stock that was gone before the check', async () => {
  expect((await check(shop(0))).gaps.join()).toContain('Messages ended with orders.status = rejected');
});

test.for([27, 30, 35])('a duplicate is found although the %i units run out around it', async (units) => {
  const onRepeat: Step = (sql) => sql.add('stock', 'pen', 'units', -1);
  expect((await check(shop(units, { onRepeat }))).violations).toMatchObject([
    { kind: 'duplicated', effect: 'stock.units' },
  ]);
});

describe('a job that returns the stock of old orders', () => {
  const job: Step = async (sql, _, service) => {
    const below = { at: new Date(service.wall() - 15_000).toISOString() };
    for (const { id } of await sql.select('orders', { where: { status: 'reserved' }, below, locks: true })) {
      await sql.update('orders', id!, { status: 'expired' });
      await sql.add('stock', 'pen', 'units', 1);
    }
  };

  test('is no violation, and the stock is still judged', async () => {
    const result = await check(shop(1e6, { job }), { faults: `${FAULTS},outage` });
    expect(result).toMatchObject({ verdict: 'pass', warnings: [] });
    expect(result.discovered.join()).toContain('later end with orders.status = expired');
    expect(result.effects.map(({ name }) => name)).toContain('stock.units');
  });

  test('does not hide a duplicate', async () => {
    const onRepeat: Step = async (sql, _, service) => service.now() > 20_000 && sql.add('stock', 'pen', 'units', -1);
    expect((await check(shop(1e6, { job, onRepeat }), { faults: `${FAULTS},kill-before` })).verdict).toBe('fail');
  });
});

describe('an amount that depends on earlier messages', () => {
  const earn = async (sql: Statements) => {
    const [account] = await sql.select('accounts', { locks: 'wait' });
    await sql.add('accounts', 'main', 'points', Number(account?.points ?? 0) < 40 ? 1 : 3);
  };

  test('passes with a gap if it shares the transaction that records the id', async () => {
    const result = await check(
      consuming(({ db }, { id }) => db.transaction(async (sql) => (await sql.claim('inbox', { id })) && earn(sql))),
    );
    expect(result.verdict).toBe('pass');
    expect(result.gaps.join()).toContain('No amount was expected in accounts.points');
  });

  test('does not pass if it has a separate transaction', async () => {
    const script = consuming(async ({ db }, { id }) => (await db.claim('inbox', { id })) && db.transaction(earn));
    expect((await check(script)).verdict).not.toBe('pass');
  });
});

describe('a write that only a repeated message makes', () => {
  test.for([
    ['wallets.balance', (sql, { amount }) => sql.add('wallets', 'main', 'balance', amount)],
    ['payouts', (sql, { id, amount }) => sql.insert('payouts', { order_id: id, amount })],
    ['POST /refunds', (_, order, { http }) => http.post('/refunds', order)],
  ] satisfies [string, Step][])('is a violation in %s', async ([effect, onRepeat]) => {
    expect((await check(shop(1e6, { onRepeat }), { faults: 'duplicate' })).violations).toMatchObject([
      { kind: 'duplicated', effect, causeId: 'extra-write', reproduced: 3, control: { reproduced: 0 } },
    ]);
  });

  test('is the cause if it undoes the first delivery', async () => {
    const onRepeat: Step = (sql) => sql.add('stock', 'pen', 'units', 1);
    expect((await check(shop(1e6, { onRepeat }), { faults: 'duplicate' })).violations).toMatchObject([
      { effect: 'stock.units', causeId: 'extra-write' },
    ]);
  });

  test.for([
    ['a log', (sql, { id, amount }) => sql.insert('skipped_orders', { order_id: id, amount })],
    ['a statistic', (sql) => sql.add('statistics', 'shop', 'duplicates', 1)],
  ] satisfies [string, Step][])('is none in %s', async ([, onRepeat]) => {
    expect((await check(shop(1e6, { onRepeat }), { faults: 'duplicate' })).verdict).toBe('pass');
  });
});

describe('a control does not excuse a service', () => {
  test('that rejects every order after an error, until it is restarted', async () => {
    const script: Script = (service) => {
      let status = 'reserved';
      const onError = () => !(status = 'rejected');
      return consuming((_, { id }) => retry(service, () => service.db.claim('orders', { id, status }), onError))(
        service,
      );
    };
    const [violation] = (await check(script)).violations;
    expect(violation).toMatchObject({ hasWrongValue: true, reproduced: 3, control: { reproduced: 0 } });
    expect(violation!.headline).toContain('stored a wrong value for');
  });

  test('whose messages share an Idempotency-Key even without a fault', async () => {
    let calls = 0;
    const script = consuming(({ http }, order) =>
      http.post('/charges', order, { idempotencyKey: `key-${Math.min(++calls, 30)}` }),
    );
    expect((await check(script, { dependencies: {} })).violations).toMatchObject([{ causeId: 'key-reused' }]);
  });

  test.for([
    ['waits for', 'stuck'],
    ['skips messages because of', 'lost'],
  ])('that %s a lock row that a crash has left', async ([, kind]) => {
    const script = consuming(async (service, order) => {
      while (!(await service.db.claim('locks', { id: 'ledger' }))) {
        if (kind === 'lost') return;
        await service.sleep(500);
      }
      await charge(service, order);
      await service.db.delete('locks', 'ledger');
    });
    const { violations } = await check(script, { faults: 'kill-after' });
    expect(violations).toMatchObject([{ kind, control: { reproduced: 1 } }]);
  });
});

test('a repeat waits as long as a retry has been seen to take', async () => {
  let failures = 0;
  const script: Script = async (service) => {
    const { db } = service;
    service.every(1000, async () => {
      const below = { due_at: new Date(service.wall()).toISOString() };
      for (const { id } of await db.select('retries', { below }).catch(() => []))
        await retry(service, () =>
          charge(service, { id: String(id), amount: 5 }).then(() => db.delete('retries', id!)),
        );
    });
    const later = (id: string) => db.claim('retries', { id, due_at: new Date(service.wall() + 10_000).toISOString() });
    // Only the second failure loses its message.
    await consuming((_, order) =>
      db
        .select('charges', { where: { id: order.id } })
        .then(() => charge(service, order))
        .catch(() => (++failures === 2 ? undefined : retry(service, () => later(order.id)))),
    )(service);
  };
  expect((await check(script, { faults: 'dependency-error' })).violations).toMatchObject([
    { kind: 'lost', reproduced: 0 },
  ]);
});
