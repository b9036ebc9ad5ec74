import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { JOURNAL_FILE } from './journal.ts';
import { BODY_BYTES_MAX, SCHEMA_BYTES_MAX } from './limits.ts';
import { type RegistryOptions, startRegistry } from './registry.ts';

async function start(options?: RegistryOptions) {
  const registry = await startRegistry(options);
  onTestFinished(() => registry.stop());
  const call = async (route: string, body?: unknown) => {
    const [method, path] = route.split(' ');
    const text = typeof body === 'string' ? body : JSON.stringify(body);
    return JSON.parse(await (await fetch(registry.url + path, { method, body: text })).text());
  };
  return { registry, call };
}

function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-registry-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

const order = (...fields: object[]) => ({ schema: JSON.stringify({ type: 'record', name: 'shop.Order', fields }) });
const ID = { name: 'id', type: 'string' };
const NOTE = { name: 'note', type: 'string', default: '' };
const AMOUNT = { name: 'amount', type: 'long' };

test('an Avro schema gets the same id in every subject, regardless of whitespace, key order and namespace notation', async () => {
  const { call, registry } = await start();
  expect(await call('POST /subjects/a/versions', order(ID))).toMatchObject({ id: 1, version: 1 });
  const fields = '[ {"type": {"type": "string"}, "name": "id"} ]';
  const respelled = { schema: `{"fields": ${fields}, "namespace": "shop", "name": "Order", "type": "record"}` };
  expect(await call('POST /subjects/a/versions', respelled)).toMatchObject({ id: 1, version: 1 });
  expect(registry.register('b/c', respelled)).toEqual({ id: 1, version: 1 });
  const { guid } = await call('POST /subjects/a/versions', order(ID, NOTE));
  expect(await call('POST /subjects/b%2Fc', order(ID))).toMatchObject({ subject: 'b/c', id: 1 });
  expect(await call('GET /subjects/a/versions/latest')).toMatchObject({ id: 2, version: 2, ...order(ID, NOTE) });
  expect(await call(`GET /schemas/guids/${guid}`)).toMatchObject(order(ID, NOTE));
  expect(await call('GET /schemas/ids/1/subjects')).toEqual(['a', 'b/c']);
  expect(await call('GET /schemas?latestOnly=true&subjectPrefix=a')).toMatchObject([{ id: 2 }]);
  expect(registry.schemaById(2)?.parsed.text).toBe(order(ID, NOTE).schema);
});

test('an incompatible schema is rejected with the name of the field, until the level allows it', async () => {
  const { call } = await start();
  await call('POST /subjects/a/versions', order(ID));
  const rejected = { error_code: 409, message: expect.stringContaining('Order.amount') };
  expect(await call('POST /subjects/a/versions', order(ID, AMOUNT))).toMatchObject(rejected);
  const verdict = () => call('POST /compatibility/subjects/a/versions/latest', order(ID, AMOUNT));
  expect(await verdict()).toEqual({ is_compatible: false });
  await call('PUT /config/a', { compatibility: 'FORWARD' });
  expect(await verdict()).toEqual({ is_compatible: true });
  expect(await call('POST /subjects/a/versions', order(ID, AMOUNT))).toMatchObject({ version: 2 });
  expect(await call('GET /config')).toEqual({ compatibilityLevel: 'BACKWARD' });
});

test.each([
  ['BACKWARD', true],
  ['BACKWARD_TRANSITIVE', false],
  ['FULL', true],
  ['FULL_TRANSITIVE', false],
  ['FORWARD_TRANSITIVE', true],
  ['NONE', true],
])(
  'under %s compatibility, removing the default of a field added in version 2 is compatible: %s',
  async (compatibility, is_compatible) => {
    const { call } = await start();
    for (const schema of [order(ID), order(ID, NOTE)]) await call('POST /subjects/a/versions', schema);
    await call('PUT /config', { compatibility });
    const changed = order(ID, { ...NOTE, default: undefined });
    expect(await call('POST /compatibility/subjects/a/versions', changed)).toEqual({ is_compatible });
  },
);

test('a soft delete keeps the id readable, and a referenced version cannot be deleted', async () => {
  const { call } = await start();
  await call('POST /subjects/order/versions', order(ID));
  const references = [{ name: 'shop.Order', subject: 'order', version: -1 }];
  await call('POST /subjects/list/versions', { schema: '{"type":"array","items":"shop.Order"}', references });
  expect(await call('GET /subjects/order/versions/1/referencedby')).toEqual([2]);
  expect(await call('DELETE /subjects/order')).toMatchObject({ error_code: 42206 });
  expect(await call('DELETE /subjects/list?permanent=true')).toMatchObject({ error_code: 40405 });
  expect(await call('DELETE /subjects/list/versions/latest')).toBe(1);
  expect(await call('GET /subjects')).toEqual(['order']);
  expect(await call('GET /schemas/ids/2')).toMatchObject({ references: [{ version: 1 }] });
  expect(await call('DELETE /subjects/list?permanent=true')).toEqual([1]);
  expect(await call('GET /schemas/ids/2')).toMatchObject({ error_code: 40403 });
  expect(await call('POST /subjects/list/versions', { schema: '"int"' })).toMatchObject({ id: 3 });
});

test.each<[string, unknown, number, string]>([
  ['GET /subjects/x/versions', undefined, 40401, "'x' not found"],
  ['GET /subjects/a/versions/2', undefined, 40402, 'Version 2'],
  ['GET /subjects/a/versions/0', undefined, 42202, "The specified version '0' is not a valid version id"],
  ['GET /subjects/%E0/versions', undefined, 400, 'percent-encoded'],
  ['GET /config/a', undefined, 40408, 'subject-level'],
  ['POST /subjects/a', { schema: '"int"' }, 40403, 'not found'],
  ['POST /subjects/a/versions', '{', 400, 'not valid JSON'],
  ['POST /subjects/a/versions', { schema: {} }, 42201, '"schema" must be a string'],
  ['POST /subjects/a/versions', { schema: '"shop.Missing"' }, 42201, 'shop.Missing is not defined'],
  ['POST /subjects/a/versions', { schema: 'message A {', schemaType: 'PROTOBUF' }, 42201, 'line 1'],
  ['POST /subjects/a/versions', { schema: '{' }, 42201, 'Invalid schema'],
  ['POST /subjects/a/versions', { schema: '1', schemaType: 'XSD' }, 42201, 'AVRO, JSON, PROTOBUF'],
  ['POST /subjects/a/versions', { ...order(), references: [{ name: 'n', subject: 'x', version: 1 }] }, 42201, '"n"'],
  ['POST /subjects/a/versions', { ...order(), ruleSet: { domainRules: [{ name: 'r' }] } }, 42205, 'data contracts'],
  ['POST /subjects/:.eu:a/versions', order(), 42205, 'contexts'],
  ['PUT /config', { compatibility: 'SOME' }, 42203, 'FULL_TRANSITIVE'],
  ['PUT /config/a', { alias: 'b' }, 42205, '"alias"'],
  ['PUT /mode', { mode: 'IMPORT' }, 42205, 'IMPORT'],
  ['GET /exporters', undefined, 404, 'does not implement GET /exporters'],
  ['PUT /subjects', {}, 405, 'Use GET'],
])('%s with the body %j fails with error code %i', async (route, body, error_code, text) => {
  const { call } = await start();
  await call('POST /subjects/a/versions', order(ID));
  expect(await call(route, body)).toMatchObject({ error_code, message: expect.stringContaining(text) });
});

test('a schema over the size limit is rejected with 42209, and a request body over the limit with 413', async () => {
  const { call } = await start();
  const register = (bytes: number) => call('POST /subjects/a/versions', { schema: '"int"'.padEnd(bytes) });
  expect(await register(SCHEMA_BYTES_MAX)).toMatchObject({ id: 1 });
  expect(await register(SCHEMA_BYTES_MAX + 1)).toMatchObject({ error_code: 42209 });
  expect(await register(BODY_BYTES_MAX)).toMatchObject({ error_code: 413 });
});

test.each([{ host: 'example.com' }, { origin: 'https://example.com' }])(
  'a request with the non-local header %j is rejected with 403',
  async (headers) => {
    const { registry } = await start();
    const status = await new Promise((resolve) =>
      request(`${registry.url}/subjects`, { headers }, (response) => resolve(response.resume().statusCode)).end(),
    );
    expect(status).toBe(403);
  },
);

test('the Apicurio API accepts an incompatible schema until a compatibility level is set, and then returns 409', async () => {
  const { call } = await start();
  const create = (content: string) =>
    call('POST /apis/registry/v3/groups/shop/artifacts?ifExists=FIND_OR_CREATE_VERSION', {
      artifactId: 'Order',
      firstVersion: { content: { content } },
    });
  await create('"int"');
  expect(await create('"string"')).toMatchObject({ version: { version: '2', contentId: 2 } });
  await call('PUT /apis/ccompat/v7/config/shop.Order', { compatibility: 'BACKWARD' });
  expect(await create('"boolean"')).toMatchObject({ error_code: 409 });
  const found = await call('POST /apis/registry/v3/search/versions?groupId=shop&artifactId=Order', '{"type": "int"}');
  expect(found).toMatchObject({ count: 1, versions: [{ globalId: 1 }] });
});

test('a restart keeps schemas, deletes and levels, and drops a partial last line', async () => {
  const dataDirectory = temporaryDirectory();
  const first = await start({ dataDirectory });
  for (const schema of [order(ID), order(ID, NOTE)]) await first.call('POST /subjects/a/versions', schema);
  await first.call('DELETE /subjects/a/versions/2');
  await first.call('PUT /config/a', { compatibility: 'NONE' });
  await first.registry.stop();
  appendFileSync(join(dataDirectory, JOURNAL_FILE), '{"kind":"regi');
  const second = await start({ dataDirectory });
  expect(second.registry.register('a', order(AMOUNT))).toEqual({ id: 3, version: 3 });
  await second.registry.stop();
  expect(await (await start({ dataDirectory })).call('GET /subjects/a/versions')).toEqual([1, 3]);
});

test.each([
  ['notes\n', 'was not written by'],
  ['{"format":"mqlab-schema-registry","version":1}\nnotes\n', 'is damaged at line 2'],
])('startup fails, without changing the file, if the registry’s journal contains %j', async (content, message) => {
  const dataDirectory = temporaryDirectory();
  writeFileSync(join(dataDirectory, JOURNAL_FILE), content);
  await expect(startRegistry({ dataDirectory })).rejects.toThrow(message);
  expect(readFileSync(join(dataDirectory, JOURNAL_FILE), 'utf8')).toBe(content);
});
