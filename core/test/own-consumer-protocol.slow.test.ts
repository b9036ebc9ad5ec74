import { expect, test } from 'vitest';
import { Admin } from '../client/admin/admin.ts';
import { Consumer } from '../client/consumer/consumer.ts';
import { type RebalanceListener, SubscriptionPattern } from '../client/consumer/subscription.ts';
import { keyOf } from '../client/consumer/topic-partition.ts';
import { Producer } from '../client/producer/producer.ts';
import { stringDeserializer } from '../client/producer/serializers.ts';
import type { Ports } from '../ports/ports.ts';
import { withBroker, withCluster } from '../sim-cluster/test-cluster.ts';

/** Tests group.protocol=consumer (KIP-848) on a simulated mqlab broker. */
const server = { 'bootstrap.servers': 'broker:9092' };
const fastHeartbeats = {
  'group.consumer.heartbeat.interval.ms': '1000',
  'group.consumer.min.heartbeat.interval.ms': '1000',
};
/** With three brokers, internal topics get fewer partitions. */
const small = { ...fastHeartbeats, 'offsets.topic.num.partitions': '2', 'broker.session.timeout.ms': '3000' };
type TextConsumer = Consumer<Buffer, string>;

function member(ports: Ports, settings: Record<string, unknown> = {}): TextConsumer {
  const config = { ...server, 'group.id': 'g', 'group.protocol': 'consumer', 'auto.offset.reset': 'earliest' };
  return new Consumer(ports, { ...config, ...settings }, { valueDeserializer: stringDeserializer });
}

async function createTopics(ports: Ports, ...names: string[]): Promise<void> {
  const admin = new Admin(ports, server);
  await admin.createTopics(names.map((name) => ({ name, partitions: 6 })));
  await admin.close();
}

async function produce(ports: Ports, topic: string, from: number, until: number): Promise<void> {
  const producer = new Producer(ports, server);
  const sends = [];
  for (let i = from; i < until; i++) sends.push(producer.send({ topic, partition: i % 6, value: `v${i}` }));
  await Promise.all(sends);
  await producer.close();
}

/** Polls the consumers in turn for the given virtual time, and returns the records. */
async function pollAll(ports: Ports, consumers: readonly TextConsumer[], ms: number): Promise<string[]> {
  const endMs = ports.clock.monotonic() + ms;
  const seen: string[] = [];
  const loop = async (consumer: TextConsumer) => {
    while (ports.clock.monotonic() < endMs) seen.push(...(await consumer.poll(100)).map(({ value }) => value!));
  };
  await Promise.all(consumers.map(loop));
  return seen;
}

const owned = (consumer: TextConsumer) => consumer.assignment().map(keyOf).sort();
const all = (topic: string) => [0, 1, 2, 3, 4, 5].map((partition) => `${topic}-${partition}`);
const numbered = (from: number, until: number) => Array.from({ length: until - from }, (_, i) => `v${from + i}`).sort();

test('members split the partitions as the broker assigns them, and each record is consumed once as members join and leave', () =>
  withBroker(fastHeartbeats, async ({ ports }) => {
    await createTopics(ports, 't');
    await produce(ports, 't', 0, 60);
    const events: string[] = [];
    const listener: RebalanceListener = {
      onPartitionsAssigned: (partitions) => void events.push(`+${partitions.length}`),
      onPartitionsRevoked: (partitions) => void events.push(`-${partitions.length}`),
    };
    const first = member(ports);
    first.subscribe(['t'], listener);
    const seen = await pollAll(ports, [first], 3000);
    expect(owned(first)).toEqual(all('t'));
    const second = member(ports);
    second.subscribe(['t']);
    seen.push(...(await pollAll(ports, [first, second], 8000)));
    expect([owned(first).length, owned(second).length]).toEqual([3, 3]);
    expect([...owned(first), ...owned(second)].sort()).toEqual(all('t'));
    expect(events).toEqual(['+6', '-3', '+0']);
    await produce(ports, 't', 60, 120);
    seen.push(...(await pollAll(ports, [first, second], 3000)));
    await second.close();
    await produce(ports, 't', 120, 150);
    seen.push(...(await pollAll(ports, [first], 5000)));
    expect(owned(first)).toEqual(all('t'));
    expect(seen.sort()).toEqual(numbered(0, 150));
    expect(first.groupMetadata()).toMatchObject({ groupId: 'g', generation: expect.any(Number) });
    await first.close();

    const later = member(ports);
    await produce(ports, 't', 150, 156);
    later.subscribe(['t']);
    expect((await pollAll(ports, [later], 3000)).sort()).toEqual(numbered(150, 156));
    await later.close();
  }));

test('a member that exceeds max.poll.interval.ms cannot commit, gets onPartitionsLost, and rejoins', () =>
  withBroker(fastHeartbeats, async ({ ports, wait }) => {
    await createTopics(ports, 't');
    const events: string[] = [];
    const slow = member(ports, { 'max.poll.interval.ms': 5000 });
    slow.subscribe(['t'], { onPartitionsLost: (partitions) => void events.push(`lost ${partitions.length}`) });
    await pollAll(ports, [slow], 2000);
    await produce(ports, 't', 0, 6);
    const other = member(ports);
    other.subscribe(['t']);
    await wait(8000);
    expect((await pollAll(ports, [other], 3000)).length).toBe(6);
    await expect(slow.commitSync([{ topic: 't', partition: 0, offset: 0 }], 500)).rejects.toMatchObject({
      kind: 'COMMIT_FAILED',
    });
    await pollAll(ports, [slow, other], 8000);
    expect(events).toEqual(['lost 6']);
    expect(owned(slow).length).toBe(3);
    await slow.close();
    await other.close();
  }));

test('subscribing with a RegExp or a broker-side SubscriptionPattern assigns matching topics, including new ones', () =>
  withBroker(fastHeartbeats, async ({ ports }) => {
    await createTopics(ports, 'a-1', 'b-1');
    const own = member(ports, { 'group.id': 'own', 'metadata.max.age.ms': 1000 });
    own.subscribe(/a-.*/);
    const broker = member(ports, { 'group.id': 'broker', 'metadata.max.age.ms': 1000 });
    broker.subscribe(new SubscriptionPattern('a-.*'));
    await pollAll(ports, [own, broker], 4000);
    expect([owned(own), owned(broker)]).toEqual([all('a-1'), all('a-1')]);
    await createTopics(ports, 'a-2');
    await produce(ports, 'a-2', 0, 6);
    const seen = await pollAll(ports, [own, broker], 30_000);
    expect([owned(own), owned(broker)]).toEqual([
      [...all('a-1'), ...all('a-2')],
      [...all('a-1'), ...all('a-2')],
    ]);
    expect(seen.length).toBe(12);
    const wrong = member(ports, { 'group.id': 'wrong' });
    wrong.subscribe(new SubscriptionPattern('a-('));
    await expect(pollAll(ports, [wrong], 3000)).rejects.toMatchObject({ kind: 'INVALID_REGULAR_EXPRESSION' });
    for (const each of [own, broker, wrong]) await each.close();
    const classic = member(ports, { 'group.protocol': 'classic' });
    expect(() => classic.subscribe(new SubscriptionPattern('a'))).toThrow(/group.protocol=consumer/);
    await classic.close();
  }));

test('an unknown group.remote.assignor throws UNSUPPORTED_ASSIGNOR, and range is used when requested', () =>
  withBroker(fastHeartbeats, async ({ ports }) => {
    await createTopics(ports, 't');
    const wrong = member(ports, { 'group.remote.assignor': 'best' });
    wrong.subscribe(['t']);
    await expect(pollAll(ports, [wrong], 3000)).rejects.toMatchObject({ kind: 'UNSUPPORTED_ASSIGNOR', code: 112 });
    await wrong.close();
    const range = member(ports, { 'group.remote.assignor': 'range' });
    range.subscribe(['t']);
    await pollAll(ports, [range], 3000);
    const admin = new Admin(ports, server);
    expect((await admin.describeGroups(['g']))[0]).toMatchObject({ type: 'Consumer', assignor: 'range' });
    await admin.close();
    await range.close();
  }));

test('a static member keeps its partitions across its restart, and a broker restart removes no member', () =>
  withBroker(fastHeartbeats, async ({ ports, restart }) => {
    await createTopics(ports, 't');
    const before = member(ports, { 'group.instance.id': 'i1' });
    const other = member(ports, { 'group.instance.id': 'i2' });
    for (const each of [before, other]) each.subscribe(['t']);
    await pollAll(ports, [before, other], 8000);
    const had = owned(before);
    await before.close();
    const after = member(ports, { 'group.instance.id': 'i1' });
    after.subscribe(['t']);
    await pollAll(ports, [after, other], 4000);
    expect(owned(after)).toEqual(had);
    await restart();
    await produce(ports, 't', 0, 12);
    expect((await pollAll(ports, [after, other], 10_000)).sort()).toEqual(numbered(0, 12));
    expect(owned(after)).toEqual(had);
    for (const each of [after, other]) await each.close();
  }));

test('members keep their partitions and lose no record when the coordinator of three brokers is killed', () =>
  withCluster(3, small, async (cluster) => {
    const { ports } = cluster;
    const servers = { 'bootstrap.servers': cluster.bootstrap };
    const admin = new Admin(ports, servers);
    await admin.createTopics([{ name: 't', partitions: 6, replicationFactor: 3 }]);
    const members = [1, 2].map(() => member(ports, servers));
    for (const each of members) each.subscribe(['t']);
    await pollAll(ports, members, 10_000);
    const had = members.map(owned);
    expect(had.flat().sort()).toEqual(all('t'));
    const [group] = await admin.describeGroups(['g']);
    cluster.kill(group!.coordinator);
    const producer = new Producer(ports, servers);
    const sends = Array.from({ length: 60 }, (_, i) => producer.send({ topic: 't', partition: i % 6, value: `v${i}` }));
    const seen = await pollAll(ports, members, 15_000);
    await Promise.all(sends);
    await cluster.start(group!.coordinator);
    seen.push(...(await pollAll(ports, members, 3000)));
    expect(seen.sort()).toEqual(numbered(0, 60));
    expect(members.map(owned)).toEqual(had);
    await members[0]!.commitSync();
    for (const each of [producer, ...members, admin]) await each.close();
  }));
