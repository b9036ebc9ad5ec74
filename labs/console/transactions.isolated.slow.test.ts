/** The console on transactional topics, on a broker with the APIs of Kafka 2.7, and with a partition offline. */
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { RpcClient } from '@mqlab/core/rpc/rpc-client.ts';
import { startBroker, type TestKafka } from '@mqlab/core/testing/test-cluster.ts';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { ClusterMonitor } from '../kit/monitor/cluster-monitor.ts';
import { consoleMetrics } from './console-metrics.ts';
import { overviewOf, transactionViews } from './make-views.ts';
import { findRecords } from './records/find-records.ts';

/** The highest versions in Kafka 2.7, by API key. It has no client API above 51. */
const KAFKA_2_7: Readonly<Record<number, number>> = { 1: 12, 2: 5, 3: 9, 9: 7, 10: 3, 15: 5, 16: 4, 32: 3, 35: 2 };
const PARTITION = { topic: 'paid', partition: 0 };

let kafka: TestKafka;
let servers: { 'bootstrap.servers': string };
let admin: Admin;
beforeAll(async () => {
  kafka = await startBroker({ topics: [{ name: 'paid', partitions: 2, configs: { 'min.insync.replicas': '2' } }] });
  servers = { 'bootstrap.servers': kafka.bootstrapServers };
  admin = new Admin(realPorts(), servers);
});
afterAll(async () => {
  await admin?.close();
  await kafka?.stop();
});

function imitateKafka27(): void {
  const { versionOf } = RpcClient.prototype;
  const spy = vi.spyOn(RpcClient.prototype, 'versionOf').mockImplementation(function (this: RpcClient, api, max, min) {
    return api.key > 51 ? null : versionOf.call(this, api, Math.min(max ?? 99, KAFKA_2_7[api.key] ?? 99), min);
  });
  onTestFinished(() => spy.mockRestore());
}

test('consumer lag excludes transaction markers and aborted records, and a group is "stuck" only if it has committed records to read', async () => {
  const producer = new Producer(realPorts(), { ...servers, 'transactional.id': 'writer' });
  const consumer = new Consumer(realPorts(), { ...servers, 'group.id': 'g', 'enable.auto.commit': 'false' });
  onTestFinished(async () => void (await Promise.all([producer.close(), consumer.close()])));
  const write = async (): Promise<void> => {
    producer.beginTransaction();
    await producer.send({ ...PARTITION, value: Buffer.from('x') });
  };
  await producer.initTransactions();
  await write().then(() => producer.commitTransaction());
  await write().then(() => producer.abortTransaction());
  await write();
  consumer.subscribe(['paid']);
  while (consumer.assignment().length === 0) await consumer.poll(50);
  await consumer.commitSync([{ ...PARTITION, offset: 1 }]);

  imitateKafka27();
  let now = 0;
  const watch = new ClusterMonitor(admin, { intervalMs: 1000, now: () => now });
  const after = async (seconds: number) => {
    now += seconds * 1000;
    await watch.round();
    expect(watch.facts.problems).toEqual([]);
    const kinds = overviewOf(watch).warnings.map(({ kind }) => kind);
    return { lag: watch.progress('g').lag, warnings: kinds.filter((kind) => kind !== 'disk-fills') };
  };
  // Offsets: 0 record, 1 commit marker, 2 aborted record, 3 abort marker, 4 record of the open transaction.
  await after(1);
  expect(await after(20)).toEqual({ lag: 1, warnings: [] });
  expect(await transactionViews(watch, admin)).toMatchObject([{ lastStableOffset: 4, isOrphaned: false }]);
  await producer.commitTransaction();
  await vi.waitFor(async () => expect(await after(0).then(() => watch.facts.ends.get('paid-0'))).toBe(6));
  expect(await after(1)).toEqual({ lag: 1, warnings: [] });
  expect(await after(20)).toEqual({ lag: 1, warnings: ['stuck'] });
  const metric = consoleMetrics(watch).find(({ name }) => name === 'mqlab_console_warnings');
  expect(metric?.values).toContainEqual([{ kind: 'stuck' }, 1]);
  await consumer.commitSync([{ ...PARTITION, offset: 5 }]);
  await after(1);
  expect(await after(60)).toEqual({ lag: 0, warnings: [] });
});

test('the admin client describes the cluster and lists groups on a broker with only the APIs of Kafka 2.7', async () => {
  const { clusterId } = await admin.describeCluster();
  imitateKafka27();
  expect(await admin.describeCluster()).toMatchObject({ clusterId, brokers: [{ nodeId: 1, isFenced: false }] });
  await admin.createTopics([{ name: 'old' }]);
  await admin.alterConsumerGroupOffsets('old', [{ topic: 'old', partition: 0, offset: 0 }]);
  expect(await admin.listGroups({ types: ['Classic'] })).toContainEqual(expect.objectContaining({ groupId: 'old' }));
  expect(await admin.listGroups({ types: ['Share'] })).toEqual([]);
  await admin.deleteTopics(['old']);
});

test('findRecords() skips a partition without a leader and reports it', async () => {
  const [topic] = await admin.describeTopics(['paid']);
  const partitions = topic!.partitions.map((each) => (each.index === 1 ? { ...each, leader: -1 } : each));
  const topics = new Map([['paid', { ...topic!, partitions }]]);
  const listOffsets = admin.listOffsetsEach.bind(admin);
  const spy = vi.spyOn(admin, 'listOffsetsEach').mockImplementation((queries) => listOffsets(queries, { topics }));
  onTestFinished(() => spy.mockRestore());
  const reading = { ports: realPorts(), settings: servers, isolation: 'read_uncommitted' } as const;
  const query = { topic: 'paid', partition: null, next: null, key: null, text: null, count: 5 };
  const { skipped } = await findRecords(admin, reading, { ...query, from: { kind: 'newest' } });
  expect(skipped).toEqual([{ partition: 1, reason: expect.stringContaining('paid-1') }]);
});
