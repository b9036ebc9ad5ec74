import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { proxied } from './test/proxied.ts';

async function open() {
  const counts = { served: 0, effects: 0 };
  const server = createServer((_, response) => response.end(String(++counts.served)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const rig = await proxied(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  rig.conversation.onHttpCall = () => counts.effects++;
  return { ...rig, counts, post: () => fetch(rig.url, { method: 'POST', body: rig.id }) };
}

test.for([
  [500, 0, null],
  [429, 0, '1'],
  [504, 3, null],
] as const)('three calls that get HTTP %i take effect %i times', async ([status, count, retryAfter]) => {
  const { post, failNext, counts, requests } = await open();
  for (let attempt = 0; attempt < 3; attempt++) {
    failNext(`http-${status}`);
    const response = await post();
    expect([response.status, response.headers.get('retry-after')]).toEqual([status, retryAfter]);
  }
  expect(counts).toEqual({ served: count, effects: count });
  expect((await post()).status).toBe(200);
  expect(requests().map(({ outcome, isError, closedAtMs }) => [outcome, isError, closedAtMs])).toEqual([
    ...Array(3).fill([String(status), true, undefined]),
    ['200', false, undefined],
  ]);
});

test('a request during an outage has the outcome 503', async () => {
  const { post, conversation, requests } = await open();
  conversation.outages.add({ channel: 'DB', mode: 'unavailable', affects: () => true, failures: [] });
  expect((await post()).status).toBe(503);
  expect(requests()).toMatchObject([{ outcome: '503', isError: true }]);
});

test.for(['abort', 'disconnect', 'drop-response'] as const)('%s records when the connection closed', async (how) => {
  const { post, conversation, requests, counts } = await open();
  conversation.interceptors.add((call) => (how === 'abort' ? Promise.resolve().then(call.abort) : how));
  await expect(post()).rejects.toThrow();
  await expect.poll(() => requests()[0]!.closedAtMs).toBeDefined();
  expect(counts.served).toBe(how === 'drop-response' ? 1 : 0);
});
