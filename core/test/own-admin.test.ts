import { describe, expect, test } from 'vitest';
import { Admin } from '../client/admin/admin.ts';
import type { OffsetSpec } from '../client/admin/log-ends.ts';
import { ClientError } from '../client/client-error.ts';
import type { ClientPorts } from '../client/connections.ts';
import { Consumer } from '../client/consumer/consumer.ts';
import { Producer } from '../client/producer/producer.ts';
import { withBroker, withCluster } from '../sim-cluster/test-cluster.ts';

/** Tests the admin client on a simulated mqlab broker. */
const server = { 'bootstrap.servers': 'broker:9092' };

/** Wraps the ports to count the requests sent. */
function counted(ports: ClientPorts): { readonly ports: ClientPorts; count(): number } {
  let sent = 0;
  const connect: ClientPorts['network']['connect'] = async (...args) => {
    const connection = await ports.network.connect(...args);
    const { send } = connection;
    connection.send = (parts) => {
      sent++;
      return send.call(connection, parts);
    };
    return connection;
  };
  const network = { connect, listen: ports.network.listen.bind(ports.network) };
  return { ports: { clock: ports.clock, random: ports.random, network }, count: () => sent };
}

const kindOf = (result: unknown) => (result instanceof ClientError ? result.kind : result);

describe('many groups', () => {
  test('describing 200 groups and listing their offsets takes fewer than ten requests', () =>
    withBroker({ 'group.initial.rebalance.delay.ms': '0' }, async ({ ports }) => {
      const net = counted(ports);
      const admin = new Admin(net.ports, server);
      await admin.createTopics([{ name: 't', partitions: 2 }]);
      const ids = Array.from({ length: 200 }, (_, i) => `g${i}`);
      for (const id of ids) await admin.alterConsumerGroupOffsets(id, [{ topic: 't', partition: 0, offset: 0 }]);
      const reader = new Consumer(ports, { ...server, 'group.id': 'live' });
      reader.subscribe(['t']);
      while (reader.assignment().length < 2) await reader.poll(100);

      const before = net.count();
      const groups = await admin.describeGroupsEach([...ids, 'live', 'nobody']);
      const offsets = await admin.listConsumerGroupOffsetsEach(ids);
      expect(net.count() - before).toBeLessThan(10);
      expect(groups.size).toBe(202);
      expect(groups.get('g7')).toMatchObject({ type: 'Classic', state: 'Empty', members: [] });
      expect(groups.get('live')).toMatchObject({ state: 'Stable', members: [{ partitions: [{}, {}] }] });
      expect(groups.get('nobody')).toMatchObject({ state: 'Dead' });
      expect(offsets.get('g7')).toEqual(new Map([['t-0', expect.objectContaining({ offset: 0 })]]));

      const states = async (filter: object) => (await admin.listGroups(filter)).map(({ groupId }) => groupId);
      expect(await states({ states: ['Stable'] })).toEqual(['live']);
      expect((await states({ types: ['classic'] })).length).toBe(201);
      expect(await states({ types: ['share'] })).toEqual([]);

      const deleted = await admin.deleteGroupsEach(['g1', 'live', 'nobody']);
      expect([...deleted].map(([id, result]) => [id, kindOf(result)]).sort()).toEqual([
        ['g1', true],
        ['live', 'NON_EMPTY_GROUP'],
        ['nobody', 'GROUP_ID_NOT_FOUND'],
      ]);
      const forgotten = await admin.deleteConsumerGroupOffsetsEach('g2', [{ topic: 't', partition: 0 }]);
      expect(forgotten.get('t-0')).toBe(true);
      expect((await admin.listConsumerGroupOffsets('g2')).size).toBe(0);
      await reader.close();
      await admin.close();
    }));
});

describe('partial failures', () => {
  test('listOffsetsEach reports LEADER_NOT_AVAILABLE for a leaderless partition immediately, and returns the other offsets', () =>
    withCluster(3, { 'broker.session.timeout.ms': '3000' }, async (cluster) => {
      const admin = new Admin(cluster.ports, { 'bootstrap.servers': cluster.bootstrap });
      await admin.createTopics([{ name: 't', assignments: [[1], [2], [3]] }]);
      const producer = new Producer(cluster.ports, { 'bootstrap.servers': cluster.bootstrap });
      for (const partition of [0, 1, 2]) await producer.send({ topic: 't', partition, value: 'x' });
      await producer.close();
      cluster.kill(2);
      await cluster.until(async () => (await admin.describeTopics(['t']))[0]!.partitions[1]!.leader < 0);
      const startMs = cluster.world.timeMs;
      const topicPartitions = [0, 1, 2, 9].map((partition) => ({ topic: 't', partition, at: 'latest' as const }));
      const offsets = await admin.listOffsetsEach([
        ...topicPartitions,
        { topic: 'nosuch', partition: 0, at: 'earliest' },
      ]);
      expect(cluster.world.timeMs - startMs).toBeLessThan(200);
      expect(offsets.get('t-0')).toMatchObject({ offset: 1 });
      expect(offsets.get('t-2')).toMatchObject({ offset: 1 });
      expect(kindOf(offsets.get('t-1'))).toBe('LEADER_NOT_AVAILABLE');
      expect(kindOf(offsets.get('t-9'))).toBe('UNKNOWN_TOPIC_OR_PARTITION');
      expect(kindOf(offsets.get('nosuch-0'))).toBe('UNKNOWN_TOPIC_OR_PARTITION');
      await admin.close();
    }));

  test('listOffsetsEach times out only for the partitions of an unresponsive leader', () =>
    withCluster(3, { 'broker.session.timeout.ms': '30000' }, async (cluster) => {
      const admin = new Admin(cluster.ports, { 'bootstrap.servers': cluster.bootstrap });
      await admin.createTopics([{ name: 't', assignments: [[1], [2], [3]] }]);
      await cluster.wait(500);
      cluster.kill(2);
      const startMs = cluster.world.timeMs;
      const topicPartitions = [0, 1, 2].map((partition) => ({ topic: 't', partition, at: 'latest' as const }));
      const offsets = await admin.listOffsetsEach(topicPartitions, { timeoutMs: 2000 });
      expect(cluster.world.timeMs - startMs).toBeLessThanOrEqual(2001);
      expect(offsets.get('t-0')).toMatchObject({ offset: 0 });
      expect(offsets.get('t-1')).toBeInstanceOf(ClientError);
      await admin.close();
    }));
});

test('the first send or listOffsets for each of 20 new topics fetches metadata without a retry backoff', () =>
  withBroker({}, async ({ ports, world }) => {
    const admin = new Admin(ports, server);
    const names = Array.from({ length: 20 }, (_, i) => `t${i}`);
    await admin.createTopics(names.map((name) => ({ name, partitions: 1 })));
    const producer = new Producer(ports, { ...server, 'linger.ms': 0 });
    await producer.send({ topic: 't0', value: 'x' });
    const startMs = world.timeMs;
    for (const name of names.slice(1)) await producer.send({ topic: name, value: 'x' });
    for (const topic of names) await admin.listOffsets([{ topic, partition: 0, timestamp: -1 }]);
    expect(world.timeMs - startMs).toBeLessThan(1000);
    await producer.close();
    await admin.close();
  }));

test('concurrent listOffsets calls for different topics all return', () =>
  withBroker({}, async ({ ports }) => {
    const admin = new Admin(ports, server);
    const names = ['a', 'b', 'c'];
    await admin.createTopics(names.map((name) => ({ name, partitions: 1 })));
    const ends = await Promise.all(names.map((topic) => admin.listOffsets([{ topic, partition: 0, timestamp: -1 }])));
    expect(ends.flatMap((each) => [...each.keys()])).toEqual(['a-0', 'b-0', 'c-0']);
    await admin.close();
  }));

describe('cluster operations', () => {
  test('the admin client deletes records, lists offsets, reassigns replicas and elects leaders', () =>
    withCluster(3, {}, async (cluster) => {
      const admin = new Admin(cluster.ports, { 'bootstrap.servers': cluster.bootstrap });
      await admin.createTopics([
        {
          name: 't',
          assignments: [
            [1, 2],
            [2, 3],
          ],
        },
      ]);
      const producer = new Producer(cluster.ports, { 'bootstrap.servers': cluster.bootstrap });
      for (let i = 0; i < 5; i++)
        await producer.send({ topic: 't', partition: 0, timestamp: i === 3 ? 1000 : i, value: `${i}` });
      await producer.close();

      const deleted = await admin.deleteRecordsEach([
        { topic: 't', partition: 0, beforeOffset: 2 },
        { topic: 't', partition: 1, beforeOffset: 9 },
      ]);
      expect(deleted.get('t-0')).toBe(2);
      expect(kindOf(deleted.get('t-1'))).toBe('OFFSET_OUT_OF_RANGE');
      const offsetAt = async (at: OffsetSpec) => {
        const found = (await admin.listOffsetsEach([{ topic: 't', partition: 0, at }])).get('t-0');
        return found instanceof ClientError ? found.kind : found!.offset;
      };
      expect(await offsetAt('earliest')).toBe(2);
      expect(await offsetAt('latest')).toBe(5);
      expect(await offsetAt('earliest-local')).toBe(2);
      expect(await offsetAt('max-timestamp')).toBe(3);
      expect(await offsetAt(0)).toBe(2);
      expect(await offsetAt(5000)).toBe(-1);

      const moved = await admin.alterPartitionReassignmentsEach([
        { topic: 't', partition: 0, replicas: [3, 1] },
        { topic: 't', partition: 1, replicas: [2, 9] },
      ]);
      expect(moved.get('t-0')).toBe(true);
      expect(kindOf(moved.get('t-1'))).toBe('INVALID_REPLICA_ASSIGNMENT');
      await cluster.until(async () => (await admin.listPartitionReassignments()).size === 0);
      const first = async () => (await admin.describeTopics(['t']))[0]!.partitions[0]!;
      expect([...(await first()).replicas].sort()).toEqual([1, 3]);
      const elected = await admin.electLeadersEach('preferred', [{ topic: 't', partition: 0 }]);
      expect([true, 'ELECTION_NOT_NEEDED']).toContain(kindOf(elected.get('t-0')));
      await cluster.until(async () => (await first()).leader === 3);
      await admin.close();
    }));

  test('the admin client describes the quorum, features, log directories and fenced brokers', () =>
    withCluster(3, { 'broker.session.timeout.ms': '3000' }, async (cluster) => {
      const admin = new Admin(cluster.ports, { 'bootstrap.servers': cluster.bootstrap });
      await admin.createTopics([{ name: 't', partitions: 1, replicationFactor: 3 }]);
      const quorum = await admin.describeQuorum();
      expect(quorum.voters.map(({ replicaId }) => replicaId).sort()).toEqual([1, 2, 3]);
      expect(quorum.highWatermark).toBeGreaterThan(0);
      const { finalized, supported } = await admin.describeFeatures({ brokerId: 2 });
      expect(finalized.get('metadata.version')!.max).toBeLessThanOrEqual(supported.get('metadata.version')!.max);
      await expect(admin.updateFeatures([{ name: 'nosuch.version', level: 1 }])).rejects.toThrow(/nosuch/);

      await cluster.wait(500);
      const dirs = await admin.describeLogDirsEach([1, 9], { topics: ['t'], timeoutMs: 1000 });
      expect(dirs.get('1')).toMatchObject([{ path: '/data', error: null, replicas: [{ topic: 't', partition: 0 }] }]);
      expect(kindOf(dirs.get('9'))).toBe('BROKER_NOT_AVAILABLE');

      cluster.kill(3);
      await cluster.until(async () => (await admin.describeCluster()).brokers.length === 2);
      const { brokers } = await admin.describeCluster({ includeFencedBrokers: true });
      expect(brokers.find(({ nodeId }) => nodeId === 3)).toMatchObject({ isFenced: true });
      await admin.close();
    }));
});

test('with retries=0, an admin call to an unreachable broker fails immediately, not after default.api.timeout.ms', () =>
  withBroker({}, async ({ ports, world }) => {
    const admin = new Admin(ports, { 'bootstrap.servers': 'broker:1', retries: 0 });
    const startMs = world.timeMs;
    await expect(admin.listTopics()).rejects.toMatchObject({ kind: 'DISCONNECTED' });
    expect(kindOf((await admin.describeTopicsEach(['t'])).get('t'))).toBe('DISCONNECTED');
    expect(world.timeMs - startMs).toBeLessThan(500);
    await admin.close();
  }));
