import { expect, test } from 'vitest';
import { speedupByModel } from './cores.ts';

const costs = (broker: number, generator: number) => ({
  brokerSecondsPerGb: { median: broker },
  generatorSecondsPerGb: { median: generator },
});

test('speedupByModel() predicts the multi-core speedup from the cores that the load generator leaves to the brokers', () => {
  expect(speedupByModel(8, costs(2, 0))).toBe(8);
  expect(speedupByModel(2, costs(2, 0.5))).toBeCloseTo(1.6);
  // A generator that costs as much as the broker uses half of the machine. With a single broker, it has a separate
  // core.
  expect(speedupByModel(2, costs(1, 1))).toBe(1);
  expect(speedupByModel(1, costs(2, 1))).toBe(1);
});
