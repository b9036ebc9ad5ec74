import { expect, test } from 'vitest';
import { judgeMeasured } from '../../kit/figures.ts';
import type { InputRecord } from '../../kit/records-file/input.ts';
import { input, SEED } from '../../kit/test/simulated-plans.ts';
import { simulateSkew } from './simulate.ts';
import { MEASURED_CLAIMS, skewOf } from './verdicts.ts';

const simulate = (records: readonly InputRecord[]) =>
  simulateSkew({ profile: 'quick', seed: SEED, input: records, options: {} });

test('both remedies lower the skew of the flights, and only the compound key keeps the order of a route', async () => {
  const { field, hottestKey, byPartitions, byKey } = await simulate(input.slice(0, 4_000));
  expect(field).toBe('destination');
  for (const { busiest } of byPartitions) expect(busiest).toBeGreaterThanOrEqual(hottestKey);
  expect(byKey.plain).toMatchObject({ reorderedByKey: 0, reorderedByCompound: 0 });
  expect(skewOf(byKey.salted)).toBeLessThan(skewOf(byKey.plain));
  expect(skewOf(byKey.compound)).toBeLessThan(skewOf(byKey.plain));
  expect(byKey.salted.reorderedByCompound).toBeGreaterThan(0);
  expect(byKey.compound.reorderedByCompound).toBe(0);
  expect(byKey.compound.reorderedByKey).toBeGreaterThan(0);
});

test('an input with unique keys and no other field skips the claim', async () => {
  const found = await simulate(Array.from({ length: 500 }, (_, id) => ({ key: `${id}`, value: `{"id":${id}}` })));
  expect(found.field).toBeNull();
  expect(judgeMeasured(MEASURED_CLAIMS, found, 'sim')[0]!.measurement!.outcome).toBe('skipped');
});
