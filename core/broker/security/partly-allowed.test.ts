// Partly authorized requests: the allowed part is executed, and the rest is rejected without revealing anything.
import { expect, test } from 'vitest';
import { Admin } from '../../client/admin/admin.ts';
import { Producer } from '../../client/producer/producer.ts';
import { ShareConsumer } from '../../client/share/share-consumer.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { Produce } from '../../protocol/messages/00-produce.ts';
import { Fetch } from '../../protocol/messages/01-fetch.ts';
import { Metadata } from '../../protocol/messages/03-metadata.ts';
import { FindCoordinator } from '../../protocol/messages/10-find-coordinator.ts';
import { CreateTopics } from '../../protocol/messages/19-create-topics.ts';
import { DeleteAcls } from '../../protocol/messages/31-delete-acls.ts';
import { ConsumerGroupHeartbeat } from '../../protocol/messages/68-consumer-group-heartbeat.ts';
import { ConsumerGroupDescribe } from '../../protocol/messages/69-consumer-group-describe.ts';
import { buildBatch } from '../../protocol/record-batch-builder.ts';
import type { RpcClient } from '../../rpc/rpc-client.ts';
import { type GuardedBroker, withGuardedBroker } from './test/guarded-broker.ts';

const { NONE, TOPIC_AUTHORIZATION_FAILED: DENIED, UNKNOWN_TOPIC_OR_PARTITION: UNKNOWN } = ErrorCode;
const NAMES = ['a1', 'a2', 'b1', 'b2', 'none'];

async function createTopics({ admin }: GuardedBroker, names: readonly string[]): Promise<void> {
  const topics = names.map((name) => ({ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }));
  await admin.send(CreateTopics, { topics });
}

async function produce(client: RpcClient, names: readonly string[], acks = -1) {
  const records = buildBatch({ records: [{ timestamp: 1, value: 'v' }] });
  const topicData = names.map((name) => ({ name, partitionData: [{ index: 0, records }] }));
  return client.send(Produce, { acks, timeoutMs: 1000, topicData }, { versionMax: 9 });
}

// Behaviors: W53
test('with ACLs for two of five topics, Metadata, Produce and Fetch succeed only for those two', async () => {
  await withGuardedBroker({ 'auto.create.topics.enable': 'false' }, async (broker) => {
    const { client, admin } = broker;
    await createTopics(broker, ['a1', 'a2', 'b1', 'b2']);
    await broker.allow({ may: 'READ', on: 'TOPIC', prefix: 'a' }, { may: 'WRITE', on: 'TOPIC', prefix: 'a' });
    const seen = await client.send(Metadata, { topics: NAMES.map((name) => ({ name })) });
    expect(Object.fromEntries(seen.topics.map(({ name, errorCode }) => [name, errorCode]))).toEqual({
      a1: NONE,
      a2: NONE,
      b1: DENIED,
      b2: DENIED,
      none: DENIED,
    });
    expect(
      seen.topics.filter(({ errorCode }) => errorCode === DENIED).every(({ topicId }) => /^A+$/.test(topicId)),
    ).toBe(true);
    expect((await client.send(Metadata, { topics: null })).topics.map(({ name }) => name)).toEqual(['a1', 'a2']);
    const written = await produce(client, NAMES);
    const codes = written.responses.map(({ name, partitionResponses: [first] }) => [name, first!.errorCode]);
    expect(Object.fromEntries(codes)).toEqual({ a1: NONE, a2: NONE, b1: DENIED, b2: DENIED, none: DENIED });
    const fetch = (from: RpcClient, sessionId = 0, sessionEpoch = 0, names = NAMES) =>
      from.send(
        Fetch,
        {
          maxWaitMs: 0,
          minBytes: 0,
          sessionId,
          sessionEpoch,
          topics: names.map((topic) => ({
            topic,
            partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }],
          })),
        },
        { versionMax: 12 },
      );
    const resultsOf = ({ responses }: Awaited<ReturnType<typeof fetch>>) =>
      Object.fromEntries(responses.map(({ topic, partitions: [first] }) => [topic, first!.errorCode]));
    const first = await fetch(client);
    expect(resultsOf(first)).toEqual({ a1: NONE, a2: NONE, b1: DENIED, b2: DENIED, none: DENIED });
    // The session named its partitions before the ACLs changed.
    const removed = await admin.send(DeleteAcls, {
      filters: [
        {
          resourceTypeFilter: 2,
          resourceNameFilter: 'a',
          patternTypeFilter: 4,
          principalFilter: null,
          hostFilter: null,
          operation: 3,
          permissionType: 1,
        },
      ],
    });
    expect(removed.filterResults[0]!.matchingAcls).toHaveLength(1);
    expect(resultsOf(await fetch(client, first.sessionId, 1, []))).toMatchObject({ a1: DENIED, a2: DENIED });
    expect(resultsOf(await fetch(admin))).toEqual({ a1: NONE, a2: NONE, b1: NONE, b2: NONE, none: UNKNOWN });
  });
});

test('topics are auto-created only for principals that may create them', async () => {
  await withGuardedBroker({}, async (broker) => {
    await broker.allow({ may: 'DESCRIBE', on: 'TOPIC' }, { may: 'CREATE', on: 'TOPIC', prefix: 'own' });
    const autoCreate = async (name: string) =>
      (await broker.client.send(Metadata, { topics: [{ name }], allowAutoTopicCreation: true })).topics[0]!.errorCode;
    expect([await autoCreate('own-1'), await autoCreate('other')]).toEqual([NONE, DENIED]);
    expect((await broker.admin.send(Metadata, { topics: null })).topics.map(({ name }) => name)).toEqual(['own-1']);
  });
});

test('a regex subscription matches only topics that the member may describe, and describing the group needs access to all of its topics', async () => {
  await withGuardedBroker({ 'group.consumer.assignment.interval.ms': '0' }, async (broker) => {
    await createTopics(broker, ['a1', 'a2', 'b1']);
    await broker.allow({ may: 'READ', on: 'GROUP' }, { may: 'READ', on: 'TOPIC', prefix: 'a' });
    const sendHeartbeat = (from: RpcClient, memberId: string, subscribedTopicRegex = '[ab].*') =>
      from.send(ConsumerGroupHeartbeat, {
        groupId: 'g',
        memberId,
        memberEpoch: 0,
        rebalanceTimeoutMs: 5000,
        subscribedTopicRegex,
        topicPartitions: [],
      });
    await broker.client.send(FindCoordinator, { keyType: 0, coordinatorKeys: ['g'] });
    await broker.until(async () => (await sendHeartbeat(broker.client, 'one')).errorCode === NONE);
    const describe = async (from: RpcClient) =>
      (await from.send(ConsumerGroupDescribe, { groupIds: ['g'], includeAuthorizedOperations: true })).groups[0]!;
    const own = await describe(broker.client);
    expect(own.members[0]!.assignment.topicPartitions.map(({ topicName }) => topicName).sort()).toEqual(['a1', 'a2']);
    expect(own.authorizedOperations).toBe((1 << 3) | (1 << 8));
    await sendHeartbeat(broker.admin, 'two', 'b.*');
    const all = await describe(broker.admin);
    expect(all.members.flatMap(({ targetAssignment }) => targetAssignment.topicPartitions)).toHaveLength(3);
    expect(await describe(broker.client)).toMatchObject({ errorCode: DENIED, members: [] });
  });
});

test("transactions and share groups work on a single broker with only the client's ACLs, and no internal request is denied", async () => {
  const settings = {
    'group.share.heartbeat.interval.ms': '1000',
    'group.share.min.heartbeat.interval.ms': '1000',
    'share.coordinator.state.topic.num.partitions': '2',
  };
  await withGuardedBroker(settings, async (broker) => {
    const { ports } = broker;
    await createTopics(broker, ['a1']);
    await broker.allow(
      { may: 'READ', on: 'TOPIC', name: 'a1' },
      { may: 'WRITE', on: 'TOPIC', name: 'a1' },
      { may: 'READ', on: 'GROUP', name: 'g' },
      { may: 'ALTER_CONFIGS', on: 'GROUP', name: 'g' },
      { may: 'WRITE', on: 'TRANSACTIONAL_ID', name: 'x' },
    );
    const servers = { 'bootstrap.servers': 'broker:9092' };
    const admin = new Admin(ports, servers);
    const earliest = { name: 'share.auto.offset.reset', operation: 'set', value: 'earliest' } as const;
    await admin.incrementalAlterConfigs([{ type: 'group', name: 'g', changes: [earliest] }]);
    await admin.close();
    const producer = new Producer(ports, { ...servers, 'transactional.id': 'x' });
    await producer.initTransactions();
    await producer.beginTransaction();
    await producer.send({ topic: 'a1', value: Buffer.from('v') });
    await producer.commitTransaction();
    await producer.close();
    const member = new ShareConsumer(ports, { ...servers, 'group.id': 'g' });
    member.subscribe(['a1']);
    const got: string[] = [];
    for (let polls = 0; got.length === 0 && polls < 60; polls++)
      for (const { value } of await member.poll(500)) got.push(`${value}`);
    await member.close();
    expect(got).toEqual(['v']);
    expect(broker.logged.filter((line) => line.includes('denied'))).toEqual([]);
  });
});
