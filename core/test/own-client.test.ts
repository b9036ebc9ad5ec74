import { expect, test } from 'vitest';
import { Admin } from '../client/admin/admin.ts';
import { Consumer } from '../client/consumer/consumer.ts';
import type { ConsumerRecord } from '../client/consumer/fetched-partition.ts';
import type { RebalanceListener } from '../client/consumer/subscription.ts';
import { keyOf, type TopicPartition } from '../client/consumer/topic-partition.ts';
import { Producer } from '../client/producer/producer.ts';
import { stringDeserializer } from '../client/producer/serializers.ts';
import { sleep } from '../ports/clock.ts';
import type { Ports } from '../ports/ports.ts';
import { withBroker } from '../sim-cluster/test-cluster.ts';

/** Tests mqlab's client and broker in the simulator, where group timeouts take no real time. */
const server = { 'bootstrap.servers': 'broker:9092' };
const fastRebalance = { 'group.initial.rebalance.delay.ms': '100' };
const text = { keyDeserializer: stringDeserializer, valueDeserializer: stringDeserializer };
type TextConsumer = Consumer<string, string>;
type TextRecord = ConsumerRecord<string, string>;

function member(ports: Ports, settings: Record<string, unknown> = {}): TextConsumer {
  return new Consumer(ports, { ...server, 'group.id': 'g', 'auto.offset.reset': 'earliest', ...settings }, text);
}

async function createTopic(ports: Ports, name: string, partitions: number): Promise<void> {
  const admin = new Admin(ports, server);
  await admin.createTopics([{ name, partitions }]);
  await admin.close();
}

async function produce(
  ports: Ports,
  topic: string,
  count: number,
  settings: Record<string, unknown> = {},
): Promise<void> {
  const producer = new Producer(ports, { ...server, ...settings });
  await Promise.all(
    Array.from({ length: count }, (_, i) => producer.send({ topic, key: `k${i % 7}`, value: `v${i}` })),
  );
  await producer.close();
}

async function read(consumer: TextConsumer, count: number): Promise<TextRecord[]> {
  const records: TextRecord[] = [];
  for (let empty = 0; records.length < count && empty < 20;) {
    const batch = await consumer.poll(1000);
    records.push(...batch);
    empty = batch.length === 0 ? empty + 1 : 0;
  }
  return records;
}

const values = (records: readonly TextRecord[]) => records.map((record) => record.value);
const numbered = (count: number) => Array.from({ length: count }, (_, i) => `v${i}`);

/** Polls the consumers in turn for the given virtual time. */
async function pollAll(ports: Ports, consumers: readonly TextConsumer[], ms: number): Promise<TextRecord[]> {
  const endMs = ports.clock.monotonic() + ms;
  const records: TextRecord[] = [];
  const loop = async (consumer: TextConsumer) => {
    while (ports.clock.monotonic() < endMs) records.push(...(await consumer.poll(100)));
  };
  await Promise.all(consumers.map(loop));
  return records;
}

const owned = (consumers: readonly TextConsumer[]) =>
  consumers.map((consumer) => consumer.assignment().map(keyOf).sort());

for (const codec of ['none', 'gzip', 'snappy', 'lz4', 'zstd']) {
  test(`records produced with ${codec} are consumed in order per key`, () =>
    withBroker(fastRebalance, async ({ ports }) => {
      await createTopic(ports, 't', 3);
      await produce(ports, 't', 300, { 'compression.type': codec });
      const consumer = member(ports);
      consumer.subscribe(['t']);
      const records = await read(consumer, 300);
      expect(values(records).sort()).toEqual(numbered(300).sort());
      for (let key = 0; key < 7; key++) {
        const ofKey = records
          .filter((record) => record.key === `k${key}`)
          .map((record) => Number(record.value!.slice(1)));
        expect(ofKey).toEqual([...ofKey].sort((a, b) => a - b));
      }
      await consumer.close();
    }));
}

test("an idempotent producer's records are consumed once and in order although the broker is killed while it sends", () =>
  withBroker(fastRebalance, async ({ ports, restart, wait }) => {
    await createTopic(ports, 't', 1);
    const producer = new Producer(ports, { ...server, 'batch.size': 60 });
    const sends = numbered(200).map((value) => producer.send({ topic: 't', value }));
    await wait(4);
    await restart();
    await Promise.all(sends);
    await producer.close();
    const consumer = member(ports);
    consumer.subscribe(['t']);
    expect(values(await read(consumer, 200))).toEqual(numbered(200));
    await consumer.close();
  }));

// Claims: C15
test('each partition has one consumer in a group, and surplus consumers are idle', () =>
  withBroker(fastRebalance, async ({ ports }) => {
    await createTopic(ports, 't', 2);
    const consumers = [member(ports), member(ports), member(ports)];
    for (const consumer of consumers) consumer.subscribe(['t']);
    await pollAll(ports, consumers, 10_000);
    expect(owned(consumers).flat().sort()).toEqual(['t-0', 't-1']);
    expect(owned(consumers).filter((list) => list.length === 0).length).toBe(1);
    const leaving = consumers.findIndex((consumer) => consumer.assignment().length > 0);
    await consumers.splice(leaving, 1)[0]!.close();
    await pollAll(ports, consumers, 10_000);
    expect(owned(consumers)).toEqual(expect.arrayContaining([['t-0'], ['t-1']]));
    for (const consumer of consumers) await consumer.close();
  }));

for (const strategy of ['range', 'roundrobin', 'sticky', 'cooperative-sticky']) {
  // Claims: C64
  test(`${strategy}: members share the partitions, and take over from one that leaves`, () =>
    withBroker(fastRebalance, async ({ ports }) => {
      await createTopic(ports, 't', 6);
      const moves: string[] = [];
      const listener = (name: string): RebalanceListener => ({
        onPartitionsRevoked: (partitions) => void moves.push(...partitions.map((each) => `${name}-${keyOf(each)}`)),
      });
      const settings = { 'partition.assignment.strategy': strategy };
      const consumers = [member(ports, settings), member(ports, settings), member(ports, settings)];
      consumers.forEach((consumer, i) => {
        consumer.subscribe(['t'], listener(`m${i}`));
      });
      await pollAll(ports, consumers, 15_000);
      expect(owned(consumers).map((list) => list.length)).toEqual([2, 2, 2]);
      const before = owned(consumers);
      moves.length = 0;
      await consumers[2]!.close();
      moves.length = 0;
      await pollAll(ports, consumers.slice(0, 2), 15_000);
      const after = owned(consumers.slice(0, 2));
      expect(after.map((list) => list.length)).toEqual([3, 3]);
      if (strategy.includes('sticky')) {
        for (const i of [0, 1]) expect(after[i]).toEqual(expect.arrayContaining(before[i]!));
      }
      // Eager members briefly revoke all partitions. Cooperative members never revoke those that they keep.
      expect(moves.length).toBe(strategy === 'cooperative-sticky' ? 0 : 4);
      for (const consumer of consumers.slice(0, 2)) await consumer.close();
    }));
}

// Claims: C65
test('a member that polls too slowly loses its partitions, and its uncommitted records are consumed again', () =>
  withBroker(fastRebalance, async ({ ports, wait }) => {
    await createTopic(ports, 't', 1);
    await produce(ports, 't', 10);
    const lost: TopicPartition[] = [];
    const slow = member(ports, { 'max.poll.interval.ms': 10_000, 'enable.auto.commit': false });
    slow.subscribe(['t'], { onPartitionsLost: (partitions) => void lost.push(...partitions) });
    expect((await read(slow, 10)).length).toBe(10);
    const other = member(ports, { 'max.poll.interval.ms': 10_000 });
    other.subscribe(['t']);
    const again: TextRecord[] = [];
    for (let i = 0; i < 40; i++) {
      again.push(...(await other.poll(500)));
      await wait(100);
    }
    expect(values(again)).toEqual(numbered(10));
    await expect(slow.commitSync()).rejects.toMatchObject({ kind: 'COMMIT_FAILED' });
    await pollAll(ports, [slow, other], 5_000);
    expect(lost.map(keyOf)).toEqual(['t-0']);
    await slow.close();
    await other.close();
  }));

test('commitSync during a cooperative rebalance fails immediately with REBALANCE_IN_PROGRESS, and the member loses no partition', () =>
  withBroker(fastRebalance, async ({ ports }) => {
    await createTopic(ports, 't', 2);
    await produce(ports, 't', 10);
    const settings = { 'partition.assignment.strategy': 'cooperative-sticky', 'enable.auto.commit': false };
    const [first, second, late] = [member(ports, settings), member(ports, settings), member(ports, settings)];
    const lost: TopicPartition[] = [];
    first.subscribe(['t'], { onPartitionsLost: (partitions) => void lost.push(...partitions) });
    second.subscribe(['t']);
    await pollAll(ports, [first, second], 15_000);
    // The second member does not poll, so the rebalance waits for it.
    late.subscribe(['t']);
    await pollAll(ports, [first, late], 8_000);
    const beganMs = ports.clock.monotonic();
    const own = first.assignment()[0]!;
    await expect(first.commitSync([{ ...own, offset: 1 }])).rejects.toMatchObject({ kind: 'REBALANCE_IN_PROGRESS' });
    expect(ports.clock.monotonic() - beganMs).toBeLessThan(1);
    await pollAll(ports, [first, second, late], 15_000);
    expect(lost).toEqual([]);
    for (const consumer of [first, second, late]) await consumer.close();
  }));

// Claims: C16
test('a consumer can seek to an offset, the beginning, the end and a timestamp', () =>
  withBroker(fastRebalance, async ({ ports, wait }) => {
    await createTopic(ports, 't', 1);
    await produce(ports, 't', 5);
    await wait(1000);
    const middleMs = ports.clock.now();
    await wait(1000);
    await produce(ports, 't', 5);
    const consumer = member(ports, { 'group.id': undefined });
    const topicPartition = { topic: 't', partition: 0 };
    consumer.assign([topicPartition]);
    const offsets = async (count: number) => (await read(consumer, count)).map((record) => record.offset);
    consumer.seek(topicPartition, 7);
    expect(await offsets(3)).toEqual([7, 8, 9]);
    consumer.seekToBeginning();
    expect((await offsets(10)).length).toBe(10);
    consumer.seekToEnd();
    expect(await consumer.position(topicPartition)).toBe(10);
    const found = await consumer.offsetsForTimes([{ ...topicPartition, timestamp: middleMs }]);
    expect(found.get('t-0')!.offset).toBe(5);
    const none = await consumer.offsetsForTimes([{ ...topicPartition, timestamp: ports.clock.now() + 5000 }]);
    expect(none.get('t-0')).toBeNull();
    consumer.seek(topicPartition, 0);
    consumer.pause([topicPartition]);
    expect(await consumer.poll(2000)).toEqual([]);
    consumer.resume([topicPartition]);
    expect((await offsets(10)).length).toBe(10);
    await consumer.close();
  }));

// Claims: C61, C62
test('offsets are auto-committed every 5 seconds and on close, or manually with commitSync and commitAsync', () =>
  withBroker(fastRebalance, async ({ ports, wait }) => {
    await createTopic(ports, 't', 1);
    await produce(ports, 't', 10);
    const topicPartition = { topic: 't', partition: 0 };
    const committed = async (group: string) => {
      const admin = new Admin(ports, server);
      const offsets = await admin.listConsumerGroupOffsets(group);
      await admin.close();
      return offsets.get('t-0')?.offset ?? null;
    };
    const auto = member(ports, { 'max.poll.records': 4 });
    auto.subscribe(['t']);
    expect((await read(auto, 4)).length).toBe(4);
    expect(await committed('g')).toBeNull();
    await wait(5_000);
    await auto.poll(0); // returns four more; commits what came before
    await wait(1_000);
    expect(await committed('g')).toBe(4);
    await auto.close();
    expect(await committed('g')).toBe(8);

    const manual = member(ports, { 'group.id': 'm', 'enable.auto.commit': false });
    manual.subscribe(['t']);
    await read(manual, 10);
    await manual.commitSync([{ ...topicPartition, offset: 3, metadata: 'note' }]);
    expect((await manual.committed([topicPartition])).get('t-0')).toMatchObject({ offset: 3, metadata: 'note' });
    const callbackResult = new Promise((resolve) => {
      manual.commitAsync(null, (error, offsets) => resolve([error, offsets[0]!.offset]));
    });
    expect(await callbackResult).toEqual([null, 10]);
    await manual.close();
    expect(await committed('m')).toBe(10);
  }));

// Claims: C63
test('auto.offset.reset determines where a consumer without a valid offset starts', () =>
  withBroker(fastRebalance, async ({ ports }) => {
    await createTopic(ports, 't', 1);
    await produce(ports, 't', 3);
    const none = member(ports, { 'auto.offset.reset': 'none' });
    none.subscribe(['t']);
    await expect(read(none, 1)).rejects.toMatchObject({ kind: 'NO_OFFSET_FOR_PARTITION' });
    await none.close();
    const latest = member(ports, { 'group.id': 'l', 'auto.offset.reset': 'latest' });
    latest.subscribe(['t']);
    expect(await latest.poll(5000)).toEqual([]);
    await produce(ports, 't', 1);
    expect((await read(latest, 1)).map((record) => record.offset)).toEqual([3]);
    const topicPartition = { topic: 't', partition: 0 };
    latest.seek(topicPartition, 99);
    expect(await latest.poll(3000)).toEqual([]);
    expect(await latest.position(topicPartition)).toBe(4);
    await latest.close();
    const strict = member(ports, { 'group.id': undefined, 'auto.offset.reset': 'none' });
    strict.assign([topicPartition]);
    strict.seek(topicPartition, 99);
    await expect(read(strict, 1)).rejects.toMatchObject({ kind: 'OFFSET_OUT_OF_RANGE' });
    // The application's reset must not be delayed, because an advancing log start offset would overtake it.
    const erredMs = ports.clock.monotonic();
    strict.seek(topicPartition, 0);
    expect(await read(strict, 1)).toHaveLength(4);
    expect(ports.clock.monotonic() - erredMs).toBeLessThan(20);
    await strict.close();
  }));

test.each([
  ['OFFSET_OUT_OF_RANGE', 99],
  ['NO_OFFSET_FOR_PARTITION', undefined],
])('a seek discards the %s that arrived since the last poll', async (_kind, offset) => {
  await withBroker(fastRebalance, async ({ ports }) => {
    await createTopic(ports, 't', 1);
    await produce(ports, 't', 3);
    const partition = { topic: 't', partition: 0 };
    const consumer = member(ports, { 'auto.offset.reset': 'none' });
    consumer.assign([partition]);
    await consumer.endOffsets([partition]);
    if (offset !== undefined) consumer.seek(partition, offset);
    expect(await consumer.poll(0)).toEqual([]);
    await sleep(ports.clock, 1000);
    consumer.seek(partition, 1);
    expect((await read(consumer, 2)).map((record) => record.offset)).toEqual([1, 2]);
    await consumer.close();
  });
});

test('the fetch error of a paused partition is thrown only after it resumes', () =>
  withBroker(fastRebalance, async ({ ports }) => {
    await createTopic(ports, 't', 1);
    const partition = { topic: 't', partition: 0 };
    const consumer = member(ports, { 'auto.offset.reset': 'none' });
    consumer.assign([partition]);
    await consumer.endOffsets([partition]);
    consumer.seek(partition, 99);
    expect(await consumer.poll(0)).toEqual([]);
    await sleep(ports.clock, 1000);
    consumer.pause([partition]);
    expect(await consumer.poll(1000)).toEqual([]);
    consumer.resume([partition]);
    await expect(read(consumer, 1)).rejects.toMatchObject({ kind: 'OFFSET_OUT_OF_RANGE' });
    await consumer.close();
  }));

test('a restarted static member gets its partitions without a rebalance', () =>
  withBroker(fastRebalance, async ({ ports }) => {
    await createTopic(ports, 't', 2);
    const consumers = ['a', 'b'].map((id) => member(ports, { 'group.instance.id': id }));
    let assignments = 0;
    for (const consumer of consumers) consumer.subscribe(['t'], { onPartitionsAssigned: () => void assignments++ });
    await pollAll(ports, consumers, 10_000);
    const before = owned(consumers);
    assignments = 0;
    await consumers[1]!.close();
    consumers[1] = member(ports, { 'group.instance.id': 'b' });
    consumers[1].subscribe(['t'], { onPartitionsAssigned: () => void assignments++ });
    await pollAll(ports, consumers, 10_000);
    expect(owned(consumers)).toEqual(before);
    expect(assignments).toBe(1);
    for (const consumer of consumers) await consumer.close();
  }));

test('a consumer discovers new partitions and new topics that match its pattern', () =>
  withBroker(fastRebalance, async ({ ports }) => {
    await createTopic(ports, 'p-1', 1);
    const consumer = member(ports, { 'metadata.max.age.ms': 2000 });
    consumer.subscribe(/p-.*/);
    await pollAll(ports, [consumer], 5_000);
    expect(owned([consumer])).toEqual([['p-1-0']]);
    await createTopic(ports, 'p-2', 1);
    await createTopic(ports, 'other', 1);
    const admin = new Admin(ports, server);
    await admin.createPartitions('p-1', 2);
    await admin.close();
    await pollAll(ports, [consumer], 10_000);
    expect(owned([consumer])).toEqual([['p-1-0', 'p-1-1', 'p-2-0']]);
    await consumer.close();
  }));

test('a consumer group keeps consuming after a broker restart, and the run is deterministic for a seed', async () => {
  const run = (seed: number) =>
    withBroker(
      fastRebalance,
      async ({ ports, restart }) => {
        await createTopic(ports, 't', 2);
        const consumer = member(ports);
        consumer.subscribe(['t']);
        await produce(ports, 't', 20);
        const first = await read(consumer, 20);
        await restart();
        await produce(ports, 't', 20);
        const second = await read(consumer, 20);
        expect([first.length, second.length]).toEqual([20, 20]);
        await consumer.close();
      },
      { seed },
    );
  const once = await run(3);
  expect(await run(3)).toBe(once);
  expect(await run(4)).not.toBe(once);
});

test('poll() throws INVALID_TOPIC_EXCEPTION once for an invalid topic name, and the other topics are still consumed', () =>
  withBroker(fastRebalance, async ({ ports }) => {
    await createTopic(ports, 't', 1);
    await produce(ports, 't', 3);
    for (const take of ['subscribe', 'assign'] as const) {
      const consumer = member(ports, { 'group.id': take, 'allow.auto.create.topics': false });
      if (take === 'subscribe') consumer.subscribe(['t', 'no name']);
      else consumer.assign(['t', 'no name'].map((topic) => ({ topic, partition: 0 })));
      const failures: unknown[] = [];
      const records: TextRecord[] = [];
      for (let polls = 0; records.length < 3 && polls < 50; polls++) {
        const batch = consumer.poll(100);
        await batch.then(
          (polled) => records.push(...polled),
          (error) => failures.push(error),
        );
      }
      expect(failures).toMatchObject([
        { kind: 'INVALID_TOPIC_EXCEPTION', message: expect.stringContaining('"no name"') },
      ]);
      expect(records.length).toBe(3);
      await expect(consumer.partitionsFor('no name')).rejects.toMatchObject({ kind: 'INVALID_TOPIC_EXCEPTION' });
      await expect(consumer.partitionsFor('nosuch', 300)).rejects.toMatchObject({ kind: 'TIMEOUT' });
      await consumer.close();
    }
  }));

test('auto.offset.reset=by_duration starts at the first record within the duration, and misses no later record', () =>
  withBroker(fastRebalance, async ({ ports, wait }) => {
    await createTopic(ports, 't', 1);
    const producer = new Producer(ports, server);
    const send = (value: string, ageMs: number) =>
      producer.send({ topic: 't', value, timestamp: ports.clock.now() - ageMs });
    for (const [value, ageMs] of [
      ['old', 7_200_000],
      ['young', 1_800_000],
      ['new', 0],
    ] as const)
      await send(value, ageMs);
    const hour = member(ports, { 'auto.offset.reset': 'by_duration:PT1H' });
    hour.assign([{ topic: 't', partition: 0 }]);
    expect(values(await read(hour, 2))).toEqual(['young', 'new']);
    await wait(5000);
    const second = member(ports, { 'group.id': 'g2', 'auto.offset.reset': 'by_duration:PT1S' });
    second.assign([{ topic: 't', partition: 0 }]);
    expect(await second.position({ topic: 't', partition: 0 })).toBe(3);
    await send('later', 0);
    expect(values(await read(second, 1))).toEqual(['later']);
    await producer.close();
    await hour.close();
    await second.close();
  }));

test('an incremental fetch lists only changed partitions, and all of them after the broker loses the session', () =>
  withBroker(fastRebalance, async ({ ports, restart }) => {
    await createTopic(ports, 'wide', 60);
    const sizes: number[] = [];
    const connect: Ports['network']['connect'] = async (...args) => {
      const connection = await ports.network.connect(...args);
      const { send } = connection;
      connection.send = (parts) => {
        sizes.push(parts.reduce((sum, part) => sum + (part instanceof Uint8Array ? part.length : 0), 0));
        send.call(connection, parts);
      };
      return connection;
    };
    const network = { connect, listen: ports.network.listen.bind(ports.network) };
    const consumer = member({ ...ports, network });
    consumer.assign(Array.from({ length: 60 }, (_, partition) => ({ topic: 'wide', partition })));
    await consumer.poll(2000);
    sizes.length = 0;
    const producer = new Producer(ports, server);
    const seen: (string | null)[] = [];
    const write = async (from: number, until: number) => {
      for (let i = from; i < until; i++) {
        await producer.send({ topic: 'wide', partition: (i * 7) % 60, value: `v${i}` });
        while (seen.length <= i) seen.push(...values(await consumer.poll(200)));
      }
    };
    await write(0, 20);
    expect(Math.max(...sizes)).toBeLessThan(300);
    await restart();
    await write(20, 40);
    expect(Math.max(...sizes)).toBeGreaterThan(1500);
    expect(seen).toEqual(numbered(40));
    await producer.close();
    await consumer.close();
  }));
