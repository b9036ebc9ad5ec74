import { describe, expect, test } from 'vitest';
import { tokenOf } from '../../../service/setup/token.ts';
import type { Channel, Delivery } from '../amqp/channel.ts';
import type { ConsumerRecord } from '../kafka/consumer.ts';
import { ordersIn } from '../parts.ts';
import type { Script, Service } from '../script.ts';
import { simulate } from '../simulate.ts';

const HANG = { faults: ['hang'], dependencies: {}, expect: 'at-least-once' } as const;
const CLEAN = { verdict: 'pass', warnings: [] };

async function render(service: Service, message: Delivery | ConsumerRecord): Promise<void> {
  for (const order of ordersIn(message)) await service.http.post('/render', order);
}

describe('a call hangs in a consumer of a queue', () => {
  type Receiver = (service: Service, channel: Channel) => (deliveries: Delivery[]) => unknown;

  function check(receiver: Receiver, prefetch: number, options: Parameters<typeof simulate>[1] = {}) {
    const script: Script = async (service) => {
      const channel = service.channel();
      const receive = receiver(service, channel);
      await channel.declare('orders');
      await channel.consume('orders', { prefetch });
      for (;;) await receive(await service.sleep(20).then(() => channel.poll()));
    };
    return simulate(script, { ...HANG, broker: 'rabbitmq', ...options });
  }

  const inOrder: Receiver = (service, channel) => {
    let last = Promise.resolve();
    return (deliveries) => {
      for (const each of deliveries) last = Promise.all([last, render(service, each)]).then(() => channel.ack(each));
    };
  };

  test.each([4, 50, 800])('acknowledging in delivery order fills a prefetch window of %i', async (prefetch) => {
    expect(await check(inOrder, prefetch)).toMatchObject({
      verdict: 'pass',
      warnings: [{ kind: 'held-acks', text: expect.stringContaining(`window of ${prefetch},`) }],
    });
  });

  test('accept takes that warning', async () => {
    const accept = [{ kind: 'held-acks', reason: 'Jobs are short.' }] as const;
    expect(await check(inOrder, 10, { strict: true, accept })).toMatchObject({
      ...CLEAN,
      accepted: [{ status: 'occurred' }],
    });
  });

  const CORRECT: Record<string, Receiver> = {
    'acknowledges each message when it is finished': (service, channel) => (deliveries) => {
      for (const each of deliveries) void render(service, each).then(() => channel.ack(each));
    },
    'acknowledges the finished messages every 9 s': (service, channel) => {
      const finished: Delivery[] = [];
      void service.every(9000, () => finished.splice(0).map((each) => channel.ack(each)));
      return (deliveries) => deliveries.map((each) => render(service, each).then(() => finished.push(each)));
    },
    'handles one message at a time': (service, channel) => async (deliveries) => {
      for (const each of deliveries) await render(service, each).then(() => channel.ack(each));
    },
    'waits for all calls of a batch': (service, channel) => async (deliveries) => {
      await Promise.all(deliveries.map((each) => render(service, each)));
      if (deliveries.length > 0) channel.ack(deliveries.at(-1)!, true);
    },
    'makes a second call in delivery order': (service, channel) => {
      let last = Promise.resolve();
      return (deliveries) => {
        for (const each of deliveries)
          last = Promise.all([last, render(service, each)])
            .then(() => service.http.post('/publish', ordersIn(each)[0]!))
            .then(() => channel.ack(each));
      };
    },
  };

  test.each(Object.keys(CORRECT))('one that %s gets no warning', async (name) => {
    expect(await check(CORRECT[name]!, 6)).toMatchObject(CLEAN);
  });
});

describe('a call hangs in a concurrent Kafka consumer that tracks up to 1,000 offsets', () => {
  function tracking(whenFull: 'forgets' | 'waits'): Script {
    return async (service) => {
      const consumer = service.consumer();
      const tracked: { record: ConsumerRecord; isDone: boolean }[] = [];
      void service.every(100, () => {
        const openAt = tracked.findIndex(({ isDone }) => !isDone);
        return consumer.commit(tracked.splice(0, openAt < 0 ? Infinity : openAt).map(({ record }) => record));
      });
      for (;;) {
        for (const record of await consumer.poll()) {
          while (tracked.length >= 1000) await (whenFull === 'forgets' ? tracked.shift() : service.sleep(100));
          const entry = { record, isDone: false };
          tracked.push(entry);
          void render(service, record).then(() => (entry.isDone = true));
        }
      }
    };
  }

  test('forgetting the oldest offset loses its record', async () => {
    expect((await simulate(tracking('forgets'), HANG)).violations).toMatchObject([{ kind: 'lost' }]);
  });

  test('waiting for the oldest offset gets no warning', async () => {
    expect(await simulate(tracking('waits'), HANG)).toMatchObject(CLEAN);
  });

  test('a token without the variant replays the hang with steady traffic only', async () => {
    const replay = tokenOf({ command: '' }, { kind: 'hang', point: 'downstream#1' });
    expect(await simulate(tracking('forgets'), { ...HANG, replay })).toMatchObject(CLEAN);
  });
});
