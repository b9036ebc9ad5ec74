// Full or failing disks under a simulated broker. The affected partition goes offline with Kafka's error, and other
// partitions and connections are unaffected. Every acknowledged record survives a restart. A cluster node exits
// instead, and others take over: see `broker/test/disk-failover.slow.test.ts`.
import { expect, test } from 'vitest';
import type { DiskOperation, SimDisk } from '../../ports/sim/disk.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { Produce } from '../../protocol/messages/00-produce.ts';
import { Fetch } from '../../protocol/messages/01-fetch.ts';
import { OffsetCommit } from '../../protocol/messages/08-offset-commit.ts';
import { FindCoordinator } from '../../protocol/messages/10-find-coordinator.ts';
import { CreateTopics } from '../../protocol/messages/19-create-topics.ts';
import { recordsOf } from '../../protocol/record.ts';
import { batchesIn } from '../../protocol/record-batch.ts';
import { buildBatch } from '../../protocol/record-batch-builder.ts';
import type { RpcClient } from '../../rpc/rpc-client.ts';
import { type SimTestCluster, withBroker } from '../../sim-cluster/test-cluster.ts';

const valueBytes = 1000;
const BOTH_LISTENERS = 'PLAINTEXT://broker:9092,CONTROLLER://broker:9093';

/** Runs with a broker. `again` restarts it on the same disk, which is then repaired and has free space. */
async function onDisk(
  settings: Readonly<Record<string, string>>,
  play: (cluster: SimTestCluster, disk: SimDisk, again: () => Promise<void>) => Promise<void>,
): Promise<void> {
  await withBroker({ 'offsets.topic.num.partitions': '1', ...settings }, (cluster) => {
    const { disk } = cluster.node().process;
    return play(cluster, disk, () => {
      disk.intercept = null;
      disk.capacityBytes = null;
      return cluster.restart();
    });
  });
}

async function create(client: RpcClient, ...names: string[]): Promise<void> {
  const topics = names.map((name) => ({ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }));
  const response = await client.send(CreateTopics, { topics });
  expect(response.topics.map(({ errorCode }) => errorCode)).toEqual(names.map(() => 0));
}

async function produce(client: RpcClient, name: string, value: string): Promise<number> {
  const records = buildBatch({ records: [{ value: value.padEnd(valueBytes, '.') }] });
  const body = { acks: -1, timeoutMs: 5000, topicData: [{ name, partitionData: [{ index: 0, records }] }] };
  const { responses } = await client.send(Produce, body, { versionMax: 12 });
  return responses[0]!.partitionResponses[0]!.errorCode;
}

async function read(client: RpcClient, topic: string) {
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 10_000_000 }];
  const body = { maxWaitMs: 0, minBytes: 1, topics: [{ topic, partitions }], forgottenTopicsData: [], rackId: '' };
  const { responses } = await client.send(Fetch, body, { versionMax: 12 });
  const { errorCode, records } = responses[0]!.partitions[0]!;
  const values: string[] = [];
  for (const batch of batchesIn(records ?? Buffer.alloc(0))) {
    for (const { value } of recordsOf(batch)) values.push(value!.toString().replaceAll('.', ''));
  }
  return { errorCode, values };
}

const failing = (code: string, kind: DiskOperation['kind'], path: string) => (operation: DiskOperation) =>
  operation.kind === kind && operation.path.includes(path) ? { error: code } : undefined;

test('a full disk returns KAFKA_STORAGE_ERROR for the affected partition, and acknowledged records survive a restart', async () => {
  await onDisk({}, async ({ connect }, disk, again) => {
    const [writer, bystander] = [await connect(), await connect()];
    await create(writer, 'full', 'other');
    expect(await produce(bystander, 'other', 'before')).toBe(0);
    disk.capacityBytes = disk.usedBytes + 5 * valueBytes;
    const acknowledged: string[] = [];
    let errorCode: number = ErrorCode.NONE;
    for (let i = 0; errorCode === ErrorCode.NONE; i++) {
      errorCode = await produce(writer, 'full', `record ${i}`);
      if (errorCode === ErrorCode.NONE) acknowledged.push(`record ${i}`);
    }
    expect([errorCode, acknowledged.length]).toEqual([ErrorCode.KAFKA_STORAGE_ERROR, 4]);
    // The partition stays offline, also for reads and after space is freed. The other partition keeps working.
    expect((await read(writer, 'full')).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    expect(await read(bystander, 'other')).toEqual({ errorCode: 0, values: ['before'] });
    disk.capacityBytes = null;
    expect(await produce(writer, 'full', 'too early')).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    expect(await produce(bystander, 'other', 'after')).toBe(0);
    await again();
    const reader = await connect();
    expect(await read(reader, 'full')).toEqual({ errorCode: 0, values: acknowledged });
    expect(await read(reader, 'other')).toEqual({ errorCode: 0, values: ['before', 'after'] });
    expect(await produce(reader, 'full', 'again')).toBe(0);
  });
});

test('EIO on a write or a required flush returns KAFKA_STORAGE_ERROR for that partition', async () => {
  for (const kind of ['append', 'flush'] as const) {
    await onDisk({ 'log.flush.interval.messages': '1' }, async ({ connect }, disk, again) => {
      const [writer, bystander] = [await connect(), await connect()];
      await create(writer, 'broken', 'other');
      expect(await produce(writer, 'broken', 'stored')).toBe(0);
      disk.intercept = failing('EIO', kind, '/broken-0/');
      expect(await produce(writer, 'broken', 'lost')).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
      expect(await produce(writer, 'broken', 'late')).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
      expect(await produce(bystander, 'other', 'fine')).toBe(0);
      await again();
      const reader = await connect();
      // A rejected record may have been written. Acknowledged records must be present, and come first.
      expect((await read(reader, 'broken')).values[0]).toBe('stored');
      expect((await read(reader, 'other')).values).toEqual(['fine']);
    });
  }
});

test('a fetch that hits EIO gets KAFKA_STORAGE_ERROR or is disconnected, and other partitions stay readable', async () => {
  await onDisk({}, async ({ connect }, disk, again) => {
    const [reader, bystander] = [await connect(), await connect()];
    await create(reader, 'broken', 'other');
    for (const name of ['broken', 'other']) expect(await produce(bystander, name, 'stored')).toBe(0);
    disk.intercept = failing('EIO', 'read', '/broken-0/');
    const outcome = await read(reader, 'broken').then(
      ({ errorCode }) => errorCode,
      () => 'connection lost',
    );
    expect([ErrorCode.KAFKA_STORAGE_ERROR, 'connection lost']).toContain(outcome);
    expect((await read(bystander, 'other')).values).toEqual(['stored']);
    await again();
    expect((await read(await connect(), 'broken')).values).toEqual(['stored']);
  });
});

test('after ENOSPC on __consumer_offsets, OffsetCommit returns a coordinator error while data partitions keep working', async () => {
  await onDisk({}, async ({ connect }, disk) => {
    const [member, bystander] = [await connect(), await connect()];
    await create(member, 'data');
    const commit = async () => {
      const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }];
      const body = { groupId: 'g', memberId: '', topics: [{ name: 'data', partitions }] };
      return (await member.send(OffsetCommit, body, { versionMax: 9 })).topics[0]!.partitions[0]!.errorCode;
    };
    const found = await member.send(FindCoordinator, { keyType: 0, coordinatorKeys: ['g'] });
    expect(found.coordinators[0]!.errorCode).toBe(0);
    expect(await commit()).toBe(0);
    disk.intercept = failing('ENOSPC', 'append', '/__consumer_offsets-0/');
    const codes = [await commit(), await commit()];
    for (const code of codes) expect([ErrorCode.NOT_COORDINATOR, ErrorCode.COORDINATOR_NOT_AVAILABLE]).toContain(code);
    expect(await produce(bystander, 'data', 'fine')).toBe(0);
  });
});

test('after the metadata log fails, new topics are rejected and existing ones keep working', async () => {
  await onDisk({}, async ({ connect }, disk, again) => {
    const [admin, bystander] = [await connect(), await connect()];
    await create(admin, 'data');
    disk.intercept = failing('EIO', 'append', '/__cluster_metadata-0/');
    const outcome = await create(admin, 'more').then(
      () => 'made',
      () => 'refused',
    );
    expect(outcome).toBe('refused');
    expect(await produce(bystander, 'data', 'fine')).toBe(0);
    await again();
    const client = await connect();
    expect((await read(client, 'data')).values).toEqual(['fine']);
    await create(client, 'more');
  });
});

test.each([
  ['the whole disk', {}],
  ['the disk of the partition logs', { 'metadata.log.dir': '/meta' }],
  ['the disk of the metadata log', { 'log.dirs': '/other', 'metadata.log.dir': '/data' }],
])('a broker that cannot write at startup fails within 2 s with ENOSPC (full: %s)', async (_, settings) => {
  const ofCluster = { 'controller.quorum.voters': '1@broker:9093', listeners: BOTH_LISTENERS };
  const both: Record<string, string>[] = [{ ...settings }, { ...settings, ...ofCluster }];
  for (const given of both) {
    await onDisk(given, async (cluster, disk) => {
      const { world, connect } = cluster;
      const client = await connect();
      await create(client, 'data');
      expect(await produce(client, 'data', 'before')).toBe(0);
      client.close();
      // A new directory cannot be created either.
      for (const isNew of [false, true]) {
        cluster.kill();
        const { files } = cluster.node().process.restart();
        if (isNew) for (const { name } of files.list('/')) files.remove(`/${name}`);
        disk.intercept = ({ kind, path }) =>
          kind === 'append' && path.startsWith('/data') ? { error: 'ENOSPC' } : undefined;
        const beganMs = world.timeMs;
        const outcome = await cluster.restart().then(
          () => 'ready',
          (error: unknown) => String(error),
        );
        expect(world.timeMs - beganMs).toBeLessThan(2_000);
        // An existing log that is only read needs no space, so the broker starts.
        if (outcome !== 'ready') expect(outcome).toContain('ENOSPC, the disk is full');
        if (isNew) expect(outcome).not.toBe('ready');
      }
    });
  }
});
