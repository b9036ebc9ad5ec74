/** One bug is one finding: its effects, its entry of `accept`, its story and its cause. */
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import type { ServiceCheck } from '../../../service/options.ts';
import { entriesToPaste } from '../../../service/report/acceptance.ts';
import { effectRows } from '../../../service/report/wording.ts';
import type { ServiceResult } from '../../../service/result.ts';
import { SHORT_WAITS } from '../pairs.ts';
import { charge, chargeAgain, consuming, type Order, ordersIn, retry } from '../parts.ts';
import type { Script, Service } from '../script.ts';
import { simulate } from '../simulate.ts';

const check = (script: Script, options: ServiceCheck) => simulate(script, { ...SHORT_WAITS, ...options });
const pasted = (result: ServiceResult) => parse(entriesToPaste(result).replaceAll('""', 'Known')).accept;
const causesOf = ({ violations }: ServiceResult) => violations.map(({ kind, causeId }) => `${kind} ${causeId}`);

async function store(service: Service, order: Order): Promise<void> {
  await service.db.claim('orders', { ...order, status: 'paid', currency: 'EUR' });
  await service.db.claim('audit', { id: order.id });
  await service.sleep(40);
}

describe('a lost row with its columns', () => {
  const swallowing = consuming((service, order) => store(service, order).catch(() => {}));
  const options = { faults: ['dependency-error'] };

  test('is one line of the table and one entry, with which the next check passes', async () => {
    const result = await check(swallowing, options);
    expect(result.effects).toHaveLength(5);
    expect(effectRows(result).map(([name]) => name)).toEqual(['orders and 3 columns', 'audit']);
    expect(pasted(result)).toEqual([{ kind: 'lost', effects: ['orders', 'audit'], reason: 'Known' }]);
    const next = await check(swallowing, { ...options, accept: pasted(result) });
    expect(next).toMatchObject({ verdict: 'pass', accepted: [{ status: 'occurred' }] });
  });

  test('is not covered by an entry with the exact name of the row, or by one for another table', async () => {
    const accept = [
      { kind: 'lost', effect: 'orders', reason: 'Known' },
      { kind: 'lost', effects: ['audit', 'order'], reason: 'Known' },
    ] as const;
    const { violations } = await check(swallowing, { ...options, accept });
    expect(violations[0]!.effects).toEqual(['orders.amount', 'orders.status', 'orders.currency']);
  });
});

describe('a loss that spares an effect', () => {
  const options = {
    faults: ['dependency-error', 'lasting-error'],
    dependencies: { DB: 'postgres://a@127.0.0.1:5432/a' },
  };
  // A single failure of the database is retried, so the first loss is only the mail.
  const mailing = (givesUp: boolean) =>
    consuming(async (service, order) => {
      let isStored = true;
      await retry(
        service,
        () => charge(service, order),
        (_, attempts) => !(isStored = !givesUp || attempts < 3),
      );
      if (isStored) await service.http.post('/mail', order).catch(() => {});
    });

  test('is followed to the other effects that the service loses, so that its entry has them all', async () => {
    const result = await check(mailing(true), options);
    expect(result.violations.map(({ effect }) => effect)).toEqual(['POST /mail']);
    expect(result.violations[0]!.effects).toContain('charges');
    expect((await check(mailing(true), { ...options, accept: pasted(result) })).verdict).toBe('pass');
  });

  test('does not get an entry for an effect that the service keeps', async () => {
    expect(pasted(await check(mailing(false), options))).toEqual([
      { kind: 'lost', effect: 'POST /mail', reason: 'Known' },
    ]);
  });
});

describe("a finding that needs a producer's duplicate", () => {
  const sequence = ['new', 'disabled', 'enabled'].map((state) => ({ message: JSON.stringify({ id: '{id}', state }) }));
  const applying =
    (isParallel: boolean): Script =>
    async (service) => {
      const consumer = service.consumer();
      for (;;) {
        const changes = ordersIn(...(await consumer.poll()));
        const write = async (chunk: Order[]) => {
          for (const change of chunk) await service.db.upsert('nodes', change);
        };
        const size = isParallel ? 50 : Infinity;
        const starts = changes.flatMap((_, at) => (at % size === 0 ? at : []));
        await Promise.all(starts.map((at) => write(changes.slice(at, at + size))));
        if (changes.length > 0) await consumer.commit();
      }
    };
  const options = { message: undefined, sequence, faults: ['duplicate', 'backlog'] };

  test('does not hide another cause of the same kind, which comes first', async () => {
    const found = causesOf(await check(applying(true), options));
    expect(found).toEqual(['reordered concurrent-handler', 'reordered stale-overwrite']);
  });

  test('is the only one of a service without that bug', async () => {
    expect(causesOf(await check(applying(false), options))).toEqual(['reordered stale-overwrite']);
  });

  test('is not what overtaking in the same run is, so that gets no second finding', async () => {
    const racing: Script = async (service) => {
      const consumer = service.consumer();
      for (;;) {
        const orders = ordersIn(...(await consumer.poll()));
        const started: Promise<void>[] = [];
        // On a slow network, the others pass the first order, which makes more calls.
        for (const order of orders) {
          const lookups = async () => {
            for (let left = order === orders[0] ? 4 : 0; left > 0; left--)
              await service.db.select('charges', { limit: 1 });
          };
          const work = retry(service, async () => {
            await lookups();
            if ((await service.http.post('/mail', order)) !== 200) throw new Error('Not sent');
          });
          started.push(work);
          await Promise.race([work, service.sleep(30)]);
        }
        await Promise.all(started);
        if (orders.length > 0) await consumer.commit();
      }
    };
    const options = { ordered: true, faults: ['duplicate', 'dependency-error'] };
    expect((await check(racing, options)).violations.map(({ kind }) => kind)).toEqual(['reordered']);
  });

  test.for([1, 2])('is not reported again for a redelivery, with %i jobs', async (jobs) => {
    const result = await check(consuming(chargeAgain), { faults: ['duplicate', 'kill-after', 'lost-response'], jobs });
    expect(causesOf(result)).toEqual(['duplicated no-deduplication']);
  });
});

test("a rule's kill is not blamed on the fault in whose run it came", async () => {
  // After the run without faults, it begins to commit first.
  const script: Script = async (service) => {
    const consumer = service.consumer();
    for (;;) {
      const records = await consumer.poll();
      const isEarly = records.some(({ offset }) => offset > 22);
      if (isEarly) await consumer.commit(records);
      for (const order of ordersIn(...records)) await charge(service, order);
      if (records.length > 0 && !isEarly) await consumer.commit(records);
    }
  };
  const { violations, runs } = await check(script, { faults: ['duplicate', 'hold-then-kill'] });
  expect(violations).toMatchObject([{ kind: 'lost', fault: 'hold-then-kill@DB#1', causeId: 'commit-first' }]);
  expect(runs.filter(({ outcome }) => outcome === 'fail').map(({ kind }) => kind)).toEqual(['hold-then-kill']);
});

test('a headline names only the messages that its story follows, and counts the others', async () => {
  const dropping: Script = async (service) => {
    const consumer = service.consumer();
    for (;;) {
      const records = await consumer.poll();
      for (const order of ordersIn(...records).slice(0, 20)) await charge(service, order);
      if (records.length > 0) await consumer.commit();
    }
  };
  const { ids, headline, story } = (await check(dropping, { faults: ['backlog'] })).violations[0]!;
  const idsIn = (text: string) => [...new Set(text.match(/order-\d+/g))];
  expect(headline).toMatch(/ and \d+ more /);
  expect(idsIn(headline!)).toEqual([ids[0]]);
  expect(idsIn(story.map(({ text }) => text).join())).toEqual([ids[0]]);
});
