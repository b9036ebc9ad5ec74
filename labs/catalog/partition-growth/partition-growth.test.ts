/** A cure breaks when it is taken out, and a topic that does not grow proves nothing; hashes as clients have them. */
import { expect, test } from 'vitest';
import type { FigureContext, Scenario } from '../../kit/lab.ts';
import { input, simulate, violationsIn } from '../../kit/test/simulated-plans.ts';
import { growAtOnce } from './app/grow.ts';
import { javaHash, librdkafkaHash, unsignedHash } from './app/hashes.ts';
import { growthOfKeys } from './figures/keys.ts';
import type { GrowthPlan, HashPlan, NewcomerPlan } from './plan.ts';
import {
  AT_ONCE,
  DRAIN_FIRST,
  EARLIEST,
  growthScenario,
  hashScenario,
  KEEP_OLD_KEYS,
  NAMED,
  newcomerScenario,
  OTHER_HASH,
} from './scenarios.ts';

// biome-ignore lint/suspicious/noExplicitAny: plans of three types
type Any = Scenario<any>;

test.each<readonly [string, Any]>([
  ['nobody waits for the drain', growthScenario({ ...DRAIN_FIRST, way: { grow: growAtOnce } }, 'after')],
  ['keys are not kept', growthScenario({ ...KEEP_OLD_KEYS, way: AT_ONCE.way }, 'after')],
  ['two functions', hashScenario({ ...NAMED, writers: OTHER_HASH.writers }, 'after')],
  ['latest', newcomerScenario({ ...EARLIEST, reset: 'latest' }, 'after')],
])('taken out, and the verdict turns: %s', async (_what, scenario) => {
  expect(await violationsIn(scenario, 150)).not.toEqual([]);
});

test('where nothing can break something is not exercised', async () => {
  const still: readonly (readonly [Any, unknown])[] = [
    // No work, so nothing waits, and no key twice.
    [
      growthScenario(DRAIN_FIRST, 'after'),
      { partitions: 1, added: 1, before: [{ key: 0, work: 0 }], after: [] } satisfies GrowthPlan,
    ],
    [
      growthScenario(KEEP_OLD_KEYS, 'after'),
      { partitions: 1, added: 1, before: [{ key: 0, work: 0 }], after: [] } satisfies GrowthPlan,
    ],
    [hashScenario(NAMED, 'after'), { partitions: 2, records: [{ key: 0, work: 1, producer: 0 }] } satisfies HashPlan],
    // The second one comes when the consumer has long known the partition.
    [
      newcomerScenario(EARLIEST, 'after'),
      { before: [{ key: 0 }], added: 1, after: [{ key: 0, gapMs: 5000 }] } satisfies NewcomerPlan,
    ],
  ];
  for (const [scenario, plan] of still) {
    const { outcome, goals } = await simulate(scenario, plan);
    const missed = scenario.exercised.filter((goal) => !goals.includes(goal));
    expect([scenario.id, outcome.status, missed.length > 0]).toEqual([scenario.id, 'valid', true]);
  }
});

test('hashes agree and disagree as clients do', () => {
  const keys = [...new Set(input.map(({ key }) => key))];
  for (const key of keys) {
    expect(unsignedHash(key, 4)).toBe(javaHash(key, 4));
    expect(javaHash(key, 4)).toBe(javaHash(key, 8) % 4);
  }
  expect(keys.some((key) => unsignedHash(key, 3) !== javaHash(key, 3))).toBe(true);
  expect(keys.some((key) => librdkafkaHash(key, 4) !== javaHash(key, 4))).toBe(true);
  // CRC-32 of "123456789", the check value of its definition.
  expect(librdkafkaHash('123456789', 0x1_0000_0000)).toBe(0xcbf43926);
});

test('the picture has every shown key, and a growth by half moves more than a doubling', () => {
  const { figures, charts } = growthOfKeys({ input } as unknown as FigureContext);
  expect(figures['moved.4-6']!.value).toBeGreaterThan(figures['moved.4-8']!.value);
  const { flow } = charts;
  if (flow?.type !== 'heatmap') throw new Error('no picture');
  expect(new Set(flow.cells.map(({ row }) => row)).size).toBe(flow.rows.length);
});
