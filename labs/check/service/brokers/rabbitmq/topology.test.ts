import { expect, test } from 'vitest';
import { chooseInput } from './choose-input.ts';
import type { Table } from './fields.ts';
import { Topology } from './topology.ts';

/** A binding is `EXCHANGE KEY QUEUE`. An exchange is named after its type. */
function topologyOf(queues: Record<string, Table>, ...bindings: string[]): Topology {
  const topology = new Topology();
  for (const [name, table] of Object.entries(queues))
    topology.queues.set(name, { isDurable: true, isExclusive: name.startsWith('amq.gen'), isAutoDelete: false, table });
  for (const [exchange, routingKey, to] of bindings.map((each) => each.split(' ') as [string, string, string])) {
    topology.exchanges.set(exchange, { type: exchange.replace(/\d/, ''), table: {} });
    topology.bind({ exchange, routingKey, to, table: {} });
  }
  return topology;
}
const deadLettersTo = (exchange: string, key?: string): Table => ({
  'x-dead-letter-exchange': exchange,
  ...(key && { 'x-dead-letter-routing-key': key }),
});

test.for([
  ['order.*', 'order.created', true],
  ['order.*', 'order', false],
  ['order.*', 'order.eu.created', false],
  ['order.#', 'order', true],
  ['#.created', 'order.eu.created', true],
  ['#.eu.#', 'order.us.created', false],
  ['#', '', true],
  ['*', '', false],
  ['a.#.#.b', 'a.b', true],
  ['order.created', 'order.*', false],
] as const)('a topic binding %j and the routing key %j match: %s', ([pattern, routingKey, matches]) => {
  const topology = topologyOf({ q: {} }, `topic ${pattern} q`);
  expect(topology.route({ exchange: 'topic', routingKey, headers: {} })).toEqual(matches ? ['q'] : []);
});

test('a message follows exchange bindings and an alternate exchange, and a cycle ends', () => {
  const topology = topologyOf({ a: {}, rest: {} }, 'direct k a', 'fanout - rest');
  topology.exchanges.set('front', { type: 'direct', table: { 'alternate-exchange': 'fanout' } });
  topology.bind({ exchange: 'front', routingKey: 'k', to: 'direct', isToExchange: true, table: {} });
  topology.bind({ exchange: 'direct', routingKey: 'k', to: 'front', isToExchange: true, table: {} });
  const route = (routingKey: string) => topology.route({ exchange: 'front', routingKey, headers: {} });
  expect([route('k'), route('other')]).toEqual([['a'], ['rest']]);
});

test('a headers exchange needs all headers of a binding, or any with x-match=any', () => {
  const topology = topologyOf({ all: {}, any: {} });
  for (const to of ['all', 'any'])
    topology.bind({ exchange: 'amq.headers', routingKey: '', to, table: { 'x-match': to, a: 1, b: 2 } });
  const route = (headers: Table) => topology.route({ exchange: 'amq.headers', routingKey: '', headers });
  expect([route({ a: 1, b: 2 }), route({ a: 1 }), route({ a: 2 })]).toEqual([['all', 'any'], ['any'], []]);
});

test('a dead letter keeps its routing key, unless the queue sets one', () => {
  const topology = topologyOf(
    { kept: deadLettersTo('direct'), set: deadLettersTo('direct', 'dead'), dlq: {} },
    'direct dead dlq',
  );
  const reach = (queue: string) => [...topology.reach([queue], { exchange: '', routingKey: queue, headers: {} })];
  expect([reach('kept'), reach('set')]).toEqual([['kept'], ['set', 'dlq']]);
});

test.for([
  ['a queue without a binding', topologyOf({ orders: {} }), {}, [['orders'], '', 'orders']],
  ['a wildcard', topologyOf({ orders: {} }, 'topic order.# orders'), {}, [['orders'], 'topic', 'order.mqlab']],
  [
    'a dead-letter queue beside it',
    topologyOf({ parked: {}, orders: deadLettersTo('', 'parked') }),
    {},
    [['orders'], '', 'orders'],
  ],
  ['a reply queue beside it', topologyOf({ 'amq.gen-1': {}, orders: {} }), {}, [['orders'], '', 'orders']],
  [
    'two queues on one fanout exchange',
    topologyOf({ a: {}, b: {} }, 'fanout  a', 'fanout  b'),
    {},
    [['a', 'b'], 'fanout', ''],
  ],
  ['--queue', topologyOf({ a: {}, b: {} }, 'direct x a', 'direct y b'), { queue: 'b' }, [['b'], 'direct', 'y']],
  [
    '--routing-key',
    topologyOf({ a: {}, b: {} }, 'direct x a', 'direct y b'),
    { routingKey: 'y' },
    [['b'], 'direct', 'y'],
  ],
  [
    '--exchange for a binding that is declared elsewhere',
    topologyOf({ a: {} }),
    { exchange: 'shop', routingKey: 'k' },
    [['a'], 'shop', 'k'],
  ],
] as const)('the input is found with %s', ([, topology, given, expected]) => {
  const { queues, route } = chooseInput(topology, [...topology.queues.keys()], given, 'app');
  expect([queues, route.exchange, route.routingKey]).toEqual(expected);
});

test('the exchange through which retries return is not taken for the input', () => {
  const topology = topologyOf(
    { orders: {}, wait: deadLettersTo('direct2') },
    'direct2 back orders',
    'direct new orders',
  );
  expect(chooseInput(topology, ['orders'], {}, 'app').route).toMatchObject({ exchange: 'direct', routingKey: 'new' });
});

test('an unclear input and a routing key without a binding are rejected, with the choices', () => {
  const topology = topologyOf({ a: {}, b: {} }, 'direct x a', 'direct y b');
  expect(() => chooseInput(topology, ['a', 'b'], {}, 'app')).toThrow(
    'app consumes the queues a, b. Choose the one to publish to with --queue.',
  );
  expect(() => chooseInput(topology, ['a'], { routingKey: 'z' }, 'app')).toThrow(
    /--routing-key z: .* queue a, which is bound with "x"/,
  );
});

test.for([
  [['topic order.created a', 'topic order.paid a'], {}, 'topic order.paid a'],
  [['topic user.* a', 'topic order.* a'], {}, 'topic order.paid a'],
  [['topic # a', 'direct order.paid a'], {}, 'direct order.paid a'],
  [['direct order.created a', 'direct order.paid b'], {}, 'direct order.paid b'],
  [['topic # a', 'topic2 order.# b'], {}, 'topic2 order.paid b'],
  [['direct tasks a', 'fanout - a'], {}, 'direct tasks a'],
  [['direct tasks a', 'direct order.paid b'], { queue: 'a' }, 'direct tasks a'],
  [['topic order.* a'], { routingKey: 'order.eu' }, 'topic order.eu a'],
] as const)('with the bindings %j and %j, the task order.paid takes the route %s', ([bindings, given, expected]) => {
  const topology = topologyOf(Object.fromEntries(bindings.map((each) => [each.at(-1), {}])), ...bindings);
  const { route, queues } = chooseInput(topology, [...topology.queues.keys()], { ...given, task: 'order.paid' }, 'app');
  expect(`${route.exchange} ${route.routingKey} ${queues}`).toBe(expected);
});
