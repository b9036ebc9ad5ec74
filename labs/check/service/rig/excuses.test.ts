import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { HTTP_ERRORS } from '../protocols/http-errors.ts';
import type { Instance } from './instance.ts';
import type { Message } from './messages.ts';
import { proxied } from './test/proxied.ts';

const excused = (...messages: Message[]): boolean[] => messages.map((each) => each.hasFailedCall);

async function open() {
  const server = createServer((_, response) => response.end());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const rig = await proxied(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const { conversation, instance } = rig;
  conversation.traits.consumers.add('');
  const deliver = (name = instance.name): Message => {
    const message = conversation.messages.next(0);
    conversation.batch.add(message);
    conversation.deliver({ ...instance, name } as Instance, [message]);
    return message;
  };
  const post = (body: string) =>
    fetch(rig.url, { method: 'POST', body }).then(
      ({ ok }) => ok,
      () => false,
    );
  return { ...rig, deliver, post, excuses: conversation.excusesOf(instance) };
}

test.for(['error', 'disconnect', 'drop-response', 'abort', ...HTTP_ERRORS] as const)(
  'failure %$ of a call excuses only its own message',
  async (how) => {
    const { conversation, deliver, post, excuses } = await open();
    const [own, other] = [deliver(), deliver()];
    conversation.interceptors.add((call) => (how === 'abort' ? Promise.resolve().then(call.abort) : how));
    await post(own.id);
    expect([...excused(own, other), excuses.claimUnseenFailure()]).toEqual([true, false, false]);
  },
);

test('a failed call without an id excuses the messages that its instance has by then', async () => {
  const { deliver, post, failNext } = await open();
  const [own, foreign] = [deliver(), deliver('B')];
  failNext('http-500');
  await post('');
  expect(excused(own, foreign, deliver())).toEqual([true, false, false]);
});

test('an outage excuses messages until the next success, and one more per closed connection', async () => {
  const { conversation, proxy, deliver, post, excuses } = await open();
  await post('');
  conversation.outages.add({ channel: 'DB', mode: 'down', affects: () => true, failures: [] });
  proxy.disconnect();
  const [during, foreign] = [deliver(), deliver('B')];
  conversation.outages.clear();
  const reconnecting = deliver();
  await expect.poll(() => post('')).toBe(true);
  expect(excused(during, reconnecting, foreign, deliver())).toEqual([true, true, false, false]);
  expect([excuses.claimUnseenFailure(), excuses.claimUnseenFailure()]).toEqual([true, false]);
});

test.for([true, false])('a failure excuses the batch only if it shares a transaction: %s', async (isShared) => {
  const { deliver, excuses } = await open();
  const [earlier, own, later] = [deliver(), deliver(), deliver()];
  excuses.onCall([earlier], 'first');
  excuses.onCall([own], isShared ? 'first' : 'second');
  excuses.onFailure([own]);
  expect(excused(earlier, own, later)).toEqual([isShared, true, isShared]);
});
