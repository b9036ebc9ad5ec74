import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import type { Machine } from '../rig/machine.ts';
import { Stores } from '../rig/stores.ts';
import { proxied } from '../rig/test/proxied.ts';
import { settingsOf } from '../setup/settings.ts';
import { parseDependency } from './address.ts';
import { serverOf } from './login.ts';
import { followed } from './test/followed.ts';
import { guarded } from './test/guarded.ts';

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test.for([
  ['http://', 'x-elastic-product', 'elasticsearch'],
  ['', 'x-elastic-product', 'elasticsearch'],
  ['http://', 'x-amz-request-id', 's3'],
  ['http://', 'server', undefined],
])('a server at %j that sends the header %s is the store %s', async ([scheme, header, name]) => {
  const address = await serve((_, response) => response.setHeader(header!, 'x').end());
  const dependency = parseDependency('URL', scheme + address);
  expect((await serverOf(dependency, dependency.address))?.server.name).toBe(name);
});

test('an HTTP server that does not respond is an error only if its variable names a store', async () => {
  const url = `http://${await serve(({ socket }) => socket.destroy())}`;
  const probe = (name: string) => serverOf(parseDependency(name, url), parseDependency(name, url).address);
  expect(await probe('PAYMENTS_URL')).toBeUndefined();
  await expect(probe('ES_URL')).rejects.toThrow();
});

test('Elasticsearch is read with a password or an API key, and a wrong one is an error', async () => {
  const accepted = [`Basic ${btoa('elastic:right')}`, 'ApiKey right'];
  const address = await serve(({ headers }, response) => {
    response.setHeader('www-authenticate', 'Basic realm="security" charset="UTF-8"');
    response.writeHead(accepted.includes(headers.authorization!) ? 200 : 401).end('{}');
  });
  for (const name of ['ELASTIC_PASSWORD', 'ELASTICSEARCH_API_KEY']) {
    expect((await followed(`http://${address}`, { [name]: 'right' })).state.unread).toEqual([]);
    await expect(followed(`http://${address}`, { [name]: 'wrong' })).rejects.toThrow(
      /HTTP 401.*authentication failed.*--reader DB=/,
    );
  }
  expect((await followed(`http://${address}`)).state.withoutLogin).toEqual(['DB']);
});

test.for([
  ['SEARCH POST /_bulk', ['SEARCH']],
  ['orders', []],
])('with --expect for %s, the stores that are judged by their requests are %j', async ([name, unread]) => {
  const SEARCH = `http://${await serve((_, response) => response.setHeader('x-elastic-product', 'x').end('{}'))}`;
  const settings = settingsOf({ command: 'x', topic: 'a', dependencies: { SEARCH }, expect: `${name}=exactly-once` });
  const stores = await Stores.open(settings, (await proxied(SEARCH)).conversation, { env: {} } as Machine);
  await stores.close();
  expect(stores.unread).toEqual(unread);
});

test('an unknown HTTP server gets one GET /, and is reported as unguarded after a PUT', async () => {
  const seen: string[] = [];
  const address = await serve(({ method, url }, response) => response.end(String(seen.push(`${method} ${url}`))));
  const { url, data } = await guarded(`http://${address}`);
  await fetch(`${url}files`, { method: 'POST' });
  expect(data.gaps).toEqual([]);
  await fetch(`${url}files/1`, { method: 'PUT' });
  expect(seen).toEqual(['GET /', 'POST /files', 'PUT /files/1']);
  expect(data.gaps).toEqual([expect.stringContaining('DB is not guarded')]);
});
