import { expect, test } from 'vitest';
import type { Channel, Delivery } from '../amqp/channel.ts';
import { charge, ordersIn } from '../parts.ts';
import type { Script } from '../script.ts';
import { simulate } from '../simulate.ts';

/** One task receives and reconnects, and another does the work. */
function working(acksOn: 'current' | 'own'): Script {
  return async (service) => {
    const waiting: [Channel, Delivery][] = [];
    let current: Channel;
    void service.every(100, async () => {
      const [own, delivery] = waiting.shift() ?? [];
      if (delivery === undefined) return;
      await charge(service, ordersIn(delivery)[0]!);
      if (acksOn === 'current' || own === current) current.ack(delivery);
    });
    const receive = async (): Promise<void> => {
      current = service.channel();
      await current.declare('orders');
      await current.consume('orders');
      for (;;) for (const delivery of await current.poll()) waiting.push([current, delivery]);
    };
    for (;;) await receive().catch(() => {});
  };
}

const CHECK = { broker: 'rabbitmq', faults: ['connection-close', 'hold-then-kill'] };

test('an old delivery tag on a new channel acknowledges another message, which a crash then loses', async () => {
  const { violations } = await simulate(working('current'), CHECK);
  expect(violations).toMatchObject([{ kind: 'lost', causeId: 'reused-tag' }]);
});

test('a consumer passes if it sends nothing for the deliveries of a closed channel', async () => {
  expect(await simulate(working('own'), CHECK)).toMatchObject({ verdict: 'pass', warnings: [] });
});
