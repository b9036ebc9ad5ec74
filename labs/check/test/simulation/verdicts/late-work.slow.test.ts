import { describe, expect, test } from 'vitest';
import type { ServiceCheck } from '../../../service/options.ts';
import { charge, consuming, type Order, ordersIn } from '../parts.ts';
import type { Script } from '../script.ts';
import { simulate } from '../simulate.ts';

const INTERVAL_MS = 10_000;
/** The other faults keep the first instance running until its timer fires. */
const CHECK: ServiceCheck = { faults: ['duplicate', 'slow-call', 'leader-change', 'hold-then-kill'] };

const storing = consuming((service, order) =>
  service.db.transaction(
    async (sql) => (await sql.claim('charges', order)) && sql.claim('jobs', { id: order.id, state: 'new' }),
  ),
);

function relaying(marksFirst: boolean, intervalMs = INTERVAL_MS): Script {
  return (service) => {
    const producer = service.producer();
    void service.every(intervalMs, async () => {
      for (const { id } of await service.db.select('jobs', { where: { state: 'new' } })) {
        if (marksFirst) await service.db.update('jobs', id!, { state: 'sent' });
        await producer.send('invoices', JSON.stringify({ id }));
        if (!marksFirst) await service.db.update('jobs', id!, { state: 'sent' });
      }
    });
    return storing(service);
  };
}

describe('a relay that first polls after the run without faults', () => {
  test.for([1, 2])('has its output judged, with %i jobs', async (jobs) => {
    const { verdict, effects } = await simulate(relaying(false), { ...CHECK, jobs });
    expect(verdict).toBe('pass');
    expect(effects).toContainEqual(expect.objectContaining({ name: 'topic invoices' }));
    expect(effects).toContainEqual(expect.objectContaining({ name: 'jobs.state', perMessage: '= sent' }));
  });

  test('loses a row that it marks before it sends, and does so again in a replay', async () => {
    const { violations } = await simulate(relaying(true), CHECK);
    expect(violations).toMatchObject([{ kind: 'lost', effects: ['topic invoices'] }]);
    const replayed = await simulate(relaying(true), { ...CHECK, replay: violations[0]!.replay });
    expect(replayed.violations).toMatchObject([{ kind: 'lost' }]);
  });

  test('does not extend the time limit', async () => {
    const result = await simulate(relaying(false), { ...CHECK, timeLimit: 40 });
    expect(result).toMatchObject({ verdict: 'inconclusive', reasonId: 'time-limit', seconds: 40 });
  });

  test('is not seen by a shorter check, whose limits say how long an instance ran', async () => {
    const { limits } = await simulate(relaying(false), { faults: ['kill-before'] });
    expect(limits.uptimeSeconds).toBeGreaterThan(4);
    expect(limits.uptimeSeconds).toBeLessThan(INTERVAL_MS / 1000);
  });
});

// The timer may fire between two batches, after the last one, during a fault, or while mqlab reads the effects.
test.for([2500, 3500, 5500, 5700, 6000, 6500, 8000])('a relay that polls every %i ms is learned whole', async (ms) => {
  const { verdict, effects } = await simulate(relaying(false, ms), { faults: ['duplicate'] });
  expect(verdict).toBe('pass');
  expect(effects).toContainEqual(expect.objectContaining({ name: 'jobs.state', perMessage: '= sent' }));
});

test("a relay's duplicate is attributed to its failed call, although a later run finds it", async () => {
  const script: Script = (service) => {
    const relay = async (): Promise<void> => {
      for (const { id } of await service.db.select('jobs', { where: { state: 'new' } })) {
        if ((await service.http.post('/mail', { id })) !== 200) return;
        await service.db.update('jobs', id!, { state: 'sent' });
      }
    };
    void service.every(8000, () => relay().catch(() => {}));
    return storing(service);
  };
  const { violations } = await simulate(script, { faults: ['duplicate', 'dependency-error'], expect: 'exactly-once' });
  expect(violations).toMatchObject([{ kind: 'duplicated', fault: 'dependency-error@DB#4' }]);
  expect(violations[0]!.story.map(({ text }) => text).join('\n')).toMatch(/POST \/mail.*UPDATE jobs.*failed/s);
  expect(await simulate(script, { expect: 'exactly-once', replay: violations[0]!.replay })).toMatchObject({
    verdict: 'fail',
  });
});

test('a status that a worker changes on a slow timer is not a loss', async () => {
  const script: Script = (service) => {
    void service.every(INTERVAL_MS, async () => {
      for (const { id } of await service.db.select('jobs', { where: { state: 'new' } }))
        await service.db.update('jobs', id!, { state: 'done' });
    });
    return storing(service);
  };
  const { verdict, effects } = await simulate(script, { faults: ['broker-outage'] });
  expect(verdict).toBe('pass');
  expect(effects).toContainEqual(expect.objectContaining({ name: 'jobs.state', perMessage: '= done' }));
});

describe('mails that wait in memory for a slow timer', () => {
  const script: Script = (service) => {
    const waiting: Order[] = [];
    void service.every(INTERVAL_MS, async () => {
      for (const order of waiting.splice(0)) await service.http.post('/mail', order);
    });
    return consuming((_, order) => charge(service, order).then(() => waiting.push(order)))(service);
  };
  const faults = ['kill-before', 'broker-outage'];

  test('are lost in a crash', async () => {
    const { violations } = await simulate(script, { faults });
    expect(violations).toMatchObject([{ kind: 'lost', effects: ['POST /mail'] }]);
  });

  test('are not waited for if they are ignored', async () => {
    const { verdict, seconds } = await simulate(script, { faults, ignore: ['POST /mail'] });
    expect(verdict).toBe('pass');
    expect(seconds).toBeLessThan(4 * (INTERVAL_MS / 1000));
  });
});

test('a slow handler that commits first loses its message', async () => {
  const script: Script = async (service) => {
    const consumer = service.consumer();
    for (;;)
      for (const record of await consumer.poll()) {
        await consumer.commit([record]);
        await service.sleep(INTERVAL_MS).then(() => charge(service, ordersIn(record)[0]!));
      }
  };
  const { violations } = await simulate(script, { profile: 'quick' });
  expect(violations).toMatchObject([{ kind: 'lost', causeId: 'commit-first' }]);
});

test('a flush every 60 s gets a verdict with the option that its setup error names', async () => {
  const script: Script = async (service) => {
    const consumer = service.consumer();
    for (;;) {
      const buffer: Order[] = [];
      for (const flushAtMs = service.now() + 60_000; service.now() < flushAtMs;)
        buffer.push(...ordersIn(...(await consumer.poll())));
      for (const order of buffer) await charge(service, order);
      await consumer.commit();
    }
  };
  const faults = ['dependency-error'];
  await expect(simulate(script, { faults })).rejects.toThrow('raise --stuck-timeout (20 s)');
  expect(await simulate(script, { faults, stuckTimeout: 70 })).toMatchObject({ verdict: 'pass' });
});

test('a write that only a redelivery causes does not start the check again', async () => {
  const rewinding: Script = async (service) => {
    const consumer = service.consumer();
    for (;;)
      for (const order of ordersIn(...(await consumer.poll())))
        if (!(await service.db.claim('charges', order))) await service.db.update('charges', order.id, { amount: 5 });
  };
  const progress: string[] = [];
  const { verdict } = await simulate(rewinding, {
    faults: ['kill-before'],
    onProgress: ({ text }) => progress.push(text),
  });
  expect(verdict).toBe('pass');
  expect(progress.filter((text) => text.startsWith('learning again'))).toEqual([]);
});
