import { expect, test } from 'vitest';
import { capacity, file, flat, planOf } from './command.ts';

const SMALL = '--ingress 1MB/s --cores 8';

test.each([
  ['--replicas 2', 3],
  ['--replicas 2 --min-insync-replicas 1', 2],
  ['--replicas 3 --min-insync-replicas 1 --tolerate 2', 3],
  ['--replicas 4 --min-isr 3 --tolerate 2', 5],
  ['--replicas 2 --min-insync-replicas 1 --zones 2 --tolerate zone', 2],
])('with %s, min.insync.replicas brokers survive the failure in a cluster of %d', async (flags, brokers) =>
  expect((await planOf(`${SMALL} ${flags}`)).brokers).toBe(brokers),
);

test('two brokers are enough for a topic with two replicas and min.insync.replicas=1', async () => {
  const workload = file('web.yaml', '- { name: web, ingress: 9MB/s, replicas: 2, config: { min.insync.replicas: 1 } }');
  const text = await capacity(`--workload ${workload} --brokers 2 --cores 12 --disk-size 10x2TB`);
  expect(text).toMatch(/^2 brokers sustain/);
  expect(text).not.toContain('writes to it stop');
});

test('a topic has minInSyncReplicas only if it was given', async () =>
  expect((await planOf(SMALL)).topics[0]).not.toHaveProperty('minInSyncReplicas'));

test('the warning that writes stop uses the min.insync.replicas of each topic', async () => {
  const workload = file('isr.csv', 'topic,ingress,replicas,min isr\na,1MB/s,3,3\nb,1MB/s,2,1\nc,1MB/s,2,');
  const text = flat(await capacity(`--workload ${workload} --cores 8`));
  expect(text).toMatch(/^You need 4 brokers/);
  expect(text).toContain('in a. With min.insync.replicas=3, writes to it stop. A replication factor of 4');
  expect(text).toContain('in c. With min.insync.replicas=2, writes to it stop. A replication factor of 3');
});

test.each([
  ['--min-insync-replicas 4', '--min-insync-replicas 4: expected at most the replication factor (3)'],
  ['--min-insync-replicas 0', '--min-insync-replicas 0: expected'],
  ['--min-insync-replicas 1.5', '--min-insync-replicas 1.5: expected'],
  [
    `--workload ${file('bad.csv', 'topic,ingress,rf,min.insync.replicas\na,1MB/s,1,2')}`,
    'line 2: topic a: min-insync-replicas 2: expected at most the replication factor (1)',
  ],
])('an invalid min.insync.replicas is rejected (%#)', (flags, message) =>
  expect(capacity(flags)).rejects.toThrow(message),
);
