import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { s3Request } from '../../../../kit/test/s3-server.ts';
import { followed } from '../test/followed.ts';
import { guarded } from '../test/guarded.ts';

/** Responds as Amazon S3 does to a login without `s3:ListBucket`. The login may only write to `/lab/drop`. */
async function unlistable(objects = new Map<string, string>()): Promise<string> {
  const server = createServer(async (request, response) => {
    const [path, body] = [request.url!, await text(request)];
    response.setHeader('x-amz-request-id', '1');
    if (request.method === 'PUT') objects.set(path, body);
    else if (request.method === 'DELETE') objects.delete(path);
    else if (objects.has(path) && !path.startsWith('/lab/drop')) response.write(objects.get(path));
    else response.writeHead(403).write('<Error><Code>AccessDenied</Code></Error>');
    response.end();
  }).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return `http://key:secret@127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test('an object that the service reads back and deletes is followed without s3:ListBucket', async () => {
  const { url, ids } = await followed(await unlistable());
  await s3Request(url, 'PUT', '/lab/orders/1', 'order-1');
  await s3Request(url, 'GET', '/lab/orders/1');
  expect(await ids()).toEqual({ 'lab/orders/*': ['order-1'] });
  await s3Request(url, 'DELETE', '/lab/orders/1');
  expect(await ids()).toEqual({ 'lab/orders/*': [] });
});

test('an object that the login may not read is an error, and not a loss', async () => {
  const { url, ids } = await followed(await unlistable());
  await s3Request(url, 'PUT', '/lab/drop/1', 'order-1');
  await expect(ids()).rejects.toThrow('s3:GetObject');
});

test("if HTTP 403 may hide an object, only keys with the check's ids or offsets are written", async () => {
  const objects = new Map([['/lab/drop/7', 'precious']]);
  const { url, id, guards, conversation } = await guarded(await unlistable(objects));
  const first = 5_000_000;
  conversation.shift.first = first;
  for (const key of [id, first, first]) await s3Request(url, 'PUT', `/lab/orders/${key}`, 'new');
  expect(guards.refusal).toBeUndefined();
  await expect(s3Request(url, 'PUT', '/lab/drop/7', 'new')).rejects.toThrow();
  expect(guards.refusal).toMatch(/Cannot tell whether lab\/drop\/7 exists.*s3:ListBucket/);
  expect(objects.get('/lab/drop/7')).toBe('precious');
});
