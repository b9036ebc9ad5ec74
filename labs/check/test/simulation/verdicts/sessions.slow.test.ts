import { describe, expect, test } from 'vitest';
import { tokenOf } from '../../../service/setup/token.ts';
import { charge, ordersIn, subscribing } from '../parts.ts';
import type { Script, Service } from '../script.ts';
import { simulate } from '../simulate.ts';

type Reaction = 'idles' | 'exits' | 'retries';

async function react(service: Service, reaction: Reaction, error: unknown): Promise<void> {
  service.log(`Cannot start the consumer: ${error}`);
  if (reaction === 'exits') await service.exit(1);
  if (reaction === 'idles') await service.every(5000, () => service.log('GET /health 200'));
  await service.sleep(500);
}

/** It expects its first poll to return within 2 s. */
function impatient(reaction: Reaction): Script {
  return async (service) => {
    const consumer = service.consumer();
    const first = consumer.poll();
    while (!(await Promise.race([first, service.sleep(2000)]))) await react(service, reaction, 'no assignment');
    for (let records = await first; ; records = await consumer.poll()) {
      for (const order of ordersIn(...records)) await charge(service, order);
      await consumer.commit(records);
    }
  };
}

function exclusive(reaction: Reaction): Script {
  const consume: Script = async (service) => {
    const channel = service.channel();
    await channel.declare('orders');
    await channel.consume('orders', { exclusive: true });
    for (;;)
      for (const each of await channel.poll()) await charge(service, ordersIn(each)[0]!).then(() => channel.ack(each));
  };
  return async (service) => {
    for (;;) await consume(service).catch((error: unknown) => react(service, reaction, error));
  };
}

describe.each([
  ['kafka', impatient, 'no assignment'],
  ['rabbitmq', exclusive, 'ACCESS_REFUSED'],
] as const)('on %s, a new instance meets the session of the one that crashed', (broker, script, error) => {
  const check = { ...(broker === 'rabbitmq' && { broker }), faults: ['kill-before'], ordered: true };

  test('one that only logs the error is stuck', async () => {
    const { violations } = await simulate(script('idles'), check);
    expect(violations).toMatchObject([{ kind: 'stuck', fault: 'kill-before@DB#1/session', causeId: 'failed-start' }]);
    expect(violations[0]!.story.at(-2)!.text).toMatch(new RegExp(`Instance 2 .*${error}`));
  });

  test.each(['exits', 'retries'] as const)('one that %s passes before any session timeout', async (reaction) => {
    const result = await simulate(script(reaction), check);
    expect(result).toMatchObject({ verdict: 'pass', warnings: [], exits: reaction === 'exits' ? 1 : 0 });
    expect(Math.max(...result.runs.map(({ seconds }) => seconds))).toBeLessThan(10);
  });

  test('a token without the variant ends the session at once', async () => {
    const replay = tokenOf({ command: '' }, { kind: 'kill-before', point: 'DB#1' });
    expect(await simulate(script('idles'), { ...check, replay })).toMatchObject({ verdict: 'pass' });
  });
});

test.each([false, true])(
  'a shared queue gets the variant only if no order is promised: ordered=%s',
  async (ordered) => {
    const result = await simulate(subscribing(charge), { broker: 'rabbitmq', faults: ['kill-before'], ordered });
    expect(result).toMatchObject({ verdict: 'pass', warnings: [] });
    expect(result.runs.some(({ fault }) => fault.endsWith('/session'))).toBe(!ordered);
  },
);
