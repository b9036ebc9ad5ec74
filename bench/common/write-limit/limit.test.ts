import { expect, test } from 'vitest';
import {
  type ClusterSpace,
  excessOf,
  limitOf,
  type Placement,
  placedNeeds,
  plannedNeeds,
  unguardedDisksText,
  withEarlierDisks,
} from './limit.ts';

const disk = (broker: number, freeBytes: number, path = '/data') => ({
  broker,
  path,
  freeBytes,
  usableBytes: freeBytes,
});
const EVEN: ClusterSpace = { brokers: [1, 2, 3], disks: [disk(1, 100e9), disk(2, 100e9), disk(3, 100e9)] };
const given = (bytes: number) => ({ bytes, source: '--max-bytes' });

test('by default a run may use half of each disk, and with a given total at most 90 %', () => {
  const bytesOf = (limit: ReturnType<typeof limitOf>) => [limit.total, ...limit.disks].map(({ bytes }) => bytes / 1e9);
  expect(bytesOf(limitOf(EVEN))).toEqual([150, 50, 50, 50]);
  expect(bytesOf(limitOf(EVEN, given(299e9)))).toEqual([299, 90, 90, 90]);
  expect(bytesOf(limitOf({ ...EVEN, disks: [disk(1, 10e9)] }))).toEqual([100, 5]);
  expect(() => limitOf(EVEN, given(301e9))).toThrow('only 300 GB of disk space are free');
});

test('a broker that reports no free space is named, and keeps the limits of an earlier reading', () => {
  const partial = { ...EVEN, disks: [disk(1, 10e9)] };
  expect(unguardedDisksText(EVEN.brokers, limitOf(EVEN))).toBeNull();
  expect(unguardedDisksText(EVEN.brokers, limitOf(partial))).toMatch(/brokers 2, 3, .* total limit of 100 GB/);
  expect(limitOf(withEarlierDisks(partial, EVEN)).disks.map(({ bytes }) => bytes / 1e9)).toEqual([5, 50, 50]);
});

test.each([
  [1, 1, 70e9, false],
  [3, 1, 140e9, true],
  [4, 1, 140e9, false],
  [1, 3, 49e9, true],
  [1, 2, 60e9, false],
])('%i partitions with %i replicas and %d bytes fit disks of 100 GB: %s', (partitions, replicas, logBytes, fits) => {
  const excess = excessOf(plannedNeeds(limitOf(EVEN), 3, [{ partitions, replicas, logBytes }]));
  expect(excess?.bound.source ?? null).toEqual(fits ? null : 'half of the free space for /data on broker 1');
});

test('a partition must fit one directory of its broker, and many small topics spread over all', () => {
  const limit = limitOf({ brokers: [1], disks: [disk(1, 100e9, '/a'), disk(1, 100e9, '/b')] });
  expect(excessOf(plannedNeeds(limit, 1, [{ partitions: 1, replicas: 1, logBytes: 60e9 }]))).not.toBeNull();
  expect(excessOf(plannedNeeds(limit, 1, Array(90).fill({ partitions: 1, replicas: 1, logBytes: 1e9 })))).toBeNull();
});

test('placed replicas count against the disk that holds them', () => {
  const limit = limitOf({ ...EVEN, disks: [disk(1, 100e9), disk(2, 100e9), disk(3, 10e9)] });
  const on = (...disks: number[]): Placement =>
    new Map([['t', { mayBeRecompressed: false, partitions: [{ replicas: 2, disks }] }]]);
  expect(excessOf(placedNeeds(limit, on(0, 1), () => 20e9))).toBeNull();
  expect(excessOf(placedNeeds(limit, on(0, 2), () => 20e9))?.bound).toBe(limit.disks[2]);
});
