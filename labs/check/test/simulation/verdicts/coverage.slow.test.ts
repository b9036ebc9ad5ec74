import { beforeAll, describe, expect, test } from 'vitest';
import type { ServiceCheck } from '../../../service/options.ts';
import type { ServiceResult } from '../../../service/result.ts';
import { SHORT_WAITS } from '../pairs.ts';
import { charge, consuming, type Order, ordersIn, retry } from '../parts.ts';
import type { Script, Service } from '../script.ts';
import { simulate } from '../simulate.ts';
import { SqlError } from '../store/database.ts';

const OWED = ['dependency-error', 'lost-response', 'lasting-error'];
/** The messages of the run without faults, with those from which mqlab learns the effects. */
let baselineSize = 0;

beforeAll(async () => {
  // A consumer has no point for this kind, so the check ends after that run.
  await check(
    consuming((service, order) => charge(service, order).then(() => baselineSize++)),
    ['concurrent'],
  );
});

function check(script: Script, faults: string[], more: ServiceCheck = {}): Promise<ServiceResult> {
  return simulate(script, { ...SHORT_WAITS, faults, ...more });
}

function passedIn({ runs }: ServiceResult): string[] {
  return runs.flatMap(({ fault, outcome }) => (outcome === 'pass' ? fault : []));
}

/** Collects orders for 300 ms, handles them, and then commits. */
function batching(handle: (service: Service, orders: Order[]) => Promise<unknown>): Script {
  return async (service) => {
    const consumer = service.consumer();
    for (;;) {
      const records = await consumer.poll();
      if (records.length === 0) continue;
      await service.sleep(300);
      await handle(service, ordersIn(...records, ...(await consumer.poll(0))));
      await consumer.commit();
    }
  };
}

describe.for([
  ['no id', false],
  ['only the first id of a batch', true],
] as const)('a protocol that shows %s', ([, showsFirstId]) => {
  /** It always retries a failed login. */
  const sink = (attemptsMax: number): Script =>
    batching((service, orders) => {
      let attempts = 0;
      const write = () => service.writeBlock('charges', orders, { showsFirstId, onLogin: () => void attempts++ });
      return retry(service, write, () => attempts >= attemptsMax);
    });

  test.for(['dependency-error', 'lasting-error'])(
    '%s finds a sink that drops a batch whose write fails',
    async (kind) => {
      expect((await check(sink(1), [kind])).violations).toMatchObject([{ kind: 'lost' }]);
    },
  );

  test('a sink that retries passes, after a failed request, a lost response and a lasting error', async () => {
    const result = await check(sink(Infinity), OWED);
    expect(result).toMatchObject({ verdict: 'pass', warnings: [] });
    expect(passedIn(result)).toEqual(expect.arrayContaining(OWED.map((kind) => `${kind}@DB#0+3`)));
  });
});

test('a lasting error hits a write without an id, and not the read with the id before it', async () => {
  const counting = (attemptsMax: number): Script =>
    consuming(async (service, order) => {
      await retry(service, () => service.db.select('refunds', { where: { id: order.id } }));
      const add = () => service.db.add('totals', 'all', 'amount', order.amount);
      await retry(service, add, (_, attempts) => attempts >= attemptsMax);
      await service.sleep(100);
    });
  expect((await check(counting(3), ['lasting-error'])).violations).toMatchObject([{ kind: 'lost' }]);
  expect((await check(counting(Infinity), ['lasting-error'])).verdict).toBe('pass');
});

describe('a point that does not come again', () => {
  test('a redelivery in the run without faults creates no point', async () => {
    const rereading: Script = async (service) => {
      const consumer = service.consumer();
      const seen = new Set<string>();
      for (;;) {
        const records = await consumer.poll();
        const isNew = ordersIn(...records).some(({ id }) => !seen.has(id));
        for (const order of ordersIn(...records)) await charge(service, order).then(() => seen.add(order.id));
        if (isNew && seen.size <= baselineSize) for (const each of records.toReversed()) consumer.seek(each);
        else if (records.length > 0) await consumer.commit();
      }
    };
    const result = await check(rereading, OWED);
    expect(result.runs.filter(({ outcome }) => outcome !== 'pass')).toEqual([]);
    expect(Object.keys(result.points)).toEqual(['DB#1']);
  });

  /** Until its cache is warm, it reads before each write. */
  const warming = (isBuggy: boolean): Script => {
    let count = 0;
    return consuming(async (service, order) => {
      if (++count <= baselineSize) await service.db.select('refunds', { where: { id: order.id } });
      if (count <= baselineSize) return charge(service, order);
      await retry(
        service,
        () => charge(service, order),
        (error) => isBuggy && error instanceof SqlError,
      );
    });
  };

  test('its faults go to the next write to the dependency', async () => {
    expect((await check(warming(true), OWED)).violations).toMatchObject([
      { kind: 'lost', fault: 'lasting-error@DB#write' },
    ]);
    const result = await check(warming(false), [...OWED, 'kill-after']);
    expect(result.verdict).toBe('pass');
    expect(passedIn(result)).toEqual(expect.arrayContaining([...OWED, 'kill-after'].map((kind) => `${kind}@DB#write`)));
  });
});

describe('a dependency that is written, but never under a fault', () => {
  const sampling = (): Script => {
    let count = 0;
    return consuming(async (service, order) => {
      if (++count <= baselineSize) await service.db.claim('samples', order);
      while ((await service.http.post('/charges', order, { idempotencyKey: order.id })) >= 300)
        await service.sleep(200);
    });
  };

  test('makes the check inconclusive, however many other faults were tried', async () => {
    const result = await check(sampling(), ['dependency-error', 'lost-response', 'duplicate', 'downtime'], {
      ignore: ['samples'],
    });
    expect(result).toMatchObject({ verdict: 'inconclusive', reasonId: 'coverage' });
    expect(result.reason).toMatch(
      /^DB did not get a failed request or a lost response.*--faults=-dependency-error,-lost-response/,
    );
  });
});

test('the quick profile fails a write to each dependency, however many requests come before it', async () => {
  const reading = consuming(async (service, order) => {
    for (const table of 'abcde') await service.db.select(table, { where: { id: order.id } });
    await charge(service, order);
  });
  const result = await check(reading, ['-lasting-error', '-random', '-backlog'], { profile: 'quick' });
  expect(passedIn(result)).toContain('dependency-error@DB#6');
});

test('a heartbeat is owed no fault, and gives no point', async () => {
  const beating: Script = (service) => {
    void service.every(100, () => service.http.post('/heartbeat', {}).catch(() => {}));
    return consuming(charge)(service);
  };
  const result = await check(beating, ['dependency-error']);
  expect([result.verdict, result.runs.map(({ fault }) => fault)]).toEqual(['pass', ['dependency-error@DB#1']]);
});
