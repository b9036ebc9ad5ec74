// A message that may be in an outbox is announced at once, and gets its time before the next fault.
import { describe, expect, test } from 'vitest';
import type { CheckProgress, ServiceCheck } from '../../../service/options.ts';
import { summaryLines } from '../../../service/report/summary.ts';
import { HistoryCollector } from '../../../service/saved/collector.ts';
import { judgeAgain } from '../../../service/saved/judge-again.ts';
import { charge, consuming, type Order, ordersIn } from '../parts.ts';
import { type Script, SEND, type Service } from '../script.ts';
import { simulate } from '../simulate.ts';
import { VirtualClock } from '../virtual-clock.ts';

const FAULTS = ['dependency-error', 'lost-response', 'server-error', 'kill-after'];

/** Leaves a payout open if the bank fails. With `sweepMs`, it tries those again on a timer. */
function paying(sweepMs?: number): Script {
  const pay = async ({ db, http }: Service, id: string): Promise<void> => {
    if ((await http.post('/pay', { id }, { idempotencyKey: id }).catch(() => 0)) !== 200) return;
    await db.transaction(async (sql) => {
      if (await sql.claim('debits', { id })) await sql.add('accounts', 'main', 'balance', 5);
      await sql.update('payouts', id, { state: 'paid' });
    });
  };
  return (service) => {
    const sweep = async (): Promise<void> => {
      for (const { id } of await service.db.select('payouts', { where: { state: 'open' } }))
        await pay(service, `${id}`);
    };
    if (sweepMs !== undefined) void service.every(sweepMs, sweep);
    return consuming((_, { id }) => service.db.claim('payouts', { id, state: 'open' }).then(() => pay(service, id)))(
      service,
    );
  };
}

async function watched(script: Script, options: ServiceCheck = {}, stopsAt?: RegExp) {
  const [clock, stopper, collector] = [new VirtualClock(), new AbortController(), new HistoryCollector()];
  const lines: (CheckProgress & { seconds: number })[] = [];
  const onProgress = (progress: CheckProgress): void => {
    lines.push({ ...progress, seconds: clock.now() / 1000 });
    if (stopsAt?.test(progress.finding?.text ?? progress.text)) stopper.abort();
  };
  const result = await simulate(
    script,
    { faults: FAULTS, ...options, onProgress },
    { clock, collector, signal: stopper.signal },
  );
  return { result, lines, news: lines.filter(({ finding }) => finding), saved: collector.saved(result.reason) };
}

describe('a payout that stays open', () => {
  test('is announced within seconds, and fails the check before any other fault', async () => {
    const { result, lines, news } = await watched(paying());
    expect(result.violations).toMatchObject([{ kind: 'lost', reproduced: 3 }]);
    expect(result.overdue).toBeUndefined();
    expect(news[0]!.finding!.text).toMatch(/^order-\d+ is overdue after one failed call.*accounts\.balance/);
    const injected = lines.findLast(({ activity }) => activity?.type === 'injecting')!;
    expect(news[0]!.seconds - injected.seconds).toBeGreaterThan(0);
    expect(news[0]!.seconds - injected.seconds).toBeLessThan(5);
    expect(result.limits.lateSeconds).toBeCloseTo(90, -1);
  });

  test.for([
    ['Ctrl-C', {}, /overdue/],
    ['the time limit', { timeLimit: 60 }, undefined],
  ] as const)('is listed after %s, also by --judge', async ([, options, stopsAt]) => {
    const { result, saved } = await watched(paying(), options, stopsAt);
    const { id, effects } = result.overdue![0]!;
    expect(effects.toSorted()).toEqual(['POST /pay', 'accounts.balance', 'debits', 'payouts.state']);
    expect(summaryLines(result, '').join()).not.toMatch(/No violation|so far/);
    expect(result.runs.find(({ fault }) => fault === 'dependency-error@downstream#1')!.outcome).toBe('untried');
    for (const each of [result, judgeAgain(saved)]) {
      expect(each).toMatchObject({ verdict: 'inconclusive', reason: expect.stringContaining(`${id} is overdue`) });
      expect(each.effects.flatMap(({ name, observed }) => (observed === `overdue: ${id}` ? [] : name))).toEqual([
        'payouts',
      ]);
    }
  });

  test('is waited for only once if its loss is accepted', async () => {
    const accept = [
      { kind: 'lost', effects: ['POST /pay', 'accounts', 'debits', 'payouts'], reason: 'Known' },
    ] as const;
    const { result, news } = await watched(paying(), { accept });
    expect([result.verdict, result.overdue, news]).toEqual(['pass', undefined, []]);
    expect(result.seconds).toBeLessThan(2 * 90);
  });

  test('is not lost if a sweep comes after 60 s, and not every fault waits for that', async () => {
    const { result, news } = await watched(paying(60_000));
    expect(result).toMatchObject({ verdict: 'pass', warnings: [] });
    expect(news.at(-1)!.finding!.isWithdrawn).toBe(true);
    expect(result.seconds).toBeLessThan(4 * 60);
  });
});

test('an interrupted wait for an uncommitted message names it', async () => {
  const script = consuming((service, order) => charge(service, order).catch(() => service.sleep(1e9)));
  const { result } = await watched(script, {}, /backing off/);
  expect(result.effects[0]!.observed).toMatch(/^overdue: order-\d+ and \d+ more$/);
});

describe('work after the commit', () => {
  test.for([
    [1, ['stale-checkpoint']],
    [0, []],
  ] as const)('whose checkpoint is %i behind gives %j', async ([behind, causes]) => {
    const script: Script = async (service) => {
      const producer = service.producer();
      service.onSignal(['SIGTERM'], () => service.exit());
      void service.serve((id) => service.db.insert('events', { order_id: id }));
      let cursor = Number((await service.db.select('offsets'))[0]?.offset ?? 0);
      for (; ; await service.sleep(300))
        for (const row of await service.db.select('events', { where: { id: cursor + 1 } })) {
          await producer.send('changes', String(row.order_id));
          await service.db.upsert('offsets', { id: 'relay', offset: ++cursor - behind });
        }
    };
    const { verdict, warnings } = await simulate(script, { send: SEND, faults: 'downtime' });
    expect([verdict, warnings.map(({ causeId }) => causeId)]).toEqual(['pass', causes]);
  });

  test.for([
    [true, ['repeated-after-commit']],
    [false, []],
  ] as const)('in one service does not excuse another that keeps its batch (%s)', async ([keeps, causes]) => {
    const billing: Script = (service) => {
      const producer = service.producer();
      void service.every(500, async () => {
        for (const { id } of await service.db.select('outbox')) {
          await producer.send('invoices', JSON.stringify({ id }), `${id}`);
          await service.db.delete('outbox', id!);
        }
      });
      return consuming(({ db }, { id }) =>
        db.transaction(async (sql) => (await sql.claim('charges', { id })) && sql.claim('outbox', { id })),
      )(service);
    };
    const mailer: Script = async (service) => {
      let batch: Order[] = [];
      const flush = () => Promise.all(batch.map((order) => service.http.post('/mail', order)));
      service.onSignal(['SIGTERM'], () => flush().then(() => service.exit()));
      for (const consumer = service.consumer({ topics: ['invoices'], groupId: 'mailer' }); ;) {
        const orders = ordersIn(...(await consumer.poll()));
        if (orders.length === 0) continue;
        batch = orders;
        await flush().then(() => consumer.commit());
        if (!keeps) batch = [];
      }
    };
    const { verdict, warnings } = await simulate({ billing, mailer }, { faults: 'downtime' });
    expect([verdict, warnings.map(({ causeId }) => causeId)]).toEqual(['pass', causes]);
  });
});
