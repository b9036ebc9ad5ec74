import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { searchRequest } from '../../../../kit/test/opensearch-server.ts';
import { guarded } from '../test/guarded.ts';

/** Responds as Elasticsearch does to a user who may read `kept`, and monitor only other indices. */
async function restricted(isLoginWrong: boolean) {
  const writes: string[] = [];
  const server = createServer((request, response) => {
    const reply = (status: number, body: object): void => void response.writeHead(status).end(JSON.stringify(body));
    response.setHeader('x-elastic-product', 'Elasticsearch').setHeader('content-type', 'application/json');
    const url = request.resume().url!;
    if (request.method === 'PUT') reply(200, { written: writes.push(url) });
    else if (url === '/') reply(200, { tagline: 'You Know, for Search', version: { number: '8.15.0' } });
    else if (isLoginWrong) reply(401, {});
    else if (url === '/_mget') reply(200, { docs: [{ _index: 'kept', _id: 'doc-1', found: true, _source: {} }] });
    else reply(url.startsWith('/kept/_stats') ? 403 : 200, {});
  }).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return { writes, address: `http://app:secret@127.0.0.1:${(server.address() as AddressInfo).port}` };
}

test.for([
  ['may not monitor its index', false, /kept\/doc-1 in DB, which existed/],
  ['has a wrong password', true, /^Cannot tell whether kept\/doc-1 exists/],
] as const)('a numbered document is not replaced if the reader %s', async ([, isLoginWrong, why]) => {
  const { address, writes } = await restricted(isLoginWrong);
  const { url, guards } = await guarded(address);
  await expect(searchRequest(url.replace('app:secret@', ''), 'PUT', '/kept/_doc/doc-1', {})).rejects.toThrow();
  expect([guards.refusal, writes]).toEqual([expect.stringMatching(why), []]);
});
