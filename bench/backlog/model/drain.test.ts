import fc from 'fast-check';
import { expect, test } from 'vitest';
import { adviceFor, type Goal, longerRetention } from './advice.ts';
import type { Backlog, Partition, Topic } from './backlog.ts';
import { lagAt, secondsOf, throttled } from './consumer.ts';
import { hashOf, queueOf } from './keys.ts';
import { fanOutLayout } from './layouts.ts';
import { outcomeOf } from './remedies.ts';
import { lossOf } from './retention.ts';

const GOAL: Goal = {
  withinSeconds: null,
  downstreamRate: Infinity,
  dispatcherRate: 25_000,
  freeDiskBytes: Infinity,
  isCpuBound: false,
  chosen: null,
};

/** One consumer of 10 records per second. The lag was written in the last 100 seconds. */
function backlogOf(parts: readonly (Partial<Partition> & { lag: number })[], settings: Partial<Topic> = {}): Backlog {
  const retention = { seconds: Infinity, bytes: Infinity };
  const topic = { name: 't', retention, recordBytes: 100, replicas: 3, hashModulus: parts.length, ...settings };
  const partitions = parts.map(
    (part, index): Partition => ({
      topic,
      index,
      member: 'a',
      produceRate: 0,
      consumeRate: 10,
      keys: [],
      written: [
        [-100, 0],
        [0, part.lag],
      ],
      ...part,
    }),
  );
  return { partitions, consumers: 1, assignor: 'range' };
}

const lags = (...all: number[]) => all.map((lag) => ({ lag }));
const asItIs = (backlog: Backlog) => outcomeOf(backlog, 'wait', 1, GOAL);

test('more consumers help only as far as the partitions divide among them', () => {
  const backlog = backlogOf(lags(100, 100, 100, 100, 100, 100));
  expect([2, 3, 4, 5, 6, 60].map((size) => outcomeOf(backlog, 'consumers', size, GOAL).seconds)).toEqual([
    30, 20, 20, 20, 10, 10,
  ]);
});

test('the assignor decides which partitions share a consumer, and a sticky one is assumed to choose badly', () => {
  const backlog = backlogOf(lags(900, 100, 800, 0));
  const secondsWith = (assignor: string) => outcomeOf({ ...backlog, assignor }, 'consumers', 2, GOAL).seconds;
  expect(['range', 'roundrobin', 'sticky'].map(secondsWith)).toEqual([100, 170, 170]);
});

test('a hot key limits queues and a fan-out by key, but not round-robin', () => {
  const backlog = backlogOf([{ lag: 1000, keys: [{ hash: 5, label: 'hot', share: 0.5 }] }]);
  for (const name of ['queues', 'fan-out'] as const)
    expect(outcomeOf(backlog, name, 10, GOAL)).toMatchObject({ seconds: expect.closeTo(55), limit: 'hot-key' });
  expect(outcomeOf(backlog, 'round-robin', 10, GOAL).seconds).toBeCloseTo(10);
});

test.each([8, 9, 10])(
  'the keys of one of four partitions reach the predicted ones of %i partitions, and all queues',
  (count) => {
    const hashes = Array.from({ length: 1000 }, (_, at) => hashOf(Buffer.from(`k${at}`))).filter(
      (hash) => hash % 4 === 1,
    );
    const predicted = fanOutLayout(backlogOf(lags(0, 1000, 0, 0)), count, true).flatMap(([load], at) =>
      load!.lag > 0 ? at : [],
    );
    expect(new Set(hashes.map((hash) => hash % count))).toEqual(new Set(predicted));
    expect(new Set(hashes.map((hash) => queueOf(hash, count))).size).toBe(count);
  },
);

test('a fan-out is no faster than one dispatcher per partition, and is not recommended without disk space', () => {
  const backlog = backlogOf(lags(1000, 1000));
  expect(outcomeOf(backlog, 'fan-out', 100, { ...GOAL, dispatcherRate: 50 })).toMatchObject({
    seconds: 20,
    limit: 'dispatcher',
    diskBytes: 600_000,
  });
  const recommended = (freeDiskBytes: number) =>
    adviceFor(backlog, asItIs(backlog), { ...GOAL, withinSeconds: 20, isCpuBound: true, freeDiskBytes }).recommended
      ?.name;
  expect([recommended(1e6), recommended(1e5)]).toEqual(['fan-out', undefined]);
});

test('a consumer that has caught up leaves its part of the downstream limit to the others', () => {
  const consumers = [60, 300].map((lag) => [{ partition: null, lag, produceRate: 0, consumeRate: 10 }]);
  // Both run at 6 per second for 10 seconds. The other 240 records take 24.
  expect(throttled(consumers, 12).map(secondsOf)).toEqual([expect.closeTo(10), expect.closeTo(34)]);
});

test('retention deletes unread records only if it overtakes the consumer, however long the drain takes', () => {
  const retention = { seconds: 150, bytes: Infinity };
  expect(lossOf(asItIs(backlogOf([{ lag: 900, produceRate: 9 }], { retention })).readers)).toBeNull();
  // From second 50, it deletes 30 per second. It passes the consumer at 75, and ends 1,500 ahead.
  expect(lossOf(asItIs(backlogOf(lags(3000), { retention })).readers)).toMatchObject({
    seconds: expect.closeTo(75, 0),
    records: 1500,
    recordsIfLatest: expect.closeTo(2250, -1),
  });
});

const parts = fc.array(
  fc.record({
    lag: fc.integer({ min: 1, max: 100_000 }),
    produceRate: fc.nat(12),
    consumeRate: fc.integer({ min: 5, max: 100 }),
    keys: fc.array(fc.record({ hash: fc.nat(), label: fc.constant(''), share: fc.constantFrom(0.01, 0.3) }), {
      maxLength: 2,
    }),
  }),
  { minLength: 1, maxLength: 5 },
);

test('the recommended remedy has no lag at the deadline, respects the downstream limit, and loses nothing with the advised retention', () => {
  const retention = fc.record({ seconds: fc.constantFrom(200, 5000, Infinity), bytes: fc.constantFrom(1e6, Infinity) });
  const goals = fc.record({
    withinSeconds: fc.integer({ min: 100, max: 50_000 }),
    downstreamRate: fc.constantFrom(40, 300, Infinity),
    isCpuBound: fc.boolean(),
  });
  const property = fc.property(parts, retention, goals, (all, retention, wanted) => {
    const [backlog, goal] = [backlogOf(all, { retention }), { ...GOAL, ...wanted }];
    const { recommended } = adviceFor(backlog, outcomeOf(backlog, 'wait', 1, goal), goal);
    fc.pre(recommended !== null);
    const { name, size, consumers, seconds, loss } = recommended!;
    expect(lagAt(consumers, goal.withinSeconds)).toBeLessThan(0.01);
    expect(lagAt(consumers, 0.99 * seconds)).toBeGreaterThan(0);
    expect(all.reduce((calls, { lag, produceRate }) => calls + lag / seconds + produceRate, 0)).toBeLessThan(
      goal.downstreamRate + 0.01,
    );
    const [longer = retention] = longerRetention(backlog, loss, recommended);
    expect(longer.seconds >= retention.seconds && longer.bytes >= retention.bytes).toBe(true);
    expect(lossOf(outcomeOf(backlogOf(all, { retention: longer }), name, size, goal).readers)).toBeNull();
  });
  fc.assert(property, { numRuns: 60 });
});
