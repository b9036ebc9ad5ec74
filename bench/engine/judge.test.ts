import { expect, test } from 'vitest';
import type { Measurement, TestTopic } from './generator.ts';
import { judge } from './judge.ts';
import { topicWith } from './trogdor/test/topic.ts';

const MET: Measurement = {
  ...{ acknowledgedPerSecond: 1000, consumedPerSecond: 1000, p50Ms: 5, p99Ms: 20 },
  ...{ lagRecords: 0, error: null, overload: null },
};
const WAITING = { producer: {}, topic: {}, consumer: { 'fetch.min.bytes': '9000000', 'fetch.max.wait.ms': '5000' } };

test.each<[string, Partial<TestTopic>, Partial<Measurement>, (string | null | undefined)[]]>([
  ['all goals are met', {}, {}, [null, null, undefined]],
  ['the p99 is too high', {}, { p99Ms: 52 }, ['latency', 'cluster', undefined]],
  ['the queue grows, although the goal is still met', {}, { queueGrowth: 0.05 }, ['throughput', 'cluster', undefined]],
  ['linger.ms exceeds the goal', { lingerMs: 300 }, { p99Ms: 360 }, ['latency', 'setting', 'linger.ms=300']],
  ['linger.ms leaves little of the goal', { lingerMs: 45 }, { p99Ms: 53 }, ['latency', 'setting', 'linger.ms=45']],
  [
    'batches fill before linger.ms ends',
    { lingerMs: 45, producers: 1 },
    { p99Ms: 53 },
    ['latency', 'cluster', undefined],
  ],
  ['the p99 is far above linger.ms', { lingerMs: 300 }, { p99Ms: 2000 }, ['latency', 'cluster', undefined]],
  [
    'lingering records are unacknowledged at the end',
    { lingerMs: 2000 },
    { p99Ms: 2005, acknowledgedPerSecond: 800 },
    ['latency', 'setting', 'linger.ms=2000'],
  ],
  [
    'fetches wait for more bytes',
    { settings: WAITING },
    { lagRecords: 4000 },
    ['lag', 'setting', 'fetch.max.wait.ms=5000'],
  ],
  [
    'a busy generator is throttled',
    {},
    { p99Ms: 900, throttleMs: 1, overload: 'busy' },
    ['latency', 'quota', undefined],
  ],
  ['the generator is busy', {}, { p99Ms: 900, overload: 'busy' }, ['latency', 'generator', undefined]],
  ['a record times out', {}, { error: 'timed out' }, ['error', 'cluster', undefined]],
])('the shortfall and its cause if %s', (_, topic, measured, expected) => {
  const step = judge([topicWith(topic)], { factor: 1, seconds: 10, p99Ms: 50 }, { ...MET, ...measured });
  expect([step.shortfall, step.limitedBy, step.setting]).toEqual(expected);
});
