import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { type CreatedTopic, overloadOf } from '../generator.ts';
import { sharesOf } from './shares.ts';
import { valueSource } from './values.ts';

const TOPIC: CreatedTopic = {
  ...{ name: 'a', topic: 'a', partitions: 5, replicas: 3, recordsPerSecond: 900, recordBytes: 1000, producers: 3 },
  ...{
    batchBytes: 16_384,
    lingerMs: 5,
    isKeyed: false,
    compression: 'none',
    diskRatio: 1,
    consumerGroups: 2,
    consumers: 2,
  },
};

test.each([1, 2, 64])(
  '%d threads together send the whole load, and each group reads each partition once',
  (threads) => {
    const shares = sharesOf([TOPIC, { ...TOPIC, topic: 'idle', recordsPerSecond: 0, consumerGroups: 0 }], threads);
    expect(shares).toHaveLength(Math.min(threads, 7));
    expect(shares.flatMap(({ producers }) => producers.map((each) => each.recordsPerSecond))).toEqual([300, 300, 300]);
    const read = shares.flatMap(({ consumers }) =>
      consumers.flatMap((each) => each.partitions.map((p) => each.group + p)),
    );
    expect([read.length, new Set(read).size]).toEqual([10, 10]);
  },
);

test.each([0.2, 0.5])('values compress to the ratio %d that the plan assumes, also without a codec', (diskRatio) => {
  const batchOf = (compression: 'gzip' | 'none'): Buffer =>
    Buffer.concat(Array.from({ length: 16 }, valueSource({ ...TOPIC, compression, diskRatio }, new Map())));
  expect(batchOf('gzip')).toHaveLength(16_000);
  expect(gzipSync(batchOf('gzip')).length / 16_000).toBeCloseTo(diskRatio, 1);
  expect(batchOf('none')).toHaveLength(16_000 * diskRatio);
});

test('one busy or paused thread makes the generator a possible cause of a shortfall', () => {
  const calm = { busy: 0.5, pauseMs: 200 };
  expect(overloadOf([calm, calm], 500)).toBeNull();
  expect(overloadOf([calm, { ...calm, busy: 0.95 }], 500)).toBe('a thread was 95 % busy');
  expect(overloadOf([calm, { ...calm, pauseMs: 300 }], 500)).toBe('a thread was paused for 300 ms');
});
