import { expect, test } from 'vitest';
import { availableDiskBytes } from './live-disks.ts';

const directory = (broker: number, host: string, usableBytes = 69e9) => ({
  broker,
  host,
  totalBytes: 271e9,
  usableBytes,
  logBytes: 1e9,
});

test('availableDiskBytes() is free space plus Kafka’s own logs, on the broker that has the least', () => {
  expect(availableDiskBytes([directory(1, 'a'), directory(2, 'b', 100e9)])).toBe(70e9);
});

test('availableDiskBytes() counts free space once for log directories on one volume, and adds up separate volumes', () => {
  expect(availableDiskBytes([1, 2, 3].map((broker) => directory(broker, 'a')))).toBe(24e9);
  expect(availableDiskBytes([directory(1, 'a'), directory(1, 'a')])).toBe(71e9);
  expect(availableDiskBytes([directory(1, 'a'), directory(1, 'a', 29e9)])).toBe(100e9);
});

test('availableDiskBytes() is null if a broker does not report its free space', () => {
  expect(availableDiskBytes([directory(1, 'a'), directory(2, 'b', -1)])).toBeNull();
});
