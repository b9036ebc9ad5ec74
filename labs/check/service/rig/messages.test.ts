import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { ServiceCheck } from '../options.ts';
import { settingsOf } from '../setup/settings.ts';
import { entryOf } from '../stores/collection.ts';
import { directoryFor } from '../test/checks.ts';
import { IdPattern, similarId } from './id-pattern.ts';
import { Messages } from './messages.ts';
import { withId } from './templates.ts';

const open = (more: ServiceCheck) => Messages.open(settingsOf({ command: 'x', topic: 'orders', ...more }));
const UUID = /^[\da-f-]{36}$/;

test.for([
  [{}, /^order-\d+$/],
  [{ message: '{"id":"{uuid}"}' }, UUID],
  [{ message: '{"id":{n}}' }, /^\d{9}$/],
  [{ idFormat: 'INV/{n}/eu' }, /^INV\/\d+\/eu$/],
  [{ idFormat: 'hex16' }, /^[\da-f]{16}$/],
  [{ idFormat: 'hex32' }, /^[\da-f]{32}$/],
  [{ idFormat: 'ulid' }, /^01[\dA-HJKMNP-TV-Z]{24}$/],
  [{ keyFormat: 'long' }, /^\d{9}$/],
] as const)(
  'with the options %j, generated message ids match %s and are recognized in the message body',
  async ([options, form]) => {
    const messages = await open(options);
    const message = messages.next(0);
    expect(message.id).toMatch(form);
    expect(messages.in(message.value)).toEqual([message]);
  },
);

test('an id is not found in a longer one, and a UUID is found without its dashes', async () => {
  const [numbered, uuids] = [await open({}), await open({ idFormat: 'uuid' })];
  expect(numbered.in(`${numbered.next(0).id}7`)).toEqual([]);
  const message = uuids.next(0);
  expect(uuids.generalize(`x'${message.id.replaceAll('-', '').toUpperCase()}'`)).toBe("x'{id}'");
});

test('the records of a multi-step sequence share one {id}, and each gets its own {uuid} and topic', async () => {
  const sequence = [{ message: '{id} a {uuid}' }, { message: '{id} b {uuid}', topic: 'payments' }];
  const { id, records } = (await open({ sequence })).next(0);
  const parts = records.map(({ value }) => String(value).split(' '));
  expect(records.map(({ step }) => step.topic)).toEqual(['orders', 'payments']);
  expect(parts.map(([each]) => each)).toEqual([id, id]);
  expect(parts[0]![2]).not.toBe(parts[1]![2]);
});

test('the fields of --input fill --message, escaped inside JSON strings', async (context) => {
  const cwd = directoryFor(context);
  writeFileSync(join(cwd, 'in.ndjson'), '{"no":"INV-1","note":"a \\"b\\"","total":5}\n');
  const message = '{"order":"{no}","text":"{note}","total":{total}}';
  const { id, value } = (await open({ cwd, input: 'in.ndjson', id: 'no', message })).next(0);
  expect(JSON.parse(value)).toEqual({ order: id, text: 'a "b"', total: 5 });
});

test.for(['hex16', 'hex24', 'hex32', 'hex64'])(
  'a %s id is found in upper case, as bytes and without separators',
  async (idFormat) => {
    const messages = await open({ idFormat });
    const [first, second] = [messages.next(0).id, messages.next(0).id];
    expect(messages.find(`00${second}${first.toUpperCase()}f`)).toEqual([second, first]);
    expect(messages.generalize(`trace%3A${first}`)).toBe('trace%3A{id}');
    expect(messages.find(`0${first.slice(1)}`)).toEqual([]);
    expect(entryOf({ id: Buffer.from(first, 'hex') }, messages).ids).toEqual([first]);
  },
);

test.for([
  ['4bf92f3577b34da6a3ce929d0e0e4736', '4BF92F35-77B3-4DA6-A3CE-929D0E0E4736'],
  ['7fffffffffffffff', '9223372036854775807'],
  ['01ARZ3NDEKTSV4RRFFQ69G5FAV', '01563e3a-b5d3-d676-4c61-efb99302bd5b'],
  ['01ARZ3NDEKTSV4RRFFQ69G5FAV', '01arz3ndektsv4rrffq69g5fav'],
] as const)('the id %s is found as %s, and keeps its length when its record is reused', ([id, stored]) => {
  const pattern = new IdPattern();
  pattern.add(id);
  expect(pattern.find(`(${stored})`)).toEqual([id]);
  expect(similarId(id, 7)).toHaveLength(id.length);
});

test.for(['hex', 'hex8', 'hex129'])('--id-format %s is rejected with the lengths that are allowed', (idFormat) => {
  expect(() => open({ idFormat })).toThrow('hex16 to hex128');
});

test.for([
  ['{"customer":{"id":7},"id":7,"amount":7}', '7', '{"customer":{"id":7},"id":900001,"amount":7}'],
  ['{"id": "a\\/\\u8ba2", "n": 12345678901234567890}', 'a/订', '{"id": "900001", "n": 12345678901234567890}'],
  [
    '{"ID":"70001","after":{"no":70001,"url":"/o/70001"},"x":"700012"}',
    '70001',
    '{"ID":"900001","after":{"no":900001,"url":"/o/900001"},"x":"700012"}',
  ],
] as const)('the record %s of an input file loses its own id, and nothing else', ([record, own, expected]) => {
  expect(withId(record, 'id', own, '900001')).toBe(expected);
});
