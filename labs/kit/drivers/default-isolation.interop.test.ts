/** Verifies each client's default isolation level by its behavior, because reports quote `defaults`. */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openLocalTarget } from '../targets/local-target.ts';
import type { Target } from '../targets/target.ts';
import { CLIENT_NAMES } from './driver.ts';

const hasKcat = (process.env.PATH ?? '').split(delimiter).some((directory) => existsSync(join(directory, 'kcat')));
if (!hasKcat) console.warn('skipped: kcat is not installed. Run: apt-get install kcat');

let target: Target;

beforeAll(async () => {
  target = await openLocalTarget({
    seed: 1,
    broker: {
      'group.initial.rebalance.delay.ms': '0',
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
    },
  });
  const client = target.app('p1').client('mqlab');
  const admin = await client.admin();
  await admin.createTopic('t', 1);
  await admin.close();
  const producer = await client.transactional({ transactionalId: 'p1' });
  for (const [value, end] of [
    ['aborted', 'abort'],
    ['committed', 'commit'],
  ] as const) {
    await producer.begin();
    await producer.send({ topic: 't', partition: 0, key: null, value });
    expect((await producer[end]()).outcome).toBe('ok');
  }
  await producer.close();
});
afterAll(() => target.close());

test.each(CLIENT_NAMES)('%s uses its documented default isolation level', async (name) => {
  const client = target.app(`c-${name}`).client(name);
  const consumer = await client.consumer({ group: name, topics: ['t'], fromBeginning: true });
  const seen: string[] = [];
  while (!seen.includes('committed')) seen.push(...(await consumer.poll(500)).map(({ value }) => value));
  await consumer.close();
  const isolation = seen.includes('aborted') ? 'read_uncommitted' : 'read_committed';
  expect(client.defaults['isolation.level']).toBe(isolation);
  expect(isolation).toBe(name === 'mqlab' ? 'read_uncommitted' : 'read_committed');
});

test.skipIf(!hasKcat)('librdkafka defaults to read_committed', () => {
  const seen = execFileSync('kcat', ['-b', target.bootstrap, '-C', '-t', 't', '-e', '-q'], { encoding: 'utf8' });
  expect(seen.trim()).toBe('committed');
});
