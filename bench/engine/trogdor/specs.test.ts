import { expect, test } from 'vitest';
import type { CreatedTopic } from '../generator.ts';
import { coordinatorUrl, type TaskSpec } from './coordinator.ts';
import { javaSettings, redact } from './security.ts';
import { bufferBytesFor, type Common, consumerSpec, producerSpec, throttleFor, WINDOW_MS_MIN } from './specs.ts';
import { topicWith } from './test/topic.ts';

const COMMON: Common = { bootstrap: 'kafka:9093', security: { 'security.protocol': 'SSL' }, durationMs: 60_000 };
const specOf = (fields: Partial<CreatedTopic>, recordsPerSecond = 100): TaskSpec =>
  producerSpec(COMMON, { agent: 'a', topic: topicWith(fields), recordsPerSecond, index: 0, bufferBytes: 1e6 });

test.each([0.01, 0.7, 3, 14.9, 49, 77, 333, 12_345, 2e6])('the throttle gives %f records per second', (rate) => {
  const { records, windowMs } = throttleFor(rate);
  expect([records, windowMs].every(Number.isInteger)).toBe(true);
  expect(Math.abs((1000 * records) / windowMs / rate - 1)).toBeLessThanOrEqual(0.005);
  expect(windowMs).toBeGreaterThanOrEqual(WINDOW_MS_MIN);
  expect(records === 1 || windowMs <= 120).toBe(true);
});

test("a producer has the plan's settings, the security settings and a bounded duration", () => {
  expect(specOf({ batchBytes: 65_536, lingerMs: 20, compression: 'zstd' })).toMatchObject({
    durationMs: 60_000,
    producerNode: 'a',
    bootstrapServers: 'kafka:9093',
    activeTopic: { 'run-0': { numPartitions: 6, replicationFactor: 3 } },
    activePartition: -1,
    throughputGenerator: { type: 'constant', messagesPerWindow: 2, windowSizeMs: 20 },
    keyGenerator: { type: 'null' },
    commonClientConf: { 'security.protocol': 'SSL' },
    producerConf: { acks: 'all', 'batch.size': '65536', 'linger.ms': '20', 'compression.type': 'zstd' },
  });
  expect(specOf({ isKeyed: true }).keyGenerator).toMatchObject({ type: 'uniformRandom' });
});

test('a producer that may never reach its rate has bursts of random size, so that it can be stopped', () => {
  expect(specOf({}, 1e6).throughputGenerator).toMatchObject({ type: 'gaussian', messagesPerWindowAverage: 20_000 });
});

test('the share of random values is the compression ratio', () => {
  expect(specOf({ compression: 'lz4', diskRatio: 0.3 }).valueGenerator).toMatchObject({
    components: [
      { percent: 30, component: { type: 'uniformRandom', size: 1000 } },
      { percent: 70, component: { type: 'constant', size: 1000 } },
    ],
  });
  expect(specOf({ compression: 'lz4', diskRatio: 1.02 }).valueGenerator).toMatchObject({ padding: 0 });
});

test("the producers of an agent share its heap, and each buffer holds the topic's largest record", () => {
  expect(bufferBytesFor(topicWith(), 5)).toBe(32 * 2 ** 20);
  expect(bufferBytesFor(topicWith(), 64)).toBe(4 * 2 ** 20);
  expect(bufferBytesFor(topicWith({ recordBytes: 50e6 }), 64)).toBeGreaterThan(50e6);
});

test('a consumer reads its partitions without a throttle, and cannot create a topic', () => {
  const slot = { agent: 'b', group: 0, partitions: [{ topic: 'run-0', partition: 2 }] };
  expect(consumerSpec(COMMON, slot, 'run-group')).toMatchObject({
    durationMs: 60_000,
    consumerNode: 'b',
    consumerGroup: 'run-group',
    activeTopics: ['run-0:2'],
    targetMessagesPerSec: 0,
    commonClientConf: { 'security.protocol': 'SSL' },
    consumerConf: { 'allow.auto.create.topics': 'false' },
  });
});

test('producers, consumers and their admin clients have the client.id of the load test, whatever the settings say', () => {
  const common = { ...COMMON, security: { 'client.id': 'billing' } };
  const specs = [
    producerSpec(common, { agent: 'a', topic: topicWith(), recordsPerSecond: 1, index: 0, bufferBytes: 1e6 }),
    consumerSpec(common, { agent: 'a', group: 0, partitions: [] }, 'group'),
  ];
  for (const spec of specs) {
    expect(spec.commonClientConf).toMatchObject({ 'client.id': 'mqlab-load-test' });
    expect(JSON.stringify(spec).match(/client\.id/g)).toHaveLength(1);
  }
});

test("librdkafka's setting names are rejected, because the Java client would ignore them", () => {
  expect(() => javaSettings({ 'sasl.password': 'hunter2' })).toThrow(/the setting sasl\.password\. Use/);
  expect(javaSettings({ 'sasl.mechanism': 'plain', 'ssl.key.password': 'x' })['sasl.mechanism']).toBe('PLAIN');
});

test("passwords are removed from an agent's error", () => {
  const security = { 'sasl.jaas.config': 'M required password="a\\"b" token=xyz;', 'ssl.key.password': 'hunter2' };
  expect(redact('Bad a"b, xyz or hunter2', security)).toBe('Bad [hidden], [hidden] or [hidden]');
});

test.each(['http://me:hunter2@load-0:8889', 'ftp://me:hunter2@load-0', 'http://me:hunter2@'])(
  'the URL %s is rejected without repeating it',
  (url) => expect(() => coordinatorUrl(url)).toThrow(/^--trogdor: (?!.*hunter2)/),
);
