import { expect, test } from 'vitest';
import type { CreatedTopic } from '../generator.ts';
import { CONSUMERS_PER_AGENT_MAX, type Layout, layOut, PRODUCERS_PER_AGENT_MAX } from './layout.ts';
import { topicWith } from './test/topic.ts';

const AGENTS = ['a', 'b'];
const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
const bytesOf = (producers: Layout['producers']): number =>
  sum(producers.map(({ recordsPerSecond, topic }) => recordsPerSecond * topic.recordBytes));
const manyTopics = (length: number): CreatedTopic[] =>
  Array.from({ length }, (_, at) =>
    topicWith({ topic: `run-${at}`, recordsPerSecond: 100 + at, recordBytes: 100 * (1 + (at % 7)), consumerGroups: 2 }),
  );

test('a small plan gets one task per client, spread evenly over the agents', () => {
  const { producers, consumers, merges } = layOut([topicWith()], AGENTS);
  expect(producers.map(({ recordsPerSecond }) => recordsPerSecond)).toEqual(Array(10).fill(100));
  expect(producers.filter(({ agent }) => agent === 'a')).toHaveLength(5);
  expect(consumers.map(({ agent }) => agent).sort()).toEqual(AGENTS);
  expect(merges).toEqual([]);
});

test.each([200, 500])('%i topics with 10 producers each keep their load within a bounded number of tasks', (length) => {
  const topics = manyTopics(length);
  const { producers, consumers } = layOut(topics, AGENTS);
  const bytes = sum(topics.map((topic) => topic.recordsPerSecond * topic.recordBytes));
  expect(bytesOf(producers)).toBeCloseTo(bytes);
  expect(sum(producers.map((each) => each.recordsPerSecond))).toBeCloseTo(sum(topics.map((t) => t.recordsPerSecond)));
  for (const name of AGENTS) {
    const own = producers.filter(({ agent }) => agent === name);
    expect(own).toHaveLength(PRODUCERS_PER_AGENT_MAX);
    expect(bytesOf(own) / bytes).toBeCloseTo(0.5, 1);
    expect(consumers.filter(({ agent }) => agent === name)).toHaveLength(CONSUMERS_PER_AGENT_MAX);
  }
  const reads = consumers.flatMap(({ group, partitions }) => partitions.map((each) => JSON.stringify([group, each])));
  expect([reads.length, new Set(reads).size]).toEqual([length * 6 * 2, length * 6 * 2]);
});

test('the layout says what it merged', () => {
  expect(layOut(manyTopics(500), AGENTS).merges).toEqual([
    expect.stringContaining('Only 200 of the 500 topics'),
    expect.stringContaining('5,000 producers are merged into 200'),
    expect.stringContaining('2,000 consumers are merged into 32'),
  ]);
});

test('a busy topic keeps its producers when those of small topics are merged', () => {
  const { producers } = layOut([...manyTopics(100), topicWith({ topic: 'busy', recordsPerSecond: 1e6 })], AGENTS);
  expect(producers.filter(({ topic }) => topic.topic === 'busy')).toHaveLength(10);
});

test('an idle topic has no producers, and a topic without groups has no consumers', () => {
  expect(layOut([topicWith({ recordsPerSecond: 0, consumerGroups: 0 })], AGENTS)).toEqual({
    producers: [],
    consumers: [],
    merges: [],
  });
});

test('more groups than the agents can run are rejected', () => {
  expect(() => layOut([topicWith({ consumerGroups: 101 })], AGENTS)).toThrow('101 consumer groups need 3 agents');
});
