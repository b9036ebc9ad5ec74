import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, type TestContext, test } from 'vitest';
import { directoryFor } from '../../test/checks.ts';
import { readDefinitions } from './definitions.ts';
import { tableOf } from './fields.ts';
import { DURABLE_QUEUE } from './namespace/declarations.ts';
import { ServerDefaults } from './server-defaults.ts';

const QUORUM = { 'x-queue-type': 'quorum' };
const policy = (pattern: string, definition: object, more = {}) => ({
  vhost: '/',
  name: 'p',
  pattern,
  definition,
  ...more,
});
const declared = (defaults: ServerDefaults, more = {}) =>
  tableOf(defaults.complete({ ...DURABLE_QUEUE, queue: 'orders', ...more }).table);

function defaultsOf(context: TestContext, file: object): ServerDefaults {
  const path = join(directoryFor(context), 'definitions.json');
  writeFileSync(path, JSON.stringify(file));
  return new ServerDefaults({ definitions: readDefinitions(path, '/') });
}

test('the default queue type applies only to a durable, named queue without a type', () => {
  const defaults = new ServerDefaults({ queueType: 'quorum' });
  expect(declared(defaults)).toEqual(QUORUM);
  expect(defaults.forQueue('orders', { 'x-queue-type': 'classic' }, true)).toEqual({});
  for (const more of [{ durable: false }, { exclusive: true }, { autoDelete: true }, { passive: true }, { queue: '' }])
    expect(declared(defaults, more)).toEqual({});
});

test.for([
  [{ vhosts: [{ name: '/', metadata: { default_queue_type: 'quorum' } }] }, QUORUM],
  [{ vhosts: [{ name: '/' }, { name: 'other', default_queue_type: 'quorum' }] }, {}],
  [{ queues: [{ name: 'orders', arguments: QUORUM }] }, QUORUM],
  [{ queues: [{ name: 'orders', type: 'classic' }], default_queue_type: 'quorum' }, {}],
] as const)('with the definitions %j, a plain queue gets %j', ([file, table], context) => {
  expect(declared(defaultsOf(context, file))).toEqual(table);
});

test('only the matching policy with the highest priority applies', (context) => {
  const policies = [
    policy('.*', { 'max-length': 1, 'alternate-exchange': 'rest' }),
    policy('^ord\\-?ers$', { 'message-ttl': 2 ** 32, 'delivery-limit': 3 }, { priority: 1 }),
    policy('', { 'delivery-limit': -1 }, { priority: 2, 'apply-to': 'quorum_queues' }),
  ];
  const defaults = defaultsOf(context, { policies });
  expect(declared(defaults)).toEqual({ 'x-message-ttl': 2 ** 32 });
  expect(defaults.forQueue('orders', QUORUM, true)).toEqual({ 'x-delivery-limit': -1 });
  expect(defaults.forExchange('events', {})).toEqual({ 'alternate-exchange': 'rest' });
});

test("the lowest limit applies, and the queue's own dead-letter exchange", (context) => {
  const defaults = defaultsOf(context, {
    policies: [policy('', { 'max-length': 5, 'message-ttl': 9, 'dead-letter-exchange': 'a' })],
    parameters: [{ vhost: '/', name: 'o', component: 'operator_policy', value: policy('', { 'max-length': 3 }) }],
  });
  const given = { 'x-max-length': 7, 'x-message-ttl': 1, 'x-dead-letter-exchange': 'b' };
  expect(defaults.forQueue('orders', given, true)).toEqual({ 'x-max-length': 3 });
});

test('a note names each pattern and key that is not applied', (context) => {
  const defaults = defaultsOf(context, {
    policies: [policy('\\Aorders', { expires: 1 }), policy('', { 'ha-mode': 'all' })],
  });
  expect(declared(defaults)).toEqual({});
  expect([...defaults.notes].join()).toMatch(/cannot read its pattern.*does not apply ha-mode/);
});
