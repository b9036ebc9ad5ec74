import fc from 'fast-check';
import { expect, test } from 'vitest';
import { encodeTable, entriesFor, tableOf } from '../fields.ts';
import { CommandReader, methodFrame } from '../frames.ts';
import type { Known, Method } from '../methods.ts';
import { Declarations, DURABLE_EXCHANGE, DURABLE_QUEUE } from './declarations.ts';
import { Names } from './names.ts';
import { Translator } from './translator.ts';

const table = (values: Record<string, string | number>) => encodeTable(entriesFor(values));
const read = (frames: readonly Buffer[]) => [...new CommandReader().read(Buffer.concat(frames))];

function open() {
  const names = new Names();
  const translator = new Translator(names, new Declarations(names, 1000));
  const send = (frame: Buffer): Method[] => read(translator.toServer(read([frame])[0]!)).map(({ method }) => method!);
  const respond = (method: Known) => read(translator.toService(read([methodFrame(1, method)])[0]!));
  return { names, send, respond, request: (method: Known) => send(methodFrame(1, method)) };
}

test('any name gets the prefix, fits in 255 bytes, and is translated back', () => {
  const name = fc.string({ unit: fc.constantFrom('a', '.', '\n', 'é', '😀'), maxLength: 200, size: 'max' });
  fc.assert(
    fc.property(name, (given) => {
      const { root, onServer, inService } = new Names();
      expect(onServer(given).startsWith(`${root}.`)).toBe(true);
      expect(Buffer.byteLength(onServer(given))).toBeLessThanOrEqual(255);
      expect(inService(onServer(given))).toBe(given);
    }),
  );
});

test.for([
  ['connection.update-secret', 10, 70],
  ['a method that only a server sends', 60, 21],
  ['a method of a later version', 50, 60],
] as const)('%s is refused', ([, classId, methodId]) => {
  const frame = Buffer.of(1, 0, 1, 0, 0, 0, 5, 0, classId, 0, methodId, 0, 0xce);
  expect(() => open().send(frame)).toThrow(`sent the AMQP method ${classId}.${methodId}`);
});

test('an unknown argument does not reach the server', () => {
  const { names, request } = open();
  const [declared] = request({ ...DURABLE_QUEUE, queue: 'a', table: table({ 'x-copy-to': 'b', 'x-max-length': 5 }) });
  expect(tableOf((declared as { table: Buffer }).table)).toEqual({
    'x-max-length': 5,
    'x-queue-type': 'classic',
    'x-dead-letter-exchange': names.root,
    'x-expires': 1000,
  });
});

test.for([
  ['x-management', {}],
  ['x-delayed-message', { 'x-delayed-type': 'x-management' }],
] as const)('an exchange of the type %s with %j is refused', ([type, values]) => {
  expect(() => open().request({ ...DURABLE_EXCHANGE, exchange: 'a', type, table: table(values) })).toThrow(
    'declares the exchange a with the type x-management',
  );
});

test('a cycle of exchanges is refused, because it would never expire', () => {
  const { request } = open();
  const bind = (exchange: string, destination: string) =>
    request({
      name: 'exchange.bind',
      ticket: 0,
      exchange,
      destination,
      routingKey: '',
      nowait: true,
      table: table({}),
    });
  for (const exchange of 'abc') request({ ...DURABLE_EXCHANGE, exchange, type: 'topic' });
  bind('a', 'b');
  bind('b', 'c');
  bind('a', 'c');
  expect(() => bind('c', 'a')).toThrow('binds the exchange c in a cycle');
});

test.for([true, false])('a queue is bound before the service gets a response, if any (nowait: %s)', (nowait) => {
  const { names, request, respond } = open();
  const sent = request({ ...DURABLE_QUEUE, queue: 'orders', nowait });
  expect(sent.map(({ name }) => name)).toEqual(['queue.declare', 'queue.bind']);
  const declared = { name: 'queue.declare-ok', messageCount: 2, consumerCount: 1 } as const;
  expect(respond({ ...declared, queue: names.onServer('orders') })).toEqual([]);
  const responses = respond({ name: 'queue.bind-ok' }).map(({ method }) => method);
  expect(responses).toEqual(nowait ? [] : [{ ...declared, queue: 'orders' }]);
});
