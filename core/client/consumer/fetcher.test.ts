import { expect, test } from 'vitest';
import { sleep } from '../../ports/clock.ts';
import { SimWorld } from '../../ports/sim/world.ts';
import { buildEndTxnBatch, ControlType } from '../../protocol/control-record.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { buildBatch } from '../../protocol/record-batch-builder.ts';
import { parseConsumerConfig } from '../client-config.ts';
import type { Connections } from '../connections.ts';
import type { Metadata } from '../metadata.ts';
import { stringDeserializer } from '../producer/serializers.ts';
import { Fetcher } from './fetcher.ts';
import { Subscription } from './subscription.ts';

/** The fetcher reads t-0 from its leader, broker 1 of 3. The test scripts the responses. */
type ScriptedResponse = Readonly<Record<string, unknown> & { others?: readonly object[] }> | 'lost';

function open(settings: Record<string, unknown> = {}) {
  const world = new SimWorld({ seed: 1 });
  const { ports } = world.process('client');
  const config = parseConsumerConfig({
    'bootstrap.servers': 'b:9092',
    'group.id': 'g',
    'auto.offset.reset': 'latest',
    ...settings,
  });
  const subscription = new Subscription();
  subscription.assign([{ topic: 't', partition: 0 }]);
  const state = subscription.get('t', 0)!;
  state.seek(0);
  const known = new Set([1, 2, 3]);
  const leader = { leader: 1, leaderEpoch: 5 };
  const requests: { nodeId: number; offset: number; epoch: number }[] = [];
  const scripted: ScriptedResponse[] = [];
  let updates = 0;
  const connections = {
    link: (nodeId: number) =>
      known.has(nodeId)
        ? {
            async request(_api: unknown, body: { topics: { partitions: Record<string, number>[] }[] }) {
              const [partition] = body.topics[0]!.partitions;
              requests.push({ nodeId, offset: partition!.fetchOffset!, epoch: partition!.lastFetchedEpoch! });
              const response = scripted.shift() ?? {};
              if (response === 'lost') throw new Error('the connection broke');
              return {
                throttleTimeMs: 0,
                errorCode: 0,
                sessionId: 0,
                nodeEndpoints: [],
                responses: [response, ...(response.others ?? [])].map(responseOf),
              };
            },
          }
        : null,
  } as unknown as Connections;
  const metadata = {
    partition: () => leader,
    topic: () => ({ topicId: 'x' }),
    requestUpdate: () => {
      updates++;
    },
    learnLeader: (_topic: string, _index: number, named: { leaderId: number; leaderEpoch: number }) => {
      if (named.leaderEpoch <= leader.leaderEpoch) return false;
      Object.assign(leader, { leader: named.leaderId, leaderEpoch: named.leaderEpoch });
      return true;
    },
  } as unknown as Metadata;
  const deserializers = { key: stringDeserializer, value: stringDeserializer };
  const fetcher = new Fetcher(ports, config, connections, metadata, subscription, deserializers, () => {});
  /** Sends one round of fetches, and returns the values received. */
  const round = async (): Promise<(string | null)[]> => {
    fetcher.sendFetches();
    for (let i = 0; i < 10; i++) await Promise.resolve();
    return fetcher.collect().map(({ value }) => value);
  };
  const pass = (ms: number) => world.settle(sleep(ports.clock, ms), { untilTimeMs: 1_000_000 });
  return { subscription, state, known, leader, requests, scripted, round, pass, updates: () => updates };
}

function responseOf(response: object) {
  const partition = {
    partitionIndex: 0,
    errorCode: 0,
    highWatermark: 100,
    lastStableOffset: 100,
    logStartOffset: 0,
    divergingEpoch: { epoch: -1, endOffset: -1 },
    currentLeader: { leaderId: -1, leaderEpoch: -1 },
    abortedTransactions: [],
    preferredReadReplica: -1,
    records: null,
    ...response,
  };
  return { topic: '', topicId: 'x', partitions: [partition] };
}

function batch(baseOffset: number, partitionLeaderEpoch: number, ...values: string[]): Buffer {
  const bytes = buildBatch({
    baseOffset,
    records: values.map((value) => ({ timestamp: 1000, key: null, value: Buffer.from(value) })),
  });
  bytes.writeInt32BE(partitionLeaderEpoch, 12);
  return bytes;
}

test('each fetch sends the leader epoch of the last fetched record, including skipped records', async () => {
  const { round, scripted, requests } = open({ 'isolation.level': 'read_committed' });
  const marker = buildEndTxnBatch(
    { type: ControlType.COMMIT, coordinatorEpoch: 0 },
    1000,
    { producerId: 7, producerEpoch: 0 },
    { baseOffset: 2 },
  );
  marker.writeInt32BE(5, 12);
  scripted.push({ records: Buffer.concat([batch(0, 3, 'a', 'b'), marker]) });
  expect(await round()).toEqual(['a', 'b']);
  await round();
  await round();
  expect(requests.at(-1)).toEqual({ nodeId: 1, offset: 3, epoch: 5 });
  expect(requests[0]).toEqual({ nodeId: 1, offset: 0, epoch: -1 });
});

test('after log truncation the consumer resumes at the divergence offset, not at auto.offset.reset', async () => {
  const { round, scripted, requests, state } = open();
  scripted.push({ records: batch(0, 3, 'a', 'b', 'c') }, { divergingEpoch: { epoch: 2, endOffset: 1 } });
  expect(await round()).toEqual(['a', 'b', 'c']);
  await round();
  expect([state.position, state.positionEpoch, state.reset]).toEqual([1, 2, null]);
  scripted.push({ records: batch(1, 6, 'B') });
  expect(await round()).toEqual(['B']);
  expect(requests.map(({ offset, epoch }) => [offset, epoch])).toEqual([
    [0, -1],
    [3, 3],
    [1, 2],
  ]);
});

test('with auto.offset.reset=none, a diverging epoch below the position throws LOG_TRUNCATION', async () => {
  const { round, scripted, state } = open({ 'auto.offset.reset': 'none' });
  scripted.push({ records: batch(0, 3, 'a', 'b') }, { divergingEpoch: { epoch: 2, endOffset: 1 } });
  await round();
  await expect(round()).rejects.toMatchObject({ kind: 'LOG_TRUNCATION' });
  expect(state.position).toBe(2);
});

test('a diverging epoch that ends exactly at the position is not log truncation, even with auto.offset.reset=none', async () => {
  const { round, scripted, state } = open({ 'auto.offset.reset': 'none' });
  scripted.push({ records: batch(0, 3, 'a', 'b') }, { divergingEpoch: { epoch: 2, endOffset: 2 } });
  await round();
  await round();
  expect([state.position, state.positionEpoch]).toEqual([2, 2]);
  scripted.push({ records: batch(2, 6, 'c') });
  expect(await round()).toEqual(['c']);
});

test('the consumer follows a leader hint immediately, and otherwise backs off and refreshes metadata', async () => {
  const { round, scripted, requests, pass, updates } = open();
  scripted.push({
    errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
    currentLeader: { leaderId: 2, leaderEpoch: 6 },
  });
  await round();
  await round();
  expect(requests.map(({ nodeId }) => nodeId)).toEqual([1, 2]);
  scripted.push({ errorCode: ErrorCode.FENCED_LEADER_EPOCH });
  const before = updates();
  await round();
  await round();
  expect([requests.length, updates()]).toEqual([3, before + 1]);
  await pass(2000);
  await round();
  expect(requests.length).toBe(4);
});

test('the consumer fetches from the preferred read replica, and returns to the leader on an error or after metadata.max.age.ms', async () => {
  const { round, scripted, requests, pass, state } = open({ 'metadata.max.age.ms': 5000 });
  const prefer = { preferredReadReplica: 3 };
  const nodes = (): number[] => requests.map(({ nodeId }) => nodeId);
  scripted.push(prefer, { records: batch(0, 3, 'a') });
  await round();
  expect(await round()).toEqual(['a']);
  expect(nodes()).toEqual([1, 3]);
  // After a connection error, the leader names the preferred replica again.
  scripted.push('lost', prefer);
  await round();
  await pass(2000);
  await round();
  expect(nodes()).toEqual([1, 3, 3, 1]);
  // The follower is lagging. The fetcher returns to the leader without a reset.
  scripted.push({ errorCode: ErrorCode.OFFSET_OUT_OF_RANGE }, {});
  await round();
  await round();
  expect(nodes()).toEqual([1, 3, 3, 1, 3, 1]);
  expect([state.position, state.reset]).toEqual([1, null]);
  // The preferred replica has expired.
  scripted.push(prefer);
  await round();
  await pass(5001);
  await round();
  expect(nodes().slice(-2)).toEqual([1, 1]);
});

test('a preferred read replica that is not in the metadata causes a backoff and one metadata refresh, not a busy loop', async () => {
  const { round, scripted, requests, known, pass, updates } = open();
  known.delete(3);
  for (let i = 0; i < 9; i++) scripted.push({ preferredReadReplica: 3 });
  for (let i = 0; i < 5; i++) await round();
  expect(requests.map(({ nodeId }) => nodeId)).toEqual([1]);
  expect(updates()).toBe(1);
  known.add(3);
  await pass(2000);
  await round();
  expect(requests.at(-1)!.nodeId).toBe(3);
});

function openPartitions(settings?: Record<string, unknown>) {
  const opened = open(settings);
  opened.subscription.assign([0, 1, 2].map((partition) => ({ topic: 't', partition })));
  for (const state of opened.subscription.each()) state.seek(0);
  return opened;
}

const denied = (partitionIndex: number) => ({ partitionIndex, errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED });

test('a non-retriable fetch error is thrown after the records that arrived before it, and before later ones', async () => {
  const { round, scripted } = openPartitions({ 'max.poll.records': 2 });
  scripted.push({ records: batch(0, 3, 'a', 'b', 'c'), others: [denied(1)] }, { partitionIndex: 2 });
  expect([await round(), await round()]).toEqual([['a', 'b'], ['c']]);
  scripted.push({ records: batch(3, 3, 'd') });
  await expect(round()).rejects.toThrow(/t-1/);
  expect(await round()).toEqual(['d']);
});

test('the fetch errors of two partitions are each thrown, in order', async () => {
  const { round, scripted } = openPartitions();
  scripted.push({ ...denied(1), others: [denied(2), { records: batch(0, 3, 'a') }] });
  await expect(round()).rejects.toThrow(/t-1/);
  await expect(round()).rejects.toThrow(/t-2/);
  expect(await round()).toEqual(['a']);
});
