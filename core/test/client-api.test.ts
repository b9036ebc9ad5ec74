/** The client's results and connection errors, against simulated brokers. */
import { describe, expect, test } from 'vitest';
import { Admin } from '../client/admin/admin.ts';
import { ClientError } from '../client/client-error.ts';
import { Consumer } from '../client/consumer/consumer.ts';
import { Producer } from '../client/producer/producer.ts';
import { withBroker, withCluster } from '../sim-cluster/test-cluster.ts';

const server = { 'bootstrap.servers': 'broker:9092' };
const t0 = { topic: 't', partition: 0 };

describe('a client without credentials on a SASL listener', () => {
  const sasl = {
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
    'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-512',
    'listener.name.plaintext.scram-sha-512.sasl.jaas.config':
      'org.apache.kafka.common.security.scram.ScramLoginModule required username="broker" password="secret";',
  };
  const hint = 'the listener probably requires SASL: set security.protocol=SASL_PLAINTEXT';

  test('the admin client, producer and consumer report that the listener probably requires SASL', () =>
    withBroker(sasl, async ({ ports }) => {
      const [admin, producer, consumer] = [
        new Admin(ports, server),
        new Producer(ports, server),
        new Consumer(ports, server),
      ];
      await expect(admin.listTopics()).rejects.toThrow(hint);
      await expect(admin.createTopics([{ name: 't' }])).rejects.toThrow(hint);
      await expect(producer.send({ topic: 't', value: 'v' })).rejects.toThrow(hint);
      consumer.assign([t0]);
      expect(await consumer.poll(3_000)).toEqual([]);
      expect(consumer.lastConnectionError?.message).toContain(hint);
      await Promise.all([admin.close(), producer.close(), consumer.close()]);
    }));

  test('a single disconnect is reported as DISCONNECTED without the SASL hint, because a broker crash looks the same', () =>
    withBroker(sasl, async ({ ports }) => {
      const admin = new Admin(ports, { ...server, retries: 0 });
      const error = await admin.listTopics().catch((thrown: ClientError) => thrown);
      expect(error).toMatchObject({ kind: 'DISCONNECTED', message: expect.not.stringContaining('SASL') });
      await admin.close();
    }));
});

test('Admin methods such as deleteRecords and electLeaders return plain results, and reject if a partition or group fails', () =>
  withCluster(3, {}, async (cluster) => {
    const config = { 'bootstrap.servers': cluster.bootstrap };
    const [admin, producer] = [new Admin(cluster.ports, config), new Producer(cluster.ports, config)];
    const rejects = (call: Promise<unknown>, kind: string) => expect(call).rejects.toMatchObject({ kind });
    await admin.createTopics([{ name: 't', assignments: [[1, 2]] }]);
    await producer.sendAll([0, 1, 2].map((value) => ({ topic: 't', value: String(value) })));

    expect(await admin.deleteRecords([{ ...t0, beforeOffset: 2 }])).toEqual(new Map([['t-0', 2]]));
    await rejects(admin.deleteRecords([{ ...t0, beforeOffset: 9 }]), 'OFFSET_OUT_OF_RANGE');

    expect(await admin.electLeaders('preferred', [t0])).toEqual([]);
    await admin.alterPartitionReassignments([{ ...t0, replicas: [2, 1] }]);
    await cluster.wait(1_000);
    expect(await admin.electLeaders('preferred', [t0])).toEqual(['t-0']);
    await rejects(admin.alterPartitionReassignments([{ ...t0, replicas: [9] }]), 'INVALID_REPLICA_ASSIGNMENT');

    const [dir] = (await admin.describeLogDirs([1], { topics: ['t'] })).get('1')!;
    expect(dir!.replicas).toMatchObject([t0]);
    await admin.alterReplicaLogDirs([{ ...t0, brokerId: 1, logDir: dir!.path }]);
    await rejects(admin.alterReplicaLogDirs([{ ...t0, brokerId: 1, logDir: '/absent' }]), 'LOG_DIR_NOT_FOUND');

    await admin.alterConsumerGroupOffsets('g', [{ ...t0, offset: 2 }]);
    await admin.deleteConsumerGroupOffsets('g', [t0]);
    expect((await admin.listConsumerGroupOffsets('g')).size).toBe(0);
    await rejects(admin.deleteConsumerGroupOffsets('absent', [t0]), 'GROUP_ID_NOT_FOUND');

    await admin.alterShareGroupOffsets('s', [{ ...t0, offset: 2 }]);
    expect((await admin.listShareGroupOffsets('s')).size).toBe(1);
    await admin.deleteShareGroupOffsets('s', ['t']);
    expect((await admin.listShareGroupOffsets('s')).size).toBe(0);
    await rejects(admin.deleteShareGroupOffsets('absent', ['t']), 'GROUP_ID_NOT_FOUND');
    await Promise.all([admin.close(), producer.close()]);
  }));

test('subscription() returns the subscribed topics in order', () =>
  withBroker({}, async ({ ports }) => {
    const consumer = new Consumer(ports, { ...server, 'group.id': 'g' });
    consumer.subscribe(['b', 'a']);
    expect(consumer.subscription()).toEqual(['a', 'b']);
    await consumer.close();
  }));

test('includeFencedBrokers lists fenced brokers, and waitForLeader makes listOffsetsEach wait for a leader', () =>
  withCluster(3, {}, async (cluster) => {
    const admin = new Admin(cluster.ports, { 'bootstrap.servers': cluster.bootstrap });
    await admin.createTopics([{ name: 't', assignments: [[3]] }]);
    cluster.kill(3);
    await cluster.until(async () => (await admin.describeCluster()).brokers.length === 2);
    await cluster.wait(1_000);
    expect((await admin.describeCluster({ includeFencedBrokers: true })).brokers).toHaveLength(3);

    const latest = [{ ...t0, at: 'latest' } as const];
    expect((await admin.listOffsetsEach(latest)).get('t-0')).toBeInstanceOf(ClientError);
    const waiting = admin.listOffsetsEach(latest, { waitForLeader: true });
    await cluster.wait(1_000);
    await cluster.start(3);
    expect((await waiting).get('t-0')).toMatchObject({ offset: 0 });
    await admin.close();
  }));
