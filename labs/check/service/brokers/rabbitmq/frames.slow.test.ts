// amqplib encodes the frames, so the decoder is compared with an implementation that it shares no code with.
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { unicodeText } from '@mqlab/core/protocol/test/unicode-text.ts';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { AmqpError, tableOf } from './fields.ts';
import { type Command, CommandReader, MESSAGE_BYTES_MAX, methodFrame } from './frames.ts';
import type { Known } from './methods.ts';

const require = createRequire(import.meta.url);
const library = (name: string) => require(join(dirname(require.resolve('amqplib')), 'lib', name));
const defs = library('defs.js');
const { makeBodyFrame, HEARTBEAT_BUF } = library('frame.js');

const name = unicodeText(20);
const tag = fc.maxSafeNat();
const flag = fc.boolean();
const { table } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.oneof(name, flag, fc.maxSafeInteger(), fc.constantFrom(null, 0.5)),
    fc.array(tie('value'), { maxLength: 3 }),
    tie('table'),
  ),
  table: fc.dictionary(fc.stringMatching(/^[a-z][a-z-]{0,9}$/), tie('value'), { maxKeys: 3, noNullPrototype: true }),
}));
const route = { exchange: name, routingKey: name };
const fieldsOf = (shape: Record<string, fc.Arbitrary<unknown>>) => fc.record(shape, { noNullPrototype: true });

/** The name here, amqplib's id, and the arguments that both name alike. */
const METHODS = [
  ['basic.publish', defs.BasicPublish, { ...route, mandatory: flag, immediate: flag }],
  ['basic.deliver', defs.BasicDeliver, { ...route, consumerTag: name, deliveryTag: tag, redelivered: flag }],
  ['basic.get-ok', defs.BasicGetOk, { ...route, deliveryTag: tag, redelivered: flag, messageCount: fc.nat() }],
  ['basic.ack', defs.BasicAck, { deliveryTag: tag, multiple: flag }],
  ['basic.nack', defs.BasicNack, { deliveryTag: tag, multiple: flag, requeue: flag }],
  ['basic.reject', defs.BasicReject, { deliveryTag: tag, requeue: flag }],
  ['basic.cancel', defs.BasicCancel, { consumerTag: name, nowait: flag }],
  ['basic.consume', defs.BasicConsume, { queue: name, consumerTag: name, noAck: flag, exclusive: flag, nowait: flag }],
  [
    'queue.declare',
    defs.QueueDeclare,
    { queue: name, passive: flag, durable: flag, exclusive: flag, autoDelete: flag },
  ],
  ['queue.bind', defs.QueueBind, { queue: name, ...route, nowait: flag }],
  [
    'exchange.declare',
    defs.ExchangeDeclare,
    { exchange: name, type: name, passive: flag, durable: flag, nowait: flag },
  ],
  ['other', defs.BasicQosOk, {}],
] as const;
const WITH_CONTENT = ['basic.publish', 'basic.deliver', 'basic.get-ok'];

const properties = fc.record(
  {
    contentType: name,
    headers: table,
    deliveryMode: fc.constantFrom(1, 2),
    priority: fc.nat(9),
    correlationId: name,
    replyTo: name,
    expiration: name,
    messageId: name,
    appId: name,
  },
  { requiredKeys: [] },
);
const command = fc
  .record({
    channel: fc.constantFrom(1, 2, 300, 65_535),
    method: fc.oneof(...METHODS.map(([name, id, shape]) => fieldsOf(shape).map((fields) => ({ name, id, fields })))),
    table,
    properties,
    parts: fc.array(fc.uint8Array({ minLength: 1, maxLength: 40 }), { maxLength: 4 }),
  })
  .map(({ channel, method, table, properties, parts }) => {
    const body = Buffer.concat(parts);
    const hasContent = WITH_CONTENT.includes(method.name);
    const frames: Buffer[] = [defs.encodeMethod(method.id, channel, { ...method.fields, arguments: table })];
    if (hasContent) {
      frames.push(defs.encodeProperties(defs.BasicProperties, channel, body.length, properties));
      frames.push(...parts.map((part) => makeBodyFrame(channel, Buffer.from(part))));
    }
    return { channel, method, table, frames, content: hasContent ? { body, properties } : undefined };
  });
type Sent = typeof command extends fc.Arbitrary<infer T> ? T : never;

/** Each choice takes the next frame of one channel, or inserts a heartbeat. */
function interleaved(commands: readonly Sent[], choices: readonly number[]): Buffer {
  const channels = [...new Set(commands.map(({ channel }) => channel))].map((number) =>
    commands.flatMap(({ channel, frames }) => (channel === number ? frames : [])),
  );
  const frames = choices.flatMap((choice) =>
    choice % 7 === 0 ? HEARTBEAT_BUF : (channels[choice % channels.length]!.shift() ?? []),
  );
  return Buffer.concat([...frames, ...channels.flat()]);
}

function decode(bytes: Buffer, cuts: readonly number[] = [], into: Command[] = []): Command[] {
  const reader = new CommandReader();
  const ends = [...cuts.map((cut) => cut % (bytes.length + 1)).sort((a, b) => a - b), bytes.length];
  for (const [at, end] of ends.entries())
    for (const each of reader.read(bytes.subarray(ends[at - 1] ?? 0, end))) into.push(each);
  return into;
}

const commands = fc.array(command, { minLength: 1, maxLength: 8 });
const numbers = fc.array(fc.nat(), { maxLength: 40 });
const byChannel = <T extends { channel: number }>(all: readonly T[]): T[] =>
  all.toSorted((a, b) => a.channel - b.channel);

test('split and interleaved frames give the commands of each channel in order, with their original bytes', () => {
  fc.assert(
    fc.property(commands, numbers, numbers, (sent, choices, cuts) => {
      const decoded = decode(interleaved(sent, choices), cuts);
      expect(decoded.filter(({ method }) => method === undefined)).toHaveLength(
        choices.filter((each) => each % 7 === 0).length,
      );
      const got = byChannel(decoded.filter(({ method }) => method !== undefined));
      expect(got).toHaveLength(sent.length);
      byChannel(sent).forEach(({ channel, method, table, frames, content }, at) => {
        const own = got[at]!;
        expect(own).toMatchObject({ channel, method: { name: method.name, ...method.fields } });
        expect(Buffer.concat(own.frames).equals(Buffer.concat(frames))).toBe(true);
        if ('table' in own.method!) expect(tableOf(own.method.table)).toEqual(table);
        const {
          headers = {},
          deliveryMode,
          correlationId = '',
          expiration = '',
          messageId = '',
          ...rest
        } = content?.properties ?? {};
        const others = { contentType: '', contentEncoding: '', replyTo: '', type: '', appId: '', ...rest };
        const read = { others, headers, isPersistent: deliveryMode === 2, correlationId, expiration, messageId };
        expect(own.content).toEqual(content && { body: content.body, properties: read });
      });
    }),
  );
});

test('a stream that arrives one byte at a time gives the same commands', () => {
  fc.assert(
    fc.property(commands, numbers, (sent, choices) => {
      const bytes = interleaved(sent, choices);
      expect(decode(bytes, [...bytes.keys()])).toEqual(decode(bytes));
    }),
    { numRuns: 20 },
  );
});

test('a decoded method encodes to the bytes that amqplib wrote', () => {
  fc.assert(
    fc.property(command, ({ channel, frames }) => {
      const [{ method }] = decode(Buffer.concat(frames)) as [Command];
      fc.pre(method!.name !== 'other');
      expect(methodFrame(channel, method as Known)).toEqual(frames[0]);
    }),
  );
});

test('damage throws only AmqpError, and does not affect the commands before it', () => {
  const damage = fc.record({ at: fc.nat(), removed: fc.nat(3), added: fc.uint8Array({ maxLength: 3 }) });
  let rejected = 0;
  fc.assert(
    fc.property(commands, numbers, numbers, damage, (sent, choices, cuts, { at, removed, added }) => {
      const whole = interleaved(sent, choices);
      const intact = whole.subarray(0, at % whole.length);
      const got: Command[] = [];
      try {
        decode(Buffer.concat([intact, added, whole.subarray(intact.length + removed)]), cuts, got);
        for (const { method } of got) if (method && 'table' in method) tableOf(method.table);
      } catch (error) {
        expect(error).toBeInstanceOf(AmqpError);
        rejected++;
      }
      const before = decode(intact);
      expect(got.slice(0, before.length)).toEqual(before);
    }),
    { numRuns: 500 },
  );
  expect(rejected).toBeGreaterThan(100);
});

test('arbitrary bytes in a table throw only AmqpError', () => {
  const letters = [...'tbBsuIilfdDSxFAV'].map((letter) => letter.charCodeAt(0));
  fc.assert(
    fc.property(fc.array(fc.oneof(fc.nat(3), fc.constantFrom(...letters), fc.nat(255))), (bytes) => {
      try {
        tableOf(Buffer.from(bytes));
      } catch (error) {
        expect(error).toBeInstanceOf(AmqpError);
      }
    }),
    { numRuns: 1000 },
  );
});

const publish = (channel: number, bodyBytes: number): Buffer[] => [
  defs.encodeMethod(defs.BasicPublish, channel, { exchange: '', routingKey: 'orders' }),
  defs.encodeProperties(defs.BasicProperties, channel, bodyBytes, {}),
];

test('a message of 16 MiB is decoded, and a larger one is rejected at its header', () => {
  const body = Buffer.alloc(MESSAGE_BYTES_MAX, 7);
  const [{ content }] = decode(Buffer.concat([...publish(1, body.length), makeBodyFrame(1, body)])) as [Command];
  expect(content!.body.equals(body)).toBe(true);
  expect(() => decode(Buffer.concat(publish(1, body.length + 1)))).toThrow(
    'A message of 16777217 bytes cannot be checked: the limit is 16 MiB',
  );
});

test('a frame above the limit is rejected after its first seven bytes', () => {
  expect(() => decode(Buffer.from([3, 0, 1, 0xff, 0xff, 0xff, 0xff]))).toThrow(/A frame of 4294967295 bytes .* 16 MiB/);
});

test('incomplete messages on many channels are bounded together', () => {
  const reader = new CommandReader();
  const part = Buffer.alloc(MESSAGE_BYTES_MAX - 1);
  const begin = (channel: number) =>
    [...publish(channel, MESSAGE_BYTES_MAX), makeBodyFrame(channel, part)].flatMap((each) => [...reader.read(each)]);
  for (const channel of [1, 2, 3]) expect(begin(channel)).toEqual([]);
  expect(() => begin(4)).toThrow(/Incomplete messages .* the limit is 64 MiB/);
});

test.for([
  ['a body without a header', () => [publish(1, 1)[0]!, makeBodyFrame(1, Buffer.of(1))], /out of order on channel 1/],
  ['a method in the middle of a message', () => [...publish(1, 1), ...publish(1, 1)], /out of order on channel 1/],
  [
    'a body that is longer than its header says',
    () => [...publish(1, 1), makeBodyFrame(1, Buffer.of(1, 2))],
    /body of 1 bytes, got 2/,
  ],
  ['a wrong end octet', () => [Buffer.from([8, 0, 0, 0, 0, 0, 0, 0])], /0xCE/],
] as const)('%s is rejected', ([, frames, message]) => {
  expect(() => decode(Buffer.concat(frames()))).toThrow(message);
});

test('a deeply nested table is rejected before the stack overflows', () => {
  const nested = Array.from({ length: 40 }).reduce((inner) => ({ a: inner }), {});
  const [{ method }] = decode(defs.encodeMethod(defs.QueueDeclare, 1, { arguments: nested })) as [Command];
  expect(() => tableOf((method as Known & { table: Buffer }).table)).toThrow(/nested more than 32/);
});
