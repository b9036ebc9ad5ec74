// Fetch sessions, size limits, long polls and leader epochs.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Fetch } from '../../protocol/messages/01-fetch.ts';
import { DeleteRecords } from '../../protocol/messages/21-delete-records.ts';
import { batchesIn } from '../../protocol/record-batch.ts';
import { type ForeignBroker, freshName, startBroker } from '../foreign/harness.ts';
import { batchOf, createTopic, type FetchOptions, fetch, fetchBody, produce, Wire } from './wire.ts';

const kib = 1024;

describe('fetch', () => {
  let broker: ForeignBroker;
  let wire: Wire;

  beforeAll(async () => {
    broker = await startBroker();
    wire = await Wire.open(broker);
  });
  afterAll(async () => {
    wire?.close();
    await broker?.dispose();
  });

  /** Creates a topic with batches of three records, and returns the size of one batch. */
  async function createTopicWithRecords(stem: string, batchCount: number, valueBytes = 100) {
    const topic = freshName(stem);
    await createTopic(wire, topic);
    let bytes = 0;
    for (let i = 0; i < batchCount; i++) {
      const batch = batchOf(['a', 'b', 'c'].map((each) => each.repeat(valueBytes)));
      bytes = batch.length;
      expect((await produce(wire, topic, batch)).baseOffset).toBe(i * 3);
    }
    return { topic, bytes };
  }
  type FetchPartitions = Parameters<typeof fetchBody>[0];
  const sendFetch = (requested: FetchPartitions, options: FetchOptions) =>
    wire.request(Fetch, 12, fetchBody(requested, options));
  const offsets = (records: Buffer | null) =>
    [...batchesIn(records ?? Buffer.alloc(0))].map(({ baseOffset }) => baseOffset);

  // Behaviors: W32
  test('session epoch 0 creates and -1 closes a fetch session, and a wrong session id or epoch is rejected', async () => {
    const { topic } = await createTopicWithRecords('session', 1);
    const opened = await sendFetch([{ topic, offset: 0 }], { sessionEpoch: 0 });
    expect(opened.errorCode).toBe(0);
    expect(opened.sessionId).toBeGreaterThan(0);
    const { sessionId } = opened;
    expect((await sendFetch([], { sessionId, sessionEpoch: 2 })).errorCode).toBe(71);
    expect(await sendFetch([{ topic, offset: 3 }], { sessionId, sessionEpoch: 1 })).toMatchObject({
      errorCode: 0,
      sessionId,
    });
    expect((await sendFetch([], { sessionId, sessionEpoch: 1 })).errorCode).toBe(71);
    expect((await sendFetch([], { sessionId: sessionId ^ 1, sessionEpoch: 2 })).errorCode).toBe(70);
    const closed = await sendFetch([{ topic, offset: 3 }], { sessionId, sessionEpoch: -1 });
    expect([closed.errorCode, closed.sessionId]).toEqual([0, 0]);
    expect((await sendFetch([], { sessionId, sessionEpoch: 2 })).errorCode).toBe(70);
  });

  // Behaviors: W33
  test('an incremental response contains only partitions with data, changed offsets or an error', async () => {
    const [first, second] = [
      await createTopicWithRecords('incremental', 1),
      await createTopicWithRecords('incremental', 1),
    ];
    const opened = await sendFetch(
      [
        { topic: first.topic, offset: 3 },
        { topic: second.topic, offset: 3 },
      ],
      { sessionEpoch: 0 },
    );
    expect(opened.responses.map(({ topic }) => topic)).toEqual([first.topic, second.topic]);
    const { sessionId } = opened;
    let sessionEpoch = 1;
    const next = async (requested: FetchPartitions = []) => {
      const response = await sendFetch(requested, { sessionId, sessionEpoch: sessionEpoch++ });
      expect(response.errorCode).toBe(0);
      return response.responses.map(({ topic, partitions }) => [
        topic,
        partitions[0]!.errorCode,
        offsets(partitions[0]!.records),
      ]);
    };
    expect(await next()).toEqual([]);
    await produce(wire, second.topic, batchOf(['new']));
    expect(await next()).toEqual([[second.topic, 0, [3]]]);
    expect(await next([{ topic: second.topic, offset: 4 }])).toEqual([]);
    // A changed log start offset is reported too.
    await wire.request(DeleteRecords, 2, {
      topics: [{ name: first.topic, partitions: [{ partitionIndex: 0, offset: 2 }] }],
      timeoutMs: 5000,
    });
    expect(await next()).toEqual([[first.topic, 0, []]]);
    expect(await next([{ topic: first.topic, offset: 99 }])).toEqual([[first.topic, 1, []]]);
    expect(await next()).toEqual([[first.topic, 1, []]]);
  });

  // Behaviors: W34
  test('the first partition with data, in request order, returns a whole batch even above the size limits', async () => {
    const [one, two] = [
      await createTopicWithRecords('size-limit', 2, kib),
      await createTopicWithRecords('size-limit', 2, kib),
    ];
    const requested = [two, one].map(({ topic }) => ({ topic, offset: 0 }));
    const read = async (options: FetchOptions) =>
      (await sendFetch(requested, options)).responses.map(({ topic, partitions }) => [
        topic === one.topic ? 'one' : 'two',
        offsets(partitions[0]!.records),
      ]);
    expect(await read({ maxBytes: 1, partitionMaxBytes: 1 })).toEqual([
      ['two', [0]],
      ['one', []],
    ]);
    expect(await read({ partitionMaxBytes: 1 })).toEqual([
      ['two', [0]],
      ['one', []],
    ]);
    expect(await read({ partitionMaxBytes: 2 * one.bytes })).toEqual([
      ['two', [0, 3]],
      ['one', [0, 3]],
    ]);
  });

  // Behaviors: W35
  test('an offset inside a batch returns the whole batch', async () => {
    const { topic, bytes } = await createTopicWithRecords('mid-batch', 3);
    for (const offset of [3, 4, 5]) {
      const { records } = await fetch(wire, topic, offset, { partitionMaxBytes: bytes });
      expect(offsets(records)).toEqual([3]);
      expect(records!.length).toBe(bytes);
    }
  });

  // Behaviors: W36
  test('a long poll completes when enough bytes arrive, when it times out, or immediately on an error', async () => {
    const { topic, bytes } = await createTopicWithRecords('long-poll', 1);
    const began = Date.now();
    const late = await fetch(wire, topic, 3, { maxWaitMs: 300, minBytes: 1 });
    expect([late.errorCode, late.records?.length ?? 0]).toEqual([0, 0]);
    expect(Date.now() - began).toBeGreaterThanOrEqual(290);
    // These would outlast the test if they waited.
    const maxWaitMs = 3_600_000;
    expect((await fetch(wire, topic, 99, { maxWaitMs })).errorCode).toBe(1);
    expect((await fetch(wire, 'no-such-topic', 0, { maxWaitMs })).errorCode).toBe(3);

    const other = await Wire.open(broker);
    const parked = other.send(Fetch, 12, fetchBody([{ topic, offset: 3 }], { maxWaitMs, minBytes: 2 * bytes }));
    for (let i = 0; i < 2; i++) await produce(wire, topic, batchOf(['a', 'b', 'c'].map((each) => each.repeat(100))));
    expect(offsets((await parked()).responses[0]!.partitions[0]!.records)).toEqual([3, 6]);
    other.close();
  });

  // Behaviors: W37
  test('an offset outside the log returns OFFSET_OUT_OF_RANGE, and the log end offset returns no records', async () => {
    const { topic } = await createTopicWithRecords('out-of-range', 2);
    await wire.request(DeleteRecords, 2, {
      topics: [{ name: topic, partitions: [{ partitionIndex: 0, offset: 4 }] }],
      timeoutMs: 5000,
    });
    for (const offset of [0, 3, 7, -1])
      expect([offset, (await fetch(wire, topic, offset)).errorCode]).toEqual([offset, 1]);
    const within = await fetch(wire, topic, 4);
    expect([offsets(within.records), within.logStartOffset, within.highWatermark]).toEqual([[3], 4, 6]);
    const end = await fetch(wire, topic, 6);
    expect([end.errorCode, end.records?.length ?? 0]).toEqual([0, 0]);
  });

  // Behaviors: W38
  test('without transactions, the last stable offset equals the high watermark and no aborted transactions are listed', async () => {
    const { topic } = await createTopicWithRecords('isolation', 1);
    const uncommitted = await fetch(wire, topic, 0);
    expect(uncommitted.abortedTransactions).toBeNull();
    const committed = await fetch(wire, topic, 0, { isolationLevel: 1 });
    expect(committed.abortedTransactions).toEqual([]);
    for (const { highWatermark, lastStableOffset, records } of [uncommitted, committed]) {
      expect([highWatermark, lastStableOffset, offsets(records)]).toEqual([3, 3, [0]]);
    }
  });

  // Behaviors: W39
  test("a fetch with a newer leader epoch than the broker's returns UNKNOWN_LEADER_EPOCH, and the current epoch does not diverge", async () => {
    const { topic } = await createTopicWithRecords('leader-epoch', 1);
    const current = batchesIn((await fetch(wire, topic, 0)).records!).next().value!.partitionLeaderEpoch;
    expect((await fetch(wire, topic, 0, { currentLeaderEpoch: current })).errorCode).toBe(0);
    expect((await fetch(wire, topic, 0, { currentLeaderEpoch: current + 1 })).errorCode).toBe(75);
    if (current > 0) expect((await fetch(wire, topic, 0, { currentLeaderEpoch: current - 1 })).errorCode).toBe(74);
    const same = await fetch(wire, topic, 3, { lastFetchedEpoch: current });
    expect([same.errorCode, same.divergingEpoch.epoch]).toEqual([0, -1]);
  });

  // Behaviors: W14
  test('a fetch by topic name in a session that was opened with topic ids returns FETCH_SESSION_TOPIC_ID_ERROR', async () => {
    const topic = freshName('topic-id');
    const topicId = await createTopic(wire, topic);
    const body = fetchBody([{ topic, offset: 0 }], { sessionEpoch: 0 });
    const byId = { ...body, topics: body.topics.map((each) => ({ ...each, topicId })) };
    const opened = await wire.request(Fetch, 13, byId);
    expect(opened.responses[0]?.partitions[0]?.errorCode ?? 0).toBe(0);
    const mixed = await sendFetch([], { sessionId: opened.sessionId, sessionEpoch: 1 });
    expect(mixed.errorCode).toBe(106);
  });
});
