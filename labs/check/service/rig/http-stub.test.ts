import { once } from 'node:events';
import { connect } from 'node:http2';
import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import type { ServiceCheck } from '../options.ts';
import { settingsOf } from '../setup/settings.ts';
import { httpEffects } from './http-stub.ts';
import { Messages } from './messages.ts';

async function open(stubs?: ServiceCheck['stubs']) {
  const messages = await Messages.open(settingsOf({ command: 'x', topic: 'orders', effectsHttp: true }));
  const stub = await httpEffects(messages, { stubs });
  onTestFinished(() => stub.close!());
  const texts = async () => (await stub.read()).map(({ text }) => text);
  return { id: messages.next(0).id, url: `http://127.0.0.1:${stub.port}`, texts, stub };
}

test.for([
  ['gzip', gzipSync],
  ['deflate', deflateSync],
  ['deflate', deflateRawSync],
  ['br', brotliCompressSync],
] as const)(
  'the HTTP stub decompresses a request body with Content-Encoding %s before recording it',
  async ([encoding, compress]) => {
    const { id, url, texts } = await open();
    await fetch(url, { method: 'POST', body: compress(id), headers: { 'content-encoding': encoding } });
    expect(await texts()).toEqual([`POST / ${id}`]);
  },
);

test('the HTTP stub responds to a cleartext HTTP/2 POST, and records it as a side effect', async () => {
  const { id, url, texts } = await open();
  const client = connect(url).on('error', () => {});
  const [headers] = await once(client.request({ ':method': 'POST', ':path': '/pay' }).end(id), 'response');
  client.destroy();
  expect([headers[':status'], await texts()]).toEqual([200, [`POST /pay ${id}`]]);
});

test('the HTTP stub fills response templates from the request, and records POST but not GET as a side effect', async () => {
  const { id, url, texts } = await open({
    'GET /users/{user}': { body: { name: '{user}', page: '{page}' } },
    'POST /charges': { status: 201, body: { note: '{order.note}' } },
  });
  expect(await (await fetch(`${url}/users/${id}?page=2`)).json()).toEqual({ name: id, page: '2' });
  const body = JSON.stringify({ order: { id, note: 'a "quote"' } });
  const response = await fetch(`${url}/charges`, { method: 'POST', body });
  expect([response.status, await response.json()]).toEqual([201, { note: 'a "quote"' }]);
  expect(await texts()).toEqual([`POST /charges ${body}`]);
});

test('the HTTP stub reports a peak of 3 for three concurrent requests', async () => {
  const { url, stub } = await open({ '/*': { delay: 500 } });
  await Promise.all([1, 2, 3].map(() => fetch(url, { method: 'POST' })));
  expect(stub.peak).toBe(3);
});

test('the HTTP stub records an id from a header of a POST, but no other header value', async () => {
  const { id, url, texts } = await open();
  await fetch(url, { method: 'POST', body: '{}', headers: { 'ce-id': id, 'x-shop-key': 'hunter2' } });
  expect(await texts()).toEqual([`POST / {} ${id}`]);
});
