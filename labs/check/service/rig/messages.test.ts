import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { ServiceCheck } from '../options.ts';
import { settingsOf } from '../setup/settings.ts';
import { directoryFor } from '../test/checks.ts';
import { Messages } from './messages.ts';

const open = (more: ServiceCheck) => Messages.open(settingsOf({ command: 'x', topic: 'orders', ...more }));
const UUID = /^[\da-f-]{36}$/;

test.for([
  [{}, /^order-\d+$/],
  [{ message: '{"id":"{uuid}"}' }, UUID],
  [{ message: '{"id":{n}}' }, /^\d{9}$/],
  [{ idFormat: 'INV/{n}/eu' }, /^INV\/\d+\/eu$/],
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
