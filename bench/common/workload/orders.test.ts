import { compress } from '@mqlab/core/protocol/compression.ts';
import { expect, test } from 'vitest';
import { orderPayload } from './orders.ts';
import { meanBytes, valuesOf } from './payload.ts';

test('orderPayload() generates distinct JSON orders of about 1 KB that gzip compresses by a factor of 3 to 7', () => {
  const payload = orderPayload();
  const values = valuesOf(payload);
  expect(new Set(values.map((value) => JSON.parse(value.toString()).orderId)).size).toBe(values.length);
  expect(Math.round(meanBytes(payload) / 200)).toBe(5);
  const batch = Buffer.concat(values.slice(0, 64));
  const ratio = batch.length / compress('gzip', batch).length;
  expect(ratio).toBeGreaterThan(3);
  expect(ratio).toBeLessThan(7);
});
