// Tests mqlab's client on Apache Kafka, so that a mistake shared by mqlab's client and broker cannot go unnoticed.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Admin } from '../../client/admin/admin.ts';
import type { LogDirDescription } from '../../client/admin/log-dirs.ts';
import { ClientError } from '../../client/client-error.ts';
import { Consumer } from '../../client/consumer/consumer.ts';
import { SubscriptionPattern } from '../../client/consumer/subscription.ts';
import { keyOf } from '../../client/consumer/topic-partition.ts';
import { Producer } from '../../client/producer/producer.ts';
import { stringDeserializer } from '../../client/producer/serializers.ts';
import { ShareConsumer } from '../../client/share/share-consumer.ts';
import { realPorts } from '../../ports/real/ports.ts';
import { type ApacheKafka, startApacheKafka } from './apache-kafka.ts';
import { skipped } from './harness.ts';
import { kafkaClasspath } from './java.ts';

const classpath = kafkaClasspath();
const isMissing = 'missing' in classpath && skipped("mqlab's client on Apache Kafka", classpath.missing);
const text = { valueDeserializer: stringDeserializer };
const kindOf = (result: unknown) => (result instanceof ClientError ? result.kind : result);

describe.skipIf(isMissing)("mqlab's client on Apache Kafka", () => {
  let kafka: ApacheKafka;
  let servers: { readonly 'bootstrap.servers': string };
  let admin: Admin;

  beforeAll(async () => {
    kafka = await startApacheKafka({
      'offsets.topic.replication.factor': 1,
      'offsets.topic.num.partitions': 3,
      'transaction.state.log.replication.factor': 1,
      'transaction.state.log.min.isr': 1,
      'share.coordinator.state.topic.replication.factor': 1,
      'share.coordinator.state.topic.min.isr': 1,
      'share.coordinator.state.topic.num.partitions': 2,
      'group.initial.rebalance.delay.ms': 0,
      'group.consumer.min.heartbeat.interval.ms': 200,
      'group.consumer.heartbeat.interval.ms': 500,
      'group.share.min.heartbeat.interval.ms': 200,
      'group.share.heartbeat.interval.ms': 500,
    });
    servers = { 'bootstrap.servers': kafka.bootstrap };
    admin = new Admin(realPorts(), servers);
  });
  afterAll(async () => {
    await admin?.close();
    await kafka?.dispose();
  });

  async function fill(topic: string, partitions: number, count: number): Promise<void> {
    await admin.createTopics([{ name: topic, partitions }]);
    const producer = new Producer(realPorts(), servers);
    const sends = Array.from({ length: count }, (_, i) =>
      producer.send({ topic, partition: i % partitions, value: `v${i}` }),
    );
    await Promise.all(sends);
    await producer.close();
  }

  test('the admin client lists offsets, deletes records, and describes groups, the quorum, features and log directories', async () => {
    await fill('a', 2, 20);
    await admin.alterConsumerGroupOffsets('g1', [{ topic: 'a', partition: 0, offset: 4 }]);
    const deleted = await admin.deleteRecordsEach([{ topic: 'a', partition: 0, beforeOffset: 3 }]);
    expect(deleted.get('a-0')).toBe(3);
    const offsets = await admin.listOffsetsEach([
      { topic: 'a', partition: 0, at: 'earliest' },
      { topic: 'a', partition: 1, at: 'max-timestamp' },
      { topic: 'a', partition: 7, at: 'latest' },
      { topic: 'nosuch', partition: 0, at: 'latest' },
    ]);
    expect(offsets.get('a-0')).toMatchObject({ offset: 3 });
    expect(offsets.get('a-1')).toMatchObject({ offset: expect.any(Number) });
    expect([offsets.get('a-7'), offsets.get('nosuch-0')].map(kindOf)).toEqual(
      Array(2).fill('UNKNOWN_TOPIC_OR_PARTITION'),
    );
    const groups = await admin.describeGroupsEach(['g1', 'nobody']);
    expect([...groups.values()].map((each) => (each as { state: string }).state)).toEqual(['Empty', 'Dead']);
    expect((await admin.listConsumerGroupOffsetsEach(['g1'])).get('g1')).toEqual(
      new Map([['a-0', expect.objectContaining({ offset: 4 })]]),
    );
    expect((await admin.deleteGroupsEach(['g1', 'nobody'])).get('g1')).toBe(true);
    expect((await admin.describeQuorum()).voters.length).toBe(1);
    expect((await admin.describeFeatures()).finalized.get('group.version')!.max).toBe(1);
    const [dir] = (await admin.describeLogDirsEach([1], { topics: ['a'] })).get('1') as readonly LogDirDescription[];
    expect(dir!.replicas.length).toBe(2);
    expect(kindOf((await admin.electLeadersEach('preferred', [{ topic: 'a', partition: 0 }])).get('a-0'))).toBe(
      'ELECTION_NOT_NEEDED',
    );
    expect((await admin.listPartitionReassignments()).size).toBe(0);
  });

  test('group.protocol=consumer works with two members, a pattern and commits, and rejects an unknown assignor', async () => {
    await fill('c-1', 4, 40);
    const config = { ...servers, 'group.id': 'new', 'group.protocol': 'consumer', 'auto.offset.reset': 'earliest' };
    const members = [1, 2].map(() => new Consumer(realPorts(), config, text));
    const seen: string[] = [];
    members[0]!.subscribe(['c-1']);
    members[1]!.subscribe(new SubscriptionPattern('c-.*'));
    const endMs = performance.now() + 20_000;
    const isShared = () => members.every((member) => member.assignment().length === 2);
    while (!(isShared() && seen.length >= 40) && performance.now() < endMs)
      for (const member of members) seen.push(...(await member.poll(100)).map(({ value }) => value!));
    expect(members.flatMap((member) => member.assignment().map(keyOf)).sort()).toEqual([
      'c-1-0',
      'c-1-1',
      'c-1-2',
      'c-1-3',
    ]);
    expect(seen.length).toBe(40);
    for (const member of members) await member.commitSync();
    const committed = await members[0]!.committed([0, 1, 2, 3].map((partition) => ({ topic: 'c-1', partition })));
    expect([...committed.values()].map(({ offset }) => offset)).toEqual([10, 10, 10, 10]);
    for (const member of members) await member.close();
    const wrong = new Consumer(realPorts(), { ...config, 'group.remote.assignor': 'best' }, text);
    wrong.subscribe(['c-1']);
    await expect(
      (async () => {
        for (;;) await wrong.poll(500);
      })(),
    ).rejects.toMatchObject({ kind: 'UNSUPPORTED_ASSIGNOR' });
    await wrong.close();
  });

  test('the share consumer gets a released record again with delivery count 2, and a renewed record on the next poll', async () => {
    await fill('s', 1, 4);
    const changes = [{ name: 'share.auto.offset.reset', operation: 'set' as const, value: 'earliest' }];
    await admin.incrementalAlterConfigs([{ type: 'group', name: 'sharers', changes }]);
    const config = { ...servers, 'group.id': 'sharers', 'share.acknowledgement.mode': 'explicit' };
    const consumer = new ShareConsumer(realPorts(), config, text);
    consumer.subscribe(['s']);
    const next = async () => {
      for (;;) {
        const records = await consumer.poll(500);
        if (records.length > 0) return records;
      }
    };
    const first = await next();
    expect(first.map(({ value }) => value)).toEqual(['v0', 'v1', 'v2', 'v3']);
    for (const [i, type] of (['accept', 'release', 'reject', 'renew'] as const).entries())
      consumer.acknowledge(first[i]!, type);
    expect(await consumer.commitSync()).toEqual(new Map([['s-0', true]]));
    const renewed = await next();
    expect(renewed.map(({ value }) => value)).toEqual(['v3']);
    consumer.acknowledge(renewed[0]!);
    const released = await next();
    expect(released.map(({ value, deliveryCount }) => [value, deliveryCount])).toEqual([['v1', 2]]);
    consumer.acknowledge(released[0]!);
    await consumer.close();
    const described = (await admin.describeGroupsEach(['sharers'])).get('sharers');
    expect(described).toMatchObject({ type: 'Share', state: 'Empty' });
  });

  test('poll() throws INVALID_TOPIC_EXCEPTION after subscribing to an invalid topic name', async () => {
    const consumer = new Consumer(
      realPorts(),
      { ...servers, 'group.id': 'x', 'allow.auto.create.topics': false },
      text,
    );
    consumer.subscribe(['no name']);
    await expect(
      (async () => {
        for (;;) await consumer.poll(200);
      })(),
    ).rejects.toMatchObject({ kind: 'INVALID_TOPIC_EXCEPTION' });
    await consumer.close();
  });
});
