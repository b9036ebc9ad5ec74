import { expect, test } from 'vitest';
import { sleep } from '../../ports/clock.ts';
import { ClientError } from '../client-error.ts';
import { type SeenBatch, withScriptedBroker } from '../test/scripted-broker.ts';
import { Producer } from './producer.ts';
import type { RecordMetadata } from './record.ts';

const config = { 'bootstrap.servers': 'broker:9092', 'linger.ms': 0 };
const onePerBatch = { ...config, 'batch.size': 1 };

async function outcome(sent: Promise<RecordMetadata>): Promise<number | ClientError> {
  try {
    return (await sent).offset;
  } catch (error) {
    if (error instanceof ClientError) return error;
    throw error;
  }
}

test('records sent in one tick share a batch, and each gets its offset', () =>
  withScriptedBroker(
    () => 'append',
    async (ports, broker) => {
      const producer = new Producer(ports, config);
      await producer.send({ topic: 't', value: 'first' });
      const offsets = await Promise.all(['a', 'b', 'c'].map((value) => outcome(producer.send({ topic: 't', value }))));
      expect(offsets).toEqual([1, 2, 3]);
      expect(broker.seen.map((batch) => batch.values)).toEqual([['first'], ['a', 'b', 'c']]);
      await producer.close();
    },
  ));

// Claims: C32
test('with idempotence, a batch whose response is lost is stored once', () =>
  withScriptedBroker(
    (_batch, index) => (index === 0 ? 'append-and-drop' : 'append'),
    async (ports, broker) => {
      const producer = new Producer(ports, config);
      expect(await outcome(producer.send({ topic: 't', value: 'a' }))).toBe(0);
      expect(broker.log).toEqual(['a']);
      expect(broker.seen.length).toBe(2);
      await producer.close();
    },
  ));

test('without idempotence, a batch whose response is lost is stored twice', () =>
  withScriptedBroker(
    (_batch, index) => (index === 0 ? 'append-and-drop' : 'append'),
    async (ports, broker) => {
      const producer = new Producer(ports, { ...config, 'enable.idempotence': false });
      expect(await outcome(producer.send({ topic: 't', value: 'a' }))).toBe(1);
      expect(broker.log).toEqual(['a', 'a']);
      await producer.close();
    },
  ));

/** Rejects the first attempt of the first batch, so that later batches overtake it. */
const rejectFirst = (_batch: SeenBatch, index: number) => (index === 0 ? 19 : 'append');

async function sendThree(settings: Record<string, unknown>): Promise<readonly string[]> {
  let log: readonly string[] = [];
  await withScriptedBroker(rejectFirst, async (ports, broker) => {
    const producer = new Producer(ports, { ...onePerBatch, ...settings });
    await Promise.all(['a', 'b', 'c'].map((value) => producer.send({ topic: 't', value })));
    log = broker.log;
    await producer.close();
  });
  return log;
}

// Claims: C36
test('without idempotence, a retry reorders records when several requests are in flight', async () => {
  expect(await sendThree({ 'enable.idempotence': false })).toEqual(['b', 'c', 'a']);
});

test('without idempotence, max.in.flight.requests.per.connection=1 preserves record order across a retry', async () => {
  const settings = { 'enable.idempotence': false, 'max.in.flight.requests.per.connection': 1 };
  expect(await sendThree(settings)).toEqual(['a', 'b', 'c']);
});

// Claims: C35
test('with idempotence, record order is preserved across a retry with five requests in flight', async () => {
  expect(await sendThree({})).toEqual(['a', 'b', 'c']);
});

test('idempotence prevents reordering, loss and duplicates under many dropped connections and errors', () =>
  withScriptedBroker(
    (_batch, index) => (['drop', 'append', 'append-and-drop', 19, 'append', 6] as const)[(index * 7) % 11] ?? 'append',
    async (ports, broker) => {
      const producer = new Producer(ports, onePerBatch);
      const values = Array.from({ length: 60 }, (_, i) => `v${i}`);
      const offsets = await Promise.all(values.map((value) => outcome(producer.send({ topic: 't', value }))));
      expect(broker.log).toEqual(values);
      expect(offsets).toEqual(values.map((_, i) => i));
      await producer.close();
    },
  ));

test('a batch rejected with MESSAGE_TOO_LARGE is split and resent, and all of its records are stored in order', () =>
  withScriptedBroker(
    (batch) => (batch.bytes > 500 ? 10 : 'append'),
    async (ports, broker) => {
      const producer = new Producer(ports, config);
      const values = Array.from({ length: 20 }, (_, i) => `${i}`.padStart(50, '.'));
      const offsets = await Promise.all(values.map((value) => outcome(producer.send({ topic: 't', value }))));
      expect(broker.log).toEqual(values);
      expect(offsets).toEqual(values.map((_, i) => i));
      expect(producer.metrics.batchesSplit).toBeGreaterThan(0);
      await producer.close();
    },
  ));

test('a single record rejected with MESSAGE_TOO_LARGE fails, and later records are still sent', () =>
  withScriptedBroker(
    (batch) => (batch.values[0] === 'big' ? 10 : 'append'),
    async (ports, broker) => {
      const producer = new Producer(ports, onePerBatch);
      const results = await Promise.all(
        ['a', 'big', 'b', 'c'].map((value) => outcome(producer.send({ topic: 't', value }))),
      );
      expect(results[1]).toMatchObject({ kind: 'MESSAGE_TOO_LARGE', outcome: 'failed' });
      expect([results[0], results[2], results[3]]).toEqual([0, 1, 2]);
      expect(broker.log).toEqual(['a', 'b', 'c']);
      await producer.close();
    },
  ));

test('without a response, a record fails at delivery.timeout.ms with an unknown outcome', () =>
  withScriptedBroker(
    () => 'silence',
    async (ports) => {
      const producer = new Producer(ports, { ...config, 'request.timeout.ms': 1000, 'delivery.timeout.ms': 5000 });
      const startMs = ports.clock.monotonic();
      const error = await outcome(producer.send({ topic: 't', value: 'a' }));
      expect(error).toMatchObject({ kind: 'TIMEOUT', outcome: 'unknown' });
      expect(ports.clock.monotonic() - startMs).toBeLessThan(6000);
      await producer.close();
    },
  ));

test('a record rejected with NOT_ENOUGH_REPLICAS until delivery.timeout.ms times out as definitely not written', () =>
  withScriptedBroker(
    () => 19,
    async (ports) => {
      const producer = new Producer(ports, { ...config, 'request.timeout.ms': 1000, 'delivery.timeout.ms': 5000 });
      expect(await outcome(producer.send({ topic: 't', value: 'a' }))).toMatchObject({
        kind: 'TIMEOUT',
        outcome: 'failed',
      });
      await producer.close();
    },
  ));

test('after a batch with an unknown outcome, the producer bumps its epoch and accepts new records', () =>
  withScriptedBroker(
    (batch) => (batch.values[0] === 'lost' ? 'drop' : 'append'),
    async (ports, broker) => {
      const producer = new Producer(ports, { ...config, 'request.timeout.ms': 500, 'delivery.timeout.ms': 2000 });
      expect(await outcome(producer.send({ topic: 't', value: 'a' }))).toBe(0);
      expect(await outcome(producer.send({ topic: 't', value: 'lost' }))).toMatchObject({ outcome: 'unknown' });
      expect(await outcome(producer.send({ topic: 't', value: 'b' }))).toBe(1);
      expect(broker.seen.at(-1)).toMatchObject({ producerEpoch: 1, baseSequence: 0 });
      expect(producer.metrics).toMatchObject({ epochBumps: 1 });
      await producer.close();
    },
  ));

test('with retries=0, a retriable error fails the send after one attempt', () =>
  withScriptedBroker(
    () => 6,
    async (ports, broker) => {
      const producer = new Producer(ports, { ...config, retries: 0 });
      const error = await outcome(producer.send({ topic: 't', value: 'a' }));
      expect(error).toMatchObject({ kind: 'NOT_LEADER_OR_FOLLOWER', outcome: 'unknown' });
      expect(broker.seen.length).toBe(1);
      await producer.close();
    },
  ));

test('when buffer.memory is full, sends wait in order and fail after max.block.ms', () =>
  withScriptedBroker(
    (batch) => (batch.values[0] === 'stuck' ? 'silence' : 'append'),
    async (ports) => {
      const settings = { ...onePerBatch, 'buffer.memory': 300, 'max.block.ms': 2000, 'request.timeout.ms': 30_000 };
      const producer = new Producer(ports, settings);
      await producer.send({ topic: 't', value: 'warm' });
      const many = await Promise.all(
        Array.from({ length: 30 }, (_, i) => outcome(producer.send({ topic: 't', value: `${i}` }))),
      );
      expect(many).toEqual(Array.from({ length: 30 }, (_, i) => i + 1));
      const stuck = ['stuck', 'b', 'c', 'd'].map((value) => outcome(producer.send({ topic: 't', value })));
      const last = await stuck[3];
      expect(last).toMatchObject({
        kind: 'TIMEOUT',
        outcome: 'failed',
        message: expect.stringContaining('buffer.memory'),
      });
      await producer.close({ timeoutMs: 100 });
      expect(await stuck[0]).toMatchObject({ kind: 'CLOSED', outcome: 'unknown' });
    },
  ));

test('send() fails for an oversized record, an invalid partition or timestamp, an unserializable value or a closed producer', () =>
  withScriptedBroker(
    () => 'append',
    async (ports) => {
      const producer = new Producer(ports, { ...config, 'max.request.size': 1000, 'max.block.ms': 1000 });
      const send = (record: object) => outcome(producer.send({ topic: 't', value: 'x', ...record }));
      expect(await send({ value: 'x'.repeat(2000) })).toMatchObject({ kind: 'RECORD_TOO_LARGE', outcome: 'failed' });
      expect(await send({ partition: -1 })).toMatchObject({ kind: 'INVALID_RECORD' });
      expect(await send({ timestamp: -5 })).toMatchObject({ kind: 'INVALID_RECORD' });
      expect(await send({ value: { an: 'object' } })).toMatchObject({ kind: 'SERIALIZATION' });
      expect(await send({ partition: 3 })).toMatchObject({
        kind: 'TIMEOUT',
        message: expect.stringContaining('max.block.ms'),
      });
      await producer.close();
      expect(await send({})).toMatchObject({ kind: 'CLOSED' });
    },
  ));

test('interceptors see every record and outcome, and a throwing interceptor has no effect', () =>
  withScriptedBroker(
    (batch) => (batch.values[0] === 'bad!' ? 10 : 'append'),
    async (ports, broker) => {
      const reported: (number | string)[] = [];
      const interceptors = [
        {
          onSend() {
            throw new Error('mine');
          },
        },
        { onSend: (record: { topic: string; value: unknown }) => ({ ...record, value: `${record.value}!` }) },
        {
          onAcknowledgement: (metadata: RecordMetadata | null, error: ClientError | null) =>
            void reported.push(metadata?.offset ?? error!.kind),
        },
      ];
      const producer = new Producer(ports, onePerBatch, { interceptors });
      await outcome(producer.send({ topic: 't', value: 'a' }));
      await outcome(producer.send({ topic: 't', value: 'bad' }));
      expect(broker.log).toEqual(['a!']);
      expect(reported).toEqual([0, 'MESSAGE_TOO_LARGE']);
      await producer.close();
    },
  ));

test('flush() completes sends that use a callback, and an ignored failed send causes no unhandled rejection', () =>
  withScriptedBroker(
    (batch) => (batch.values[0] === 'bad' ? 10 : 'append'),
    async (ports, broker) => {
      const producer = new Producer(ports, { ...onePerBatch, 'linger.ms': 60_000, 'delivery.timeout.ms': 200_000 });
      void producer.send({ topic: 't', value: 'bad' }); // ignored on purpose: it must not cause an unhandled rejection
      const reported: number[] = [];
      producer.send({ topic: 't', value: 'a' }, (_error, metadata) => reported.push(metadata!.offset));
      await producer.flush();
      expect(reported).toEqual([0]);
      expect(broker.log).toEqual(['a']);
      await producer.close();
    },
  ));

test('with acks=0, a send completes immediately with offset -1', () =>
  withScriptedBroker(
    () => 'append',
    async (ports, broker) => {
      const producer = new Producer(ports, { ...config, acks: '0' });
      expect(await outcome(producer.send({ topic: 't', value: 'a' }))).toBe(-1);
      await sleep(ports.clock, 100);
      expect(broker.log).toEqual(['a']);
      await producer.close();
    },
  ));

test('close() can be called twice, and leaves no timers running', () =>
  withScriptedBroker(
    () => 'append',
    async (ports, broker, world) => {
      const producer = new Producer(ports, config);
      await producer.send({ topic: 't', value: 'a' });
      await producer.close();
      await producer.close();
      expect(broker.log).toEqual(['a']);
      const { eventCount } = world;
      await sleep(ports.clock, 600_000);
      // Only the connection's close and this sleep remain.
      expect(world.eventCount - eventCount).toBeLessThan(10);
    },
  ));

test('when the producer epoch is exhausted, all partitions wait for the new producer id (KIP-360)', () =>
  withScriptedBroker(
    (_batch, index) => (index === 1 ? 45 : 'append'),
    async (ports, broker) => {
      broker.producerEpoch = 0x7fff;
      broker.partitionCount = 2;
      const producer = new Producer(ports, { ...config, 'max.in.flight.requests.per.connection': 1 });
      await producer.send({ topic: 't', partition: 0, value: 'first' });
      const rejected = outcome(producer.send({ topic: 't', partition: 0, value: 'refused' }));
      const behind = new Promise<number | ClientError>((resolve) => {
        ports.clock.defer(() => resolve(outcome(producer.send({ topic: 't', partition: 1, value: 'behind' }))));
      });
      expect(await behind).toBe(1);
      expect(await rejected).toBe(2);
      expect(broker.producerIds).toBe(2);
      expect(broker.log).toEqual(['first', 'behind', 'refused']);
      await producer.close();
    },
  ));
