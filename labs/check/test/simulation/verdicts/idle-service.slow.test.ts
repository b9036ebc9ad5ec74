import { expect, test } from 'vitest';
import { SHORT_WAITS } from '../pairs.ts';
import { charge, consuming, subscribing } from '../parts.ts';
import type { Script } from '../script.ts';
import { simulate } from '../simulate.ts';

const CHECK = { ...SHORT_WAITS, faults: ['kill-before', 'kill-after', 'duplicate'] };
const GAP = 'refunds got no message in the run without faults, so it was not checked.';
const payments = consuming(charge);
const refunds = consuming(charge, { topics: ['refunds'], groupId: 'refunds' });

test.for([
  ['last', { payments, refunds }],
  ['first', { refunds, payments }],
] as const)(
  'a service without messages that is listed %s is a gap, and the other gets every fault',
  async ([, scripts]) => {
    const { verdict, gaps, runs } = await simulate(scripts, CHECK);
    expect([verdict, gaps]).toEqual(['pass', [GAP]]);
    expect(new Set(runs.map(({ kind }) => kind))).toEqual(new Set(CHECK.faults));
  },
);

test('a service whose queue gets no message is a gap', async () => {
  const idle: Script = async (service) => {
    const channel = service.channel();
    await channel.declare('refunds');
    await channel.consume('refunds');
    for (;;) await service.sleep(60_000);
  };
  const result = await simulate({ payments: subscribing(charge), refunds: idle }, { ...CHECK, broker: 'rabbitmq' });
  expect(result).toMatchObject({ verdict: 'pass', gaps: [GAP] });
});

test('the step of a saga that gets messages without the id is not idle, and its topic is not control traffic', async () => {
  const starting = consuming(async (service, order) => {
    await charge(service, order);
    await service.producer().send('refunds', '{"saga":"next"}');
  });
  const following: Script = async (service) => {
    for (const consumer = service.consumer({ topics: ['refunds'], groupId: 'refunds' }); ;)
      if ((await consumer.poll()).length > 0) await consumer.commit();
  };
  const { gaps, unjudged } = await simulate({ payments: starting, refunds: following }, { faults: ['duplicate'] });
  expect(gaps).toEqual([]);
  expect(unjudged).toMatchObject([
    { name: 'topic refunds', reason: expect.stringMatching(/^the service reads it back/) },
  ]);
});
