// The evidence for our advice on `idempotent: true` in kafkajs and @platformatic/kafka. If an upgrade of a client fails
// one of these tests, update `clients.ts`, `page.ts`, `../../service/brokers/kafka/` and the study guide.
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { stringDeserializer } from '@mqlab/core/client/producer/serializers.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { startBroker } from '@mqlab/core/testing/test-cluster.ts';
import { Producer, stringSerializers } from '@platformatic/kafka';
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { afterAll, afterEach, expect, onTestFinished, test, vi } from 'vitest';

const { oneAtATime } = await import(new URL('node/app.mjs', import.meta.url).href);

const topics = ['overlap', 'keyless', 'failed', 'plain', 'overtaken', 'serial'];
const kafka = await startBroker({ topics: topics.map((name) => ({ name, partitions: name === 'keyless' ? 2 : 1 })) });
afterAll(() => kafka.stop());
afterEach(() => void vi.restoreAllMocks());

const loseResponses = (topic: string, times = 1) =>
  kafka.control.addRule({ api: 'Produce', topic, action: 'drop-response', times });

/** The values in a topic, sorted. */
async function logOf(topic: string): Promise<string[]> {
  const config = { 'bootstrap.servers': kafka.bootstrapServers, 'auto.offset.reset': 'earliest' };
  const consumer = new Consumer(realPorts(), config, { valueDeserializer: stringDeserializer });
  onTestFinished(() => consumer.close());
  const partitions = (topic === 'keyless' ? [0, 1] : [0]).map((partition) => ({ topic, partition }));
  const count = [...(await consumer.endOffsets(partitions)).values()].reduce((sum, offset) => sum + offset, 0);
  consumer.assign(partitions);
  const values = [];
  while (values.length < count) values.push(...(await consumer.poll(1000)).map(({ value }) => value!));
  return values.sort();
}

/** Has sent `first`, so that the producer is initialized. */
async function kafkajs(topic: string, options: object) {
  const client = new Kafka({ brokers: [kafka.bootstrapServers], logLevel: logLevel.NOTHING });
  const producer = client.producer({ createPartitioner: Partitioners.DefaultPartitioner, ...options });
  onTestFinished(() => producer.disconnect());
  await producer.connect();
  const send = (value: string) => producer.send({ topic, messages: [{ value }] });
  await send('first');
  return send;
}

async function platformatic(topic: string, options: object) {
  const client = { clientId: topic, bootstrapBrokers: [kafka.bootstrapServers], serializers: stringSerializers };
  const producer = new Producer({ ...client, idempotent: true, ...options });
  onTestFinished(() => producer.close());
  const send = (value: string) => producer.send({ messages: [{ topic, value }] });
  await send('first');
  return send;
}

test('idempotent kafkajs loses an acknowledged record that overlaps a send whose response is lost', async () => {
  const send = await kafkajs('overlap', { idempotent: true, maxInFlightRequests: 1 });
  await loseResponses('overlap');
  await Promise.all([send('a'), send('b')]);
  expect((await logOf('overlap')).join()).toMatch(/^(a,a|b,b),first$/);
});

test('idempotent kafkajs loses a record without a key after a lost response, although each send is awaited', async () => {
  const send = await kafkajs('keyless', { idempotent: true });
  await loseResponses('keyless');
  await send('a');
  await send('b');
  expect(await logOf('keyless')).toEqual(['a', 'a', 'first']);
});

test('idempotent kafkajs loses the record that follows a failed send', async () => {
  const send = await kafkajs('failed', { idempotent: true, retry: { retries: 1 } });
  await loseResponses('failed', 2);
  await expect(send('a')).rejects.toThrow();
  await send('b');
  expect(await logOf('failed')).toEqual(['a', 'first']);
});

test('kafkajs without idempotence writes a duplicate after a lost response, and loses nothing', async () => {
  const send = await kafkajs('plain', {});
  await loseResponses('plain');
  await Promise.all([send('a'), send('b')]);
  const log = await logOf('plain');
  expect([...new Set(log)]).toEqual(['a', 'b', 'first']);
  expect(log.length).toBeGreaterThan(3);
});

const LATER = ['b', 'c', 'd', 'e', 'f'];

test('idempotent @platformatic/kafka writes a duplicate if five sends overtake a retry', async () => {
  const retry = Promise.withResolvers<() => void>();
  // The client sets its timer right after this call. The test takes that timer, and decides when it fires.
  const retryDelay = () => {
    vi.spyOn(globalThis, 'setTimeout').mockImplementationOnce(((fire: () => void) => retry.resolve(fire)) as never);
    return 0;
  };
  const send = await platformatic('overtaken', { retryDelay });
  await loseResponses('overtaken');
  const overtaken = send('a');
  const fire = await retry.promise;
  for (const value of LATER) await send(value);
  fire();
  await overtaken;
  expect(await logOf('overtaken')).toEqual(['a', 'a', ...LATER, 'first']);
});

test('idempotent @platformatic/kafka writes each record once if it sends one at a time', async () => {
  const send = oneAtATime(await platformatic('serial', { retryDelay: 10 }));
  const { id } = await loseResponses('serial', 2);
  await Promise.all(['a', ...LATER].map((value) => send(value)));
  expect(await kafka.control.rule(id)).toMatchObject({ fired: 2 });
  expect(await logOf('serial')).toEqual(['a', ...LATER, 'first']);
});
