import { describe, expect, test } from 'vitest';
import { initialProfile } from '../../../service/faults/profile.ts';
import type { ServiceCheck } from '../../../service/options.ts';
import type { ServiceResult } from '../../../service/result.ts';
import { baseline } from '../../../service/run/baseline.ts';
import { settingsOf } from '../../../service/setup/settings.ts';
import { Feed } from '../../../service/sources/feed.ts';
import { charge, consuming, type Handler, ordersIn, subscribing } from '../parts.ts';
import type { Script, Service } from '../script.ts';
import { openSimulatedRig, optionsFor, simulate } from '../simulate.ts';
import { VirtualClock } from '../virtual-clock.ts';

type Beat = (service: Service) => () => Promise<unknown>;

const CHECK: ServiceCheck = { faults: ['kill-before'], timeLimit: 300 };

const toTopic: Beat = (service) => {
  const producer = service.producer();
  return () => producer.send('status', JSON.stringify({ state: 'alive', at: service.now() }));
};
const toQueue: Beat = (service) => {
  const channel = service.channel();
  return () => channel.publish('status', JSON.stringify({ state: 'alive', at: service.now() }));
};
const overHttp: Beat = (service) => () => service.http.post('/events', { type: 'alive', at: service.now() });
const toTable: Beat = (service) => () => service.db.insert('samples', { load: Math.round(100 * service.random()) });

function beating(beat: Beat, everyMs: number, script: Script): Script {
  return (service) => {
    const send = beat(service);
    void service.every(everyMs, () => send().catch(() => {}));
    return script(service);
  };
}

function backgroundIn({ unjudged = [] }: ServiceResult): string[] {
  return unjudged.filter(({ reason }) => reason.startsWith('background')).map(({ name }) => name);
}

describe('traffic that no message caused', () => {
  test.for([
    ['topic status', toTopic, 1000],
    ['topic status', toTopic, 4000],
    ['queue status', toQueue, 1000],
    ['POST /events', overHttp, 100],
    ['POST /events', overHttp, 2000],
    ['samples', toTable, 1000],
    ['samples', toTable, 3000],
  ] as const)('to %s is listed, and the service passes (%#)', async ([name, beat, everyMs]) => {
    const isQueue = beat === toQueue;
    const script = beating(beat, everyMs, isQueue ? subscribing(charge) : consuming(charge));
    const result = await simulate(script, { ...CHECK, ...(isQueue && { broker: 'rabbitmq' }) });
    expect(result).toMatchObject({
      verdict: 'pass',
      warnings: [],
      effects: [{ name: 'charges' }, { name: 'charges.amount' }],
    });
    expect(backgroundIn(result)).toContain(name);
    expect(result.seconds).toBeLessThan(45);
  });

  test('is recognized when its first request comes only during the faults', async () => {
    const result = await simulate(beating(overHttp, 15_000, consuming(charge)), { faults: ['hang'] });
    expect(result).toMatchObject({ verdict: 'pass', warnings: [] });
    expect(backgroundIn(result)).toEqual(['POST /events']);
  });

  test.for([
    ['every shutdown', 'pass'],
    ['a shutdown after messages', 'inconclusive'],
  ])('may be an event at %s: %s', async ([, verdict]) => {
    const announcing: Script = (service) => {
      let count = verdict === 'pass' ? 1 : 0;
      service.onSignal(['SIGTERM', 'SIGINT'], async () => {
        if (count > 0) await service.http.post('/events', { type: 'offline' });
        return service.exit();
      });
      return consuming((_, order) => charge(service, order).then(() => count++))(service);
    };
    expect(await simulate(announcing, { faults: ['sigterm'] })).toMatchObject({ verdict, violations: [] });
  });

  test('gets no fault that is meant for the work of a message', async () => {
    const call: Handler = async ({ http }, order) => {
      if ((await http.post('/charges', order, { idempotencyKey: order.id })) >= 300) throw new Error('Not charged');
    };
    const slowly: Handler = (service, order) => call(service, order, undefined).then(() => service.sleep(300));
    const options = { dependencies: {}, faults: ['dependency-error'] };
    const { verdict, points } = await simulate(beating(overHttp, 100, consuming(slowly)), options);
    expect({ verdict, requests: Object.values(points) }).toEqual({ verdict: 'pass', requests: ['POST /charges'] });
  });

  test('does not delay the learning of a sequence whose listed effects include it', async () => {
    const script = beating(
      overHttp,
      1000,
      consuming(({ http }, order) => http.post('/events', order)),
    );
    const sequence = [1, 2].map((amount) => ({ message: JSON.stringify({ id: '{id}', amount }) }));
    const options = { ...CHECK, message: undefined, sequence, effectsHttp: true, expect: 'at-least-once' };
    const { verdict, seconds } = await simulate(script, { ...options, dependencies: {} } as ServiceCheck);
    expect(verdict).toBe('pass');
    expect(seconds).toBeLessThan(45);
  });

  test('does not hide a loss', async () => {
    const early: Script = async (service) => {
      for (const consumer = service.consumer(); ;) {
        const records = await consumer.poll();
        await consumer.commit(records);
        for (const order of ordersIn(...records)) await charge(service, order);
      }
    };
    const { violations } = await simulate(beating(toTopic, 1000, early), CHECK);
    expect(violations.map(({ kind }) => kind)).toEqual(['lost']);
  });

  test('may be the empty flushes of the route that gets the messages', async () => {
    const flushing: Script = async (service) => {
      for (const consumer = service.consumer(); ;) {
        await service.sleep(1000);
        const records = await consumer.poll(10);
        if ((await service.http.post('/bulk', ordersIn(...records))) >= 300) throw new Error('Not stored');
        await consumer.commit(records);
      }
    };
    const result = await simulate(flushing, { ...CHECK, dependencies: {} });
    expect(result).toMatchObject({ verdict: 'pass', warnings: [], effects: [{ name: 'POST /bulk' }] });
    expect(backgroundIn(result)).toEqual(['POST /bulk (without the id)']);
  });

  test('is no effect, so a service that does nothing else cannot be checked', async () => {
    const hoarding: Script = async (service) => {
      for (const consumer = service.consumer(); ;) await consumer.poll();
    };
    const check = simulate(beating(overHttp, 5000, hoarding), { ...CHECK, dependencies: {}, timeLimit: 120 });
    await expect(check).rejects.toThrow('found no effect');
  });

  test.for([
    ['has only control traffic', false],
    ['also gets messages', true],
  ] as const)('is told from messages in a transient queue that %s', async ([, hasMessages]) => {
    const script: Script = async (service) => {
      const channel = service.channel();
      await channel.declare('status', { isDurable: false });
      await channel.publish('status', 'online', { isPersistent: false });
      const report: Handler = (_, order) => channel.publish('status', JSON.stringify(order));
      return subscribing(hasMessages ? report : charge)(service);
    };
    const clock = new VirtualClock();
    const looksTransient = await clock.run(async () => {
      const rig = await openSimulatedRig(settingsOf(optionsFor(script, { broker: 'rabbitmq' })), script, clock);
      await baseline({ rig, feed: new Feed(rig), profile: initialProfile(20_000) }).finally(() => rig.close());
      return rig.broker.restart!.looksTransient;
    });
    expect(looksTransient).toBe(hasMessages);
  });
});

describe('requests without an id that messages cause', () => {
  test('are counted beside a heartbeat on the same route', async () => {
    const notify: Handler = (service, order) =>
      charge(service, order).then(() => service.http.post('/events', { type: 'charged' }));
    const { effects } = await simulate(beating(overHttp, 1000, consuming(notify)), { faults: ['duplicate'] });
    expect(effects).toContainEqual(expect.objectContaining({ name: 'POST /events', perMessage: '+1 request' }));
  });

  test('are counted if a slow worker sends them after the commit', async () => {
    const deferring: Script = (service) => {
      let due = 0;
      void service.every(1200, () => due > 0 && due-- && service.http.post('/sms', { text: 'Thank you' }));
      return consuming((_, order) => charge(service, order).then(() => due++))(service);
    };
    const { effects } = await simulate(deferring, { faults: ['lost-response'], profile: 'quick' });
    expect(effects.map(({ name }) => name)).toContain('POST /sms');
  });

  test('stay unaccounted for if they share a timer with empty flushes', async () => {
    const summing: Script = (service) => {
      let sum = 0;
      void service.every(1000, () =>
        service.http.post('/sums', sum > 0 ? [{ revenue: sum }] : []).then(() => (sum = 0)),
      );
      return consuming((_, order) => service.db.claim('charges', order).then(() => (sum += order.amount)))(service);
    };
    const { verdict, reason } = await simulate(summing, CHECK);
    expect({ verdict, reason }).toEqual({ verdict: 'inconclusive', reason: expect.stringContaining('POST /sums') });
  });

  test('stay unaccounted for if only a failure causes them', async () => {
    const alerting: Handler = (service, order) =>
      charge(service, order).catch((error) => service.http.post('/alerts', {}).then(() => Promise.reject(error)));
    const { verdict, reason } = await simulate(consuming(alerting), { faults: ['dependency-error'] });
    expect({ verdict, reason }).toEqual({ verdict: 'inconclusive', reason: expect.stringContaining('POST /alerts') });
  });
});

test('the output of a relay that first polls after 5 s is an effect', async () => {
  const relaying: Script = (service) => {
    const producer = service.producer();
    void service.every(5000, async () => {
      for (const { id } of await service.db.select('jobs')) {
        await producer.send('invoices', JSON.stringify({ id }));
        await service.db.delete('jobs', id!);
      }
    });
    return consuming((_, order) =>
      service.db.transaction(async (sql) => (await sql.claim('charges', order)) && sql.claim('jobs', order)),
    )(service);
  };
  const { verdict, effects } = await simulate(relaying, { faults: ['duplicate'] });
  expect({ verdict, effects: effects.map(({ name }) => name) }).toEqual({
    verdict: 'pass',
    effects: expect.arrayContaining(['topic invoices']),
  });
});

test('the run without faults ends although a heartbeat repeats the last id for ever', async () => {
  const reporting: Script = (service) => {
    let last = '';
    void service.every(1000, () => service.http.post('/status', { last }));
    return consuming((_, order) => charge(service, order).then(() => (last = order.id)))(service);
  };
  const result = await simulate(reporting, { ...CHECK, ignore: ['POST /status'] });
  expect(result).toMatchObject({ verdict: 'pass' });
});

describe('a check that reaches its time limit', () => {
  test('names the messages that it was waiting for, and shows the output', async () => {
    const hanging = consuming((service) => {
      service.log('waiting for the license server');
      return service.sleep(1_000_000);
    });
    expect(await simulate(hanging, { timeLimit: 10 })).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringMatching(/run without faults.* waiting for .*order-\d+ and 5 more/),
      output: ['waiting for the license server'],
    });
  });

  test('says that the service had not started', async () => {
    const { reason } = await simulate((service) => service.sleep(1_000_000), { timeLimit: 5 });
    expect(reason).toMatch(/waiting for .* to start/);
  });
});
