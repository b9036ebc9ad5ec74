import { expect, test } from 'vitest';
import type { SeenRecord } from '../history/history.ts';
import type { ClientDriver } from './driver.ts';
import { refusal } from './error-answer.ts';
import { DriverGuard } from './guarded-driver.ts';
import { HandedOver } from './handed-over.ts';
import { clientTitle } from './versions.ts';

function record(offset: number): SeenRecord {
  return { topic: 't', partition: 0, offset, key: null, value: `v${offset}` };
}

test('the push-to-poll adapter marks records as processed only when the application polls again', async () => {
  const handed = new HandedOver();
  const processed: number[] = [];
  let released = false;
  const offered = handed.offer([record(0), record(1), record(2)], (upTo) => processed.push(upTo.offset));
  void offered.then(() => {
    released = true;
  });
  expect(await handed.poll(10, 2)).toEqual([record(0), record(1)]);
  expect(processed).toEqual([]);
  expect(await handed.poll(10, 2)).toEqual([record(2)]);
  expect(processed).toEqual([1]);
  expect(await handed.poll(1, 2)).toEqual([]);
  expect(processed).toEqual([1, 2]);
  await offered;
  expect(released).toBe(true);
});

test('a pending poll() resolves when a batch arrives, and after close() polls return nothing', async () => {
  const handed = new HandedOver();
  const poll = handed.poll(10_000, 5);
  const offered = handed.offer([record(0)], () => {});
  expect(await poll).toEqual([record(0)]);
  handed.close();
  await offered;
  expect(await handed.poll(10_000, 5)).toEqual([]);
});

test('a definite rejection is recorded as fail, and an unknown outcome as info', () => {
  expect(refusal('ILLEGAL_GENERATION', '', false)).toEqual({ outcome: 'fail', error: 'ILLEGAL_GENERATION' });
  expect(refusal('MESSAGE_TOO_LARGE', '', true).outcome).toBe('info');
  expect(refusal('NOT_LEADER_OR_FOLLOWER', '', false).outcome).toBe('info');
  expect(refusal(null, 'ECONNRESET', false)).toEqual({ outcome: 'info', error: 'ECONNRESET' });
});

test.each(['before', 'after'])('a client that a crashed process opens %s its target closes is closed', async (when) => {
  const guard = new DriverGuard();
  const opening = Promise.withResolvers<object>();
  let closed = 0;
  void guard.wrap({ producer: () => opening.promise } as unknown as ClientDriver).producer();
  guard.kill();
  if (when === 'after') await guard.close();
  opening.resolve({ close: async () => closed++ });
  await opening.promise;
  if (when === 'before') await guard.close();
  expect(closed).toBe(1);
});

test('after DriverGuard.kill() simulates a crash, a pending send never settles, and close() closes the client', async () => {
  const guard = new DriverGuard();
  let respond: (() => void) | null = null;
  let closed = 0;
  const inner = {
    name: 'mqlab',
    version: '0',
    defaults: {},
    producer: async () => ({
      send: () =>
        new Promise((resolve) => {
          respond = () => resolve({ outcome: 'ok', partition: 0 });
        }),
      flush: async () => {},
      close: async () => {
        closed++;
      },
    }),
  } as unknown as ClientDriver;
  const producer = await guard.wrap(inner).producer();
  let settled = 0;
  void producer.send({ topic: 't', key: null, value: 'a' }).then(() => settled++);
  respond!();
  await Promise.resolve().then(() => Promise.resolve());
  expect(settled).toBe(1);
  void producer.send({ topic: 't', key: null, value: 'b' }).then(() => settled++);
  guard.kill();
  respond!();
  await new Promise((resolve) => setImmediate(resolve));
  expect(settled).toBe(1);
  await guard.close();
  expect(closed).toBe(1);
});

test('client drivers report their versions', () => {
  expect(clientTitle('kafkajs')).toMatch(/^kafkajs 2\.\d/);
  expect(clientTitle('platformatic')).toMatch(/^@platformatic\/kafka 2\.\d/);
});
