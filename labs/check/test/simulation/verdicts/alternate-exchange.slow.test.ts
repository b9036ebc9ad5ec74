import { expect, test } from 'vitest';
import type { ServiceResult } from '../../../service/result.ts';
import type { Channel } from '../amqp/channel.ts';
import { SHORT_WAITS } from '../pairs.ts';
import { invoice, subscribing } from '../parts.ts';
import { type Script, SEND } from '../script.ts';
import { simulate } from '../simulate.ts';

/** By name. The service publishes to `events`. */
type Exchanges = Record<string, Parameters<Channel['declareExchange']>[1]>;

const EVENTS = { queue: 'invoices', alternate: 'first' };

function check(exchanges: Exchanges, { mandatory = false, isProducer = false } = {}): Promise<ServiceResult> {
  const options = { exchange: 'events', mandatory };
  const script: Script = async (service) => {
    const channel = service.channel();
    for (const [name, each] of Object.entries(exchanges)) await channel.declareExchange(name, each);
    if (isProducer) await service.serve((id) => channel.publish('', JSON.stringify({ id }), options));
    await subscribing(invoice(options))(service);
  };
  const given = { broker: 'rabbitmq', dependencies: {}, faults: ['unroutable'], ...(isProducer && { send: SEND }) };
  return simulate(script, { ...SHORT_WAITS, ...given });
}

const KEPT: [string, Exchanges, number][] = [
  ['to a queue for such messages', { events: EVENTS, first: { queue: 'unrouted' } }, 1],
  ['through a second one', { events: EVENTS, first: { alternate: 'second' }, second: { queue: 'unrouted' } }, 1],
  ['to the usual queue', { events: EVENTS, first: { queue: 'invoices' } }, 0],
  ['even without the fault', { events: { alternate: 'first' }, first: { queue: 'unrouted' } }, 0],
];

test.for(KEPT)('a message is not lost if an alternate exchange routes it %s', async ([, exchanges, deadLetters]) => {
  for (const isProducer of [false, true]) {
    const result = await check(exchanges, { isProducer });
    expect(result).toMatchObject({ verdict: 'pass', warnings: [], deadLetters, faults: { tried: 1 } });
  }
});

test('a mandatory message that an alternate exchange routes is not returned', async () => {
  const result = await check({ events: EVENTS, first: { queue: 'unrouted' } }, { mandatory: true });
  expect(result).toMatchObject({ verdict: 'pass', exits: 0, deadLetters: 1 });
});

test.for<[string, Exchanges]>([
  ['does not exist', { events: EVENTS }],
  ['has no queue', { events: EVENTS, first: {} }],
  ['leads back to the exchange', { events: EVENTS, first: { alternate: 'events' } }],
])('a message is lost if the alternate exchange %s, unless it is mandatory', async ([, exchanges]) => {
  expect((await check(exchanges)).violations).toMatchObject([{ kind: 'lost' }]);
  expect(await check(exchanges, { mandatory: true })).toMatchObject({ verdict: 'pass', exits: 1, deadLetters: 0 });
});
