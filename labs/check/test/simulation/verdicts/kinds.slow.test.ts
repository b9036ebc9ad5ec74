import { describe, expect, test } from 'vitest';
import { brokerNamed } from '../../../service/brokers/list.ts';
import { kindsOn } from '../../../service/faults/list.ts';
import { NO_POINT } from '../../../service/faults/obstacles.ts';
import type { ServiceCheck } from '../../../service/options.ts';
import type { ServiceResult } from '../../../service/result.ts';
import { SHORT_WAITS } from '../pairs.ts';
import { charge, consuming, subscribing } from '../parts.ts';
import { type Script, SEND } from '../script.ts';
import { simulate } from '../simulate.ts';

const producing: Script = (service) => {
  const producer = service.producer();
  return service.serve((id) => producer.send('orders', JSON.stringify({ id }), id));
};
const publishing: Script = async (service) => {
  const channel = service.channel();
  await channel.declare('orders');
  await service.serve((id) => channel.publish('orders', JSON.stringify({ id })).catch(() => service.exit(1)));
};
const PRODUCER = { send: SEND, dependencies: {} };
const SERVICES: [string, string, Script, ServiceCheck][] = [
  ['a consumer', 'Kafka', consuming(charge), {}],
  ['a producer', 'Kafka', producing, PRODUCER],
  ['a consumer', 'RabbitMQ', subscribing(charge), { broker: 'rabbitmq' }],
  ['a producer', 'RabbitMQ', publishing, { ...PRODUCER, broker: 'rabbitmq' }],
];

/** Those that are neither tried, nor listed with a reason of their own. */
function unexplained(kinds: readonly string[], { runs, outOfReach }: ServiceResult): string[] {
  const tried = runs.flatMap(({ kind, outcome }) => (outcome === 'untried' ? [] : kind));
  const listed = outOfReach.flatMap((line) => {
    const [, names = '', reason] = /^(.+?): (.+)/.exec(line) ?? [];
    return reason === NO_POINT ? [] : names.split(', ').map((name) => name.split('@')[0]);
  });
  return kinds.filter((kind) => !tried.includes(kind) && !listed.includes(kind));
}

describe.for(SERVICES)('%s on %s', ([, broker, script, options]) => {
  const kinds = kindsOn(brokerNamed(broker));
  const check = (more: ServiceCheck): Promise<ServiceResult> =>
    simulate(script, { ...SHORT_WAITS, ...options, ...more });

  test('a check without --faults tries each kind, or says why not', async () => {
    // The default check of a consumer takes long, and its listing is the same.
    const result = await check(options.send === undefined ? { profile: 'quick' } : {});
    expect([result.verdict, unexplained(kinds, result)]).toEqual(['pass', []]);
  });

  test('so does a shard, with each kind named in --faults', async () => {
    expect(unexplained(kinds, await check({ faults: kinds, shard: '8/8' }))).toEqual([]);
  });
});

test('a kind that --faults names and that does not apply has its reason', async () => {
  const { verdict, outOfReach } = await simulate(consuming(charge), { faults: ['concurrent', 'lost-response'] });
  expect(verdict).toBe('pass');
  expect(outOfReach).toContain('concurrent: It applies only to a service that takes requests, which --send gives it.');
});

test('a check that fails early lists the kinds that it did not get to, or that its profile leaves out', async () => {
  const dropping: typeof charge = (service, order) => charge(service, order).catch(() => {});
  const result = await simulate(consuming(dropping), { profile: 'quick' });
  expect([result.verdict, unexplained(kindsOn(brokerNamed('Kafka')), result)]).toEqual(['fail', []]);
});
