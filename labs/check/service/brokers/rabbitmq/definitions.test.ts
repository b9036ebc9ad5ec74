import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, type TestContext, test } from 'vitest';
import { directoryFor } from '../../test/checks.ts';
import { readDefinitions } from './definitions.ts';

const queue = (name: string, more = {}) => ({ name, vhost: 'shop', durable: true, arguments: {}, ...more });
const binding = (source: string, destination: string) => ({
  ...{ source, vhost: 'shop', destination, destination_type: 'queue', routing_key: 'created', arguments: [] },
});
const FILE = {
  users: [{ name: 'app', password_hash: 'c2VjcmV0' }],
  queues: [queue('orders'), queue('amq.gen-1'), queue('reply', { auto_delete: true }), queue('mail', { vhost: '/' })],
  exchanges: [queue('events', { type: 'topic' })],
  bindings: [binding('events', 'orders'), binding('events', 'reply'), binding('amq.topic', 'orders')],
};

function read(context: TestContext, content: string | Buffer, vhost = 'shop') {
  const path = join(directoryFor(context), 'definitions.json');
  writeFileSync(path, content);
  return readDefinitions(path, vhost);
}

test("the check's virtual host is selected, without temporary queues and their bindings", (context) => {
  const { queues, bindings } = read(context, JSON.stringify(FILE));
  expect(queues.map(({ name }) => name)).toEqual(['orders']);
  expect(bindings.map(({ source, arguments: table }) => [source, table])).toEqual([
    ['events', {}],
    ['amq.topic', {}],
  ]);
});

test('the only virtual host of a file is used whatever its name, also in UTF-16', (context) => {
  const text = `\uFEFF${JSON.stringify({ queues: [queue('orders')] })}\r\n`;
  expect(read(context, Buffer.from(text, 'utf16le'), '/').queues).toHaveLength(1);
});

test.for([
  [JSON.stringify(FILE).slice(0, 60), /it is not JSON\. Expected/],
  ['{"services":{}}', /has no queue, exchange or binding/],
  ['{"exchanges":[{"name":"events"}]}', /exchanges\.0\.type is missing/],
  [JSON.stringify(FILE), /has the virtual hosts shop, \/, and the check uses test/],
] as const)('a file that cannot be used is rejected: %#', ([text, message], context) => {
  expect(() => read(context, text, 'test')).toThrow(message);
});
