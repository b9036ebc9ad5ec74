import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { startCluster } from '@mqlab/core/testing/test-cluster.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { capacity, directory, flat, planOf } from './command.ts';

const PATIENTLY = { timeout: 120_000, interval: 300 };

test('a live cluster is judged by its fullest broker, and the reassignment from --out balances it', async () => {
  const cluster = await startCluster();
  const servers = { 'bootstrap.servers': cluster.bootstrapServers };
  const [admin, producer] = [new Admin(realPorts(), servers), new Producer(realPorts(), servers)];
  onTestFinished(async () => {
    await Promise.all([admin.close(), producer.close()]);
    await cluster.stop();
  });
  const assignments = Array.from({ length: 6 }, () => [1, 2]);
  await admin.createTopics([{ name: 't', assignments }]);
  await Promise.all(
    assignments.map((_, partition) => producer.send({ topic: 't', partition, value: Buffer.alloc(150_000) })),
  );
  const live = `--bootstrap-server ${cluster.bootstrapServers} --sample 0.1s --disk-size`;
  const expectText = async (flags: string, english: RegExp): Promise<void> => {
    expect(flat(await capacity(`${live} ${flags}`))).toMatch(english);
    const [top] = (await capacity(`${live} ${flags} --lang zh`)).split('\n\n');
    expect(top!.replace(/--[\w-]+|broker|\w+\.[\w.]+|key/g, '')).not.toMatch(/[a-z]{3}/);
  };

  await expectText(
    `1MB --out ${directory}`,
    /^The fullest of 3 brokers is over its limit.* 90 %, against 60 %.*Move 4 replicas \(600 kB\)/i,
  );
  await expectText('700KB', /^3 brokers are not enough.*Add 1 broker, then move 6 replicas/);
  await expectText('200KB', /Partition t-0 alone puts disk-size at 75 %/);
  expect(await capacity(`${live} 1GB`)).not.toMatch(/fullest/i);
  expect(flat(await capacity(`${live} 1MB --brokers 4`))).toContain('assumes an even spread');
  expect(readFileSync(join(directory, 'capacity-plan.md'), 'utf8')).toMatch(/--execute --throttle \d+\n/);

  const { partitions } = JSON.parse(readFileSync(join(directory, 'capacity-reassignment.json'), 'utf8'));
  await admin.alterPartitionReassignments(partitions);
  await vi.waitFor(
    async () => expect((await planOf(`${live} 1MB`)).balance).toMatchObject({ fullest: null, remedy: null }),
    PATIENTLY,
  );

  await cluster.broker(3).kill();
  await vi.waitFor(() => expectText('1MB', /^Broker 3 is down\. .*Restart or replace/), PATIENTLY);
});

test('the min.insync.replicas of a live topic is read, and is at most its replication factor', async () => {
  const cluster = await startCluster();
  const admin = new Admin(realPorts(), { 'bootstrap.servers': cluster.bootstrapServers });
  onTestFinished(async () => {
    await admin.close();
    await cluster.stop();
  });
  const configs = { 'min.insync.replicas': '3' };
  await admin.createTopics([
    { name: 'a', assignments: [[1, 2, 3]], configs },
    { name: 'b', assignments: [[1]], configs },
  ]);
  const { topics, unmet } = await planOf(`--bootstrap-server ${cluster.bootstrapServers} --sample 0.1s`);
  expect(topics).toContainEqual(expect.objectContaining({ name: 'a', minInSyncReplicas: 3 }));
  expect(topics).toContainEqual(expect.objectContaining({ name: 'b', minInSyncReplicas: 1 }));
  expect(unmet).toEqual(['availability']);
});
