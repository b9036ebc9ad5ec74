import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { bulkBody, searchRequest, startOpenSearch, whyNoOpenSearch } from '../../../../kit/test/opensearch-server.ts';
import { followed } from '../test/followed.ts';
import { checksOn } from '../test/found.ts';
import { testGeneratedCases } from '../test/generated/suite.ts';
import { dataAfter, guarded, UNTOUCHED } from '../test/guarded.ts';

let server: Awaited<ReturnType<typeof startOpenSearch>>;
const admin = (method: string, path: string, body?: object | string) => searchRequest(server.url, method, path, body);
const orders = (...numbers: number[]) =>
  bulkBody(numbers.flatMap((n) => [{ create: {} }, { id: `order-${n}`, '@timestamp': 1 }]));
const seed = (size: number) =>
  bulkBody(Array.from({ length: size }, (_, n) => [{ index: { _id: `c${n}` } }, { balance: 100 }]).flat());

beforeAll(async () => {
  if (whyNoOpenSearch() === null) server = await startOpenSearch();
}, 300_000);
afterAll(() => server?.stop());
beforeEach(({ skip }) => skip(whyNoOpenSearch() !== null, whyNoOpenSearch() ?? ''));

test('a server that the user has not named is accepted only while it has no document', async () => {
  const check = checksOn(server.url);
  await check();
  await admin('PUT', '/found/_doc/1', {});
  await expect(check()).rejects.toThrow(/has data|may have data/);
  await admin('DELETE', '/found');
});

describe('generated cases', { timeout: 600_000 }, () => {
  afterAll(() => server && admin('DELETE', '/_all'));

  testGeneratedCases('elasticsearch', { addressOf: async () => server.url });
});

test('documents are read before a search shows them, and reading does not make them searchable', async () => {
  await admin('PUT', '/slow', { settings: { refresh_interval: -1 } });
  const { url, ids } = await followed(server.url);
  await searchRequest(url, 'POST', '/slow/_bulk', orders(1, 2, 2));
  await searchRequest(url, 'PUT', '/slow/_doc/order-3?routing=a', {});
  expect(await ids()).toEqual({ slow: ['order-1', 'order-2', 'order-2', 'order-3'] });
  await searchRequest(url, 'PUT', '/slow/_doc/order-3?routing=b', {});
  expect((await ids()).slow).toHaveLength(4);
  await searchRequest(url, 'DELETE', '/slow/_doc/order-3?routing=b');
  expect((await ids()).slow).toHaveLength(3);
  expect(await admin('GET', '/slow/_count')).toMatchObject({ count: 0 });
});

test('daily indices are one collection, as are the backing indices of a data stream', async () => {
  await admin('PUT', '/_index_template/events', { index_patterns: ['events'], data_stream: {} });
  const { url, ids, state } = await followed(server.url);
  for (const n of [1, 2]) {
    await searchRequest(url, 'POST', `/logs-2026.01.0${n}/_bulk`, orders(n));
    await searchRequest(url, 'POST', '/events/_bulk', orders(n));
    await admin('POST', '/events/_rollover');
  }
  expect(await ids()).toEqual({ 'logs-*': ['order-1', 'order-2'], events: ['order-1', 'order-2'] });
  expect((await state.snapshot()).usages).toMatchObject([{ isVisible: true }, { isVisible: true }]);
});

test('if a response hides the ids, a read waits until a search shows the documents', async () => {
  const { url, ids } = await followed(server.url);
  await searchRequest(url, 'POST', '/hidden/_bulk?filter_path=errors,items.*.status', orders(1, 2));
  expect(await ids()).toEqual({ hidden: ['order-1', 'order-2'] });
  await searchRequest(url, 'POST', '/hidden/_delete_by_query', { query: { term: { 'id.keyword': 'order-1' } } });
  expect(await ids()).toEqual({ hidden: ['order-2'] });
});

test('if the requests cannot be decoded, every index is read', async () => {
  const { wire, ids } = await followed(server.url);
  wire.opaque.add('DB');
  await admin('DELETE', '/slow');
  await admin('POST', '/encrypted/_bulk', orders(7));
  expect(await ids()).toMatchObject({ encrypted: ['order-7'] });
});

test('an index that is created again has lost its documents', async () => {
  const { url, ids } = await followed(server.url);
  await searchRequest(url, 'POST', '/again/_bulk', orders(1));
  await ids();
  await searchRequest(url, 'DELETE', '/again');
  await searchRequest(url, 'POST', '/again/_bulk', orders(2));
  expect(await ids()).toEqual({ again: ['order-2'] });
});

test.for([
  [11_000, 11_001, 0],
  [21_000, 501, 1],
])(
  'of %i documents, %i are listed, and an update changes a sum by its difference',
  async ([size, listed, replaced]) => {
    const index = `/accounts${size}`;
    await admin('PUT', index, { settings: { max_result_window: 400 } });
    await admin('POST', `${index}/_bulk?refresh=true`, seed(size!));
    const { url, state } = await followed(server.url);
    await searchRequest(url, 'POST', `${index}/_bulk`, orders(1));
    await state.snapshot();
    await searchRequest(url, 'POST', `${index}/_update/c7`, { script: 'ctx._source.balance += 5' });
    const [after] = (await state.snapshot()).collections;
    expect(after!.entries).toHaveLength(listed!);
    expect(after!.entries.find(({ key }) => key === 'c7')!.cells.get('balance')!.text).toBe('105');
    expect(after!.replaced.map(({ cells }) => cells.get('balance')!.text)).toEqual(Array(replaced).fill('100'));
    await state.close();
    expect((await admin('GET', '/_search/point_in_time/_all')).pits).toEqual([]);
  },
);

test.for(['_bulk', '_doc/order-1'])('an injected missing alias at %s equals the real one', async (endpoint) => {
  const { url, failNext } = await followed(server.url);
  const request = {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: endpoint === '_bulk' ? orders(1) : '{}',
  };
  const observe = async (base: string): Promise<unknown[]> => {
    const response = await fetch(new URL(`/absent/${endpoint}?require_alias=true`, base), request);
    return [response.status, { ...((await response.json()) as object), took: 0 }];
  };
  const real = await observe(server.url);
  await admin('PUT', '/behind', { aliases: { absent: {} } });
  failNext('no-index');
  const injected = await observe(url);
  await admin('DELETE', '/behind');
  expect(injected).toEqual(real);
});

test('a rejected item of a compressed bulk request is not stored, and the others are', async () => {
  const { url, ids, failNext } = await followed(server.url);
  failNext('item-rejected');
  const headers = { 'content-type': 'application/x-ndjson', 'content-encoding': 'gzip' };
  const response = await fetch(`${url}partial/_bulk`, { method: 'POST', headers, body: gzipSync(orders(1, 2, 3)) });
  const items = [{ status: 201 }, { status: 429, error: { type: 'rejected_execution_exception' } }, { status: 201 }];
  expect([response.status, await response.json()]).toMatchObject([
    200,
    { errors: true, items: items.map((create) => ({ create })) },
  ]);
  expect(await ids()).toEqual({ partial: ['order-1', 'order-3'] });
  await searchRequest(url, 'POST', '/partial/_bulk?refresh=true', orders(2));
  expect(await admin('GET', '/partial/_count')).toMatchObject({ count: 3 });
});

test.for([
  ['_bulk', bulkBody([{ index: { _id: 'a' } }, {}])],
  ['_doc/a', '{}'],
])('the read-only error for %s equals that of a blocked index', async ([endpoint, body]) => {
  await admin('PUT', '/full');
  const { url, failNext } = await followed(server.url);
  const block = (isOn: true | null) => admin('PUT', '/full/_settings', { 'index.blocks.read_only_allow_delete': isOn });
  const write = async () => ({ ...(await searchRequest(url, 'POST', `/full/${endpoint}`, body)), took: 0 });
  await block(true);
  const real = await write();
  await block(null);
  failNext('read-only');
  expect(await write()).toEqual(real);
  expect(await admin('GET', '/full/_doc/a')).toMatchObject({ found: false });
});

test('a bulk request does not replace a numbered document, even behind an alias and before a refresh', async () => {
  await admin('PUT', '/kept-1', { aliases: { kept: {} } });
  await admin('PUT', '/kept-2', { settings: { refresh_interval: -1 }, aliases: { kept: { is_write_index: true } } });
  await admin('PUT', '/kept/_doc/doc-1', { id: 'precious' });
  const { url, guards, data, finish } = await guarded(server.url);
  const body = bulkBody([0, 1].flatMap((n) => [{ index: { _id: `doc-${n}` } }, { id: 'new' }]));
  await expect(searchRequest(url, 'POST', '/kept/_bulk', body)).rejects.toThrow();
  expect(guards.refusal).toMatch(/kept\/doc-1 in DB, which existed before the check/);
  expect(await admin('GET', '/kept-2/_source/doc-1')).toEqual({ id: 'precious' });
  expect([data.census.isEmpty, await finish()]).toEqual([false, []]);
});

test('a service may update an existing document, or replace one that it has read, and each is counted', async () => {
  await admin('POST', '/wallets/_bulk', seed(4));
  const { url, guards, finish } = await guarded(server.url);
  await searchRequest(url, 'POST', '/wallets/_update/c0', { doc: { balance: 105 } });
  await searchRequest(url, 'POST', '/wallets/_mget', { ids: ['c1', 'c2'] });
  await searchRequest(url, 'PUT', '/wallets/_doc/c1', { balance: 105 });
  await searchRequest(url, 'DELETE', '/wallets/_doc/c2');
  await searchRequest(url, 'PUT', '/wallets/_create/c3', { balance: 0 });
  expect(guards.refusal).toBeUndefined();
  expect(await finish()).toMatchObject([{ name: 'wallets', unit: 'document', changed: 2, deleted: 1 }]);
});

test.for([true, false])('a document is read with the routing of its alias (required: %s)', async (required) => {
  await admin('PUT', `/routed-${required}`, {
    settings: { number_of_shards: 4, refresh_interval: -1 },
    mappings: { _routing: { required } },
    aliases: { [`tenant-${required}`]: { routing: 'acme' } },
  });
  const { url, ids } = await followed(server.url);
  for (const n of [1, 2, 3]) await searchRequest(url, 'PUT', `/tenant-${required}/_doc/order-${n}`, {});
  expect(await ids()).toEqual({ [`routed-${required}`]: ['order-1', 'order-2', 'order-3'] });
});

test('a required routing that an ingest pipeline sets is found by a search', async () => {
  await admin('PUT', '/_ingest/pipeline/route', { processors: [{ set: { field: '_routing', value: 'acme' } }] });
  await admin('PUT', '/piped', { settings: { default_pipeline: 'route' }, mappings: { _routing: { required: true } } });
  const { url, ids } = await followed(server.url);
  for (const n of [1, 2]) {
    await searchRequest(url, 'POST', '/piped/_bulk', orders(n));
    expect((await ids()).piped).toHaveLength(n);
  }
});

test('the guard looks for a document with the routing of a write alias', async () => {
  await admin('PUT', '/shared-1', { aliases: { shared: {} } });
  const aliases = { shared: { is_write_index: true, routing: 'acme' } };
  await admin('PUT', '/shared-2', { settings: { number_of_shards: 4 }, aliases });
  await admin('POST', '/shared/_bulk', seed(3));
  for (const id of ['c0', 'c1', 'c2']) {
    const { url, guards } = await guarded(server.url);
    await expect(searchRequest(url, 'PUT', `/shared/_doc/${id}`, {})).rejects.toThrow();
    expect(guards.refusal).toMatch(/existed before the check/);
  }
});

test('the guard looks again for an id that comes with another routing', async () => {
  await admin('PUT', '/routed', { settings: { number_of_shards: 8 } });
  await admin('PUT', '/routed/_doc/c1?routing=acme', { kept: true });
  const { url, guards } = await guarded(server.url);
  await searchRequest(url, 'PUT', '/routed/_doc/c1?routing=other', {});
  await expect(searchRequest(url, 'PUT', '/routed/_doc/c1?routing=acme', {})).rejects.toThrow();
  expect(guards.refusal).toMatch(/existed before the check/);
});

/** Imitates `index.disable_sequence_numbers` of Elasticsearch, which OpenSearch does not have. */
async function withoutSequenceNumbers(): Promise<string> {
  const headers = { 'content-type': 'application/json' };
  const front = createServer(async (request, response) => {
    const body = (await text(request)) || undefined;
    const real = body?.includes('seq_no')
      ? Response.json({ error: { root_cause: [{ reason: 'Cannot query field [_seq_no]' }] } }, { status: 400 })
      : await fetch(new URL(request.url!, server.url), { method: request.method, headers, body });
    response.writeHead(real.status, headers).end((await real.text()).replace(/"_seq_no":\d+/g, '"_seq_no":-2'));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => front.close().closeAllConnections());
  await once(front, 'listening');
  return `http://127.0.0.1:${(front.address() as AddressInfo).port}`;
}

test('an index without sequence numbers is followed, also if a response hides the ids', async () => {
  await admin('PUT', '/series', { settings: { max_result_window: 2 } });
  const { url, ids } = await followed(await withoutSequenceNumbers());
  for (const id of ['order-1', 'order-2']) {
    await searchRequest(url, 'PUT', '/series/_doc/a', { id });
    expect(await ids()).toEqual({ series: [id] });
  }
  await searchRequest(url, 'POST', '/series/_bulk?filter_path=errors', orders(3, 4));
  expect(await ids()).toEqual({ series: ['order-2', 'order-3', 'order-4'] });
});

test.for<[string, string, string | RegExp, object?]>([
  ['POST', '/old/_refresh', UNTOUCHED],
  ['PUT', '/old/_settings', UNTOUCHED, { refresh_interval: '2s' }],
  ['POST', '/_aliases', UNTOUCHED, { actions: [{ add: { index: 'old', alias: 'current' } }] }],
  ['POST', '/_aliases', 'cannot tell', { actions: [{ remove_index: { index: 'old' } }] }],
  ['DELETE', '/old', 'cannot tell'],
  ['DELETE', '/_data_stream/trail', 'cannot tell'],
])('existing data after %s %s: %s', async ([method, path, expected, body]) => {
  await admin('PUT', '/_index_template/trail', { index_patterns: ['trail'], data_stream: {} });
  for (const index of ['old', 'trail']) await admin('POST', `/${index}/_bulk`, orders(1));
  expect(await dataAfter(server.url, (url) => searchRequest(url, method, path, body))).toMatch(expected);
});
