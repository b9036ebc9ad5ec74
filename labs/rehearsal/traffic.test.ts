import { forecastOf } from '@mqlab/bench/backlog/forecast.ts';
import { hashOf, queueOf } from '@mqlab/bench/backlog/model/keys.ts';
import { situationOfNumbers } from '@mqlab/bench/backlog/numbers.ts';
import { scaled } from '@mqlab/bench/backlog/rehearsal/scale.ts';
import { NO_GOAL, NOTHING_GIVEN } from '@mqlab/bench/backlog/test/inputs.ts';
import { expect, test } from 'vitest';
import { keyFactory, traffic } from './traffic.ts';

const numbers = { records: 1e7, produceRate: 4, consumeRate: 8, partitions: 3, consumers: 1, replicas: 3 };
const situation = situationOfNumbers({ ...NOTHING_GIVEN, ...numbers, ageSeconds: null });
const run = scaled(forecastOf(situation, { ...NO_GOAL, chosen: { name: 'queues', size: 4 } }), 20);

test('a generated key is new, and hashes to the requested queue', () => {
  const newKey = keyFactory(run);
  const queues = [3, 0, 3, 1, 2, 3];
  const keys = queues.map((queue) => newKey(queue));
  expect(keys.map((key) => queueOf(hashOf(Buffer.from(key)), 4))).toEqual(queues);
  expect(new Set(keys).size).toBe(keys.length);
});

test('partitions with equal lag get equal shares of the generated backlog', () => {
  const byPartition = Map.groupBy(traffic(run).take(run.records), ({ partition }) => partition);
  expect(byPartition.size).toBe(3);
  for (const { length } of byPartition.values()) expect(length / run.records).toBeCloseTo(1 / 3, 1);
});
