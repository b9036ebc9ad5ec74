import { RecordBatch } from '@mqlab/core/protocol/record-batch.ts';
import { buildBatch } from '@mqlab/core/protocol/record-batch-builder.ts';
import { expect, test } from 'vitest';
import { HeldBatches } from './held-batches.ts';

function batch(records: number): Buffer {
  const value = Buffer.alloc(100, 'x');
  return buildBatch({ records: Array.from({ length: records }, () => ({ timestamp: 1, key: null, value })) });
}

test('stored batches get consecutive offsets, and a fetch returns whole batches within its byte limit', () => {
  const held = new HeldBatches(100_000);
  expect(held.from(0, 1)).toBeNull();
  expect(held.append(Buffer.concat([batch(2), batch(3)]))).toBe(0);
  expect(held.append(batch(1))).toBe(5);
  expect(held.nextOffset).toBe(6);
  // At least one batch is returned, however small the limit.
  expect(held.from(3, 1)).toHaveLength(batch(3).length);
  const all = held.from(0, 100_000)!;
  expect(all).toHaveLength(batch(2).length + batch(3).length + batch(1).length);
  const second = new RecordBatch(all, batch(2).length);
  expect([second.baseOffset, second.computeCrc() === second.crc]).toEqual([2, true]);
  expect(held.from(6, 100_000)).toBeNull();
});

test('the older of two buffers is dropped when the newer is full, and a fetch of dropped offsets gets the oldest batch', () => {
  const one = batch(1);
  const held = new HeldBatches(one.length * 2 + 1);
  for (let i = 0; i < 5; i++) held.append(one);
  expect(new RecordBatch(held.from(0, 1)!, 0).baseOffset).toBe(2);
  expect(held.from(3, 100_000)).toHaveLength(one.length);
  expect(() => held.append(batch(10))).toThrow(/A batch of \d+ bytes exceeds the limit/);
});
