import { describe, expect, test } from 'vitest';
import { charge, consuming, type Order, ordersIn } from '../parts.ts';
import type { Script } from '../script.ts';
import { simulate } from '../simulate.ts';

const BACKLOG = { faults: ['backlog'] };

describe('a consumer that takes an empty partition of a Fetch response to be at its end', () => {
  const script =
    (isBuggy: boolean, handlerMs: number): Script =>
    async (service) => {
      const consumer = service.consumer({ onEmpty: (end) => isBuggy && consumer.seek(end) });
      for (;;) {
        const records = await consumer.poll();
        for (const order of ordersIn(...records))
          await service.db.claim('charges', order).then(() => service.sleep(handlerMs));
        await consumer.commit(records);
      }
    };

  test.for([
    ['an idle', 10, 0.5],
    ['a busy', 150, 20],
  ] as const)('loses messages on %s machine', async ([, handlerMs, latencyMs]) => {
    const { violations } = await simulate(script(true, handlerMs), BACKLOG, { latencyMs });
    expect(violations).toMatchObject([{ kind: 'lost', fault: 'backlog@start', causeId: 'unfetched' }]);
  });

  test('passes if it keeps its position', async () => {
    expect(await simulate(script(false, 150), BACKLOG)).toMatchObject({ verdict: 'pass', warnings: [] });
  });
});

describe('a consumer that writes its buffer every 4 s', () => {
  const script =
    (capacity: number): Script =>
    async (service) => {
      const consumer = service.consumer();
      for (;;) {
        const buffer: Order[] = [];
        for (const flushAtMs = service.now() + 4000; service.now() < flushAtMs;)
          buffer.push(...ordersIn(...(await consumer.poll())));
        for (const order of buffer.slice(0, capacity)) await service.db.claim('charges', order);
        if (buffer.length > 0) await consumer.commit();
      }
    };

  test('loses what does not fit into it', async () => {
    const { violations } = await simulate(script(400), BACKLOG);
    expect(violations).toMatchObject([{ kind: 'lost' }]);
  });

  test('gets a full backlog, because the timer is not time per message', async () => {
    const { verdict, limits, gaps } = await simulate(script(Infinity), BACKLOG);
    expect({ verdict, gaps, size: limits.backlogMessages }).toEqual({ verdict: 'pass', gaps: [], size: 600 });
  });
});

test('a backlog exceeds the prefetch limit', async () => {
  const script: Script = async (service) => {
    const channel = service.channel();
    await channel.declare('orders');
    await channel.consume('orders', { prefetch: 700 });
    for (;;) {
      for (const delivery of await channel.poll()) {
        await service.db.claim('charges', ordersIn(delivery)[0]!).then(() => service.sleep(5));
        channel.ack(delivery);
      }
    }
  };
  const { verdict, limits } = await simulate(script, { ...BACKLOG, broker: 'rabbitmq' });
  expect({ verdict, size: limits.backlogMessages }).toEqual({ verdict: 'pass', size: 840 });
});

test('a handler that a busy machine has slowed down still gets a full backlog', async () => {
  const slow = consuming((service, order) => charge(service, order).then(() => service.sleep(60)));
  expect(await simulate(slow, BACKLOG, { load: 10 })).toMatchObject({ gaps: [], limits: { backlogMessages: 600 } });
});

describe('an outage of the broker', () => {
  const forwarding =
    (deliveryTimeoutMs: number): Script =>
    async (service) => {
      const [consumer, producer] = [service.consumer(), service.producer({ deliveryTimeoutMs })];
      for (;;) {
        const records = await consumer.poll();
        for (const { key, value } of records) await producer.send('invoices', value, key).catch(() => {});
        if (records.length > 0) await consumer.commit().then(() => service.sleep(40));
      }
    };
  const options = { faults: ['broker-outage'], dependencies: {} };

  test('lasts for all of --outage without a break', async () => {
    const { violations, limits } = await simulate(forwarding(6000), { ...options, outage: '8s' });
    expect(violations).toMatchObject([{ kind: 'lost' }]);
    expect(limits).toMatchObject({ outageSeconds: 8, brokerOutageSeconds: 8 });
  });

  test('is reported with the length that it had', async () => {
    const { verdict, limits } = await simulate(forwarding(6000), options);
    expect({ verdict, limits }).toMatchObject({ verdict: 'pass', limits: { outageSeconds: 5 } });
  });
});
