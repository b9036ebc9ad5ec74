/**
 * Fixed scenarios fail without their fix, and a topic that does not grow proves nothing. Also tests the clients'
 * hashes.
 */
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
  [
    'partitions are added before the backlog is drained',
    growthScenario({ ...DRAIN_FIRST, way: { grow: growAtOnce } }, 'after'),
  ],
  ['existing keys move to the added partitions', growthScenario({ ...KEEP_OLD_KEYS, way: AT_ONCE.way }, 'after')],
  ['two producers use different partitioner hashes', hashScenario({ ...NAMED, writers: OTHER_HASH.writers }, 'after')],
  [
    'a consumer reads an added partition with auto.offset.reset=latest',
    newcomerScenario({ ...EARLIEST, reset: 'latest' }, 'after'),
  ],
])('the checkers find reordered or lost records if %s', async (_what, scenario) => {
  expect(await violationsIn(scenario, 150)).not.toEqual([]);
});

test('a run too small to reorder or skip a record passes, but does not reach the scenario’s coverage goals', async () => {
  const trivialRuns: readonly (readonly [Any, unknown])[] = [
    // Processing takes no time, so there is no backlog, and no key is sent twice.
    [
      growthScenario(DRAIN_FIRST, 'after'),
      { partitions: 1, added: 1, before: [{ key: 0, work: 0 }], after: [] } satisfies GrowthPlan,
    ],
    [
      growthScenario(KEEP_OLD_KEYS, 'after'),
      { partitions: 1, added: 1, before: [{ key: 0, work: 0 }], after: [] } satisfies GrowthPlan,
    ],
    [hashScenario(NAMED, 'after'), { partitions: 2, records: [{ key: 0, work: 1, producer: 0 }] } satisfies HashPlan],
    // The second record arrives long after the consumer has discovered the partition.
    [
      newcomerScenario(EARLIEST, 'after'),
      { before: [{ key: 0 }], added: 1, after: [{ key: 0, gapMs: 5000 }] } satisfies NewcomerPlan,
    ],
  ];
  for (const [scenario, plan] of trivialRuns) {
    const { outcome, goals } = await simulate(scenario, plan);
    const missed = scenario.exercised.filter((goal) => !goals.includes(goal));
    expect([scenario.id, outcome.status, missed.length > 0]).toEqual([scenario.id, 'valid', true]);
  }
});

test("unsigned murmur2 matches the Java partitioner for 4 partitions but not for 3, and librdkafka's CRC-32 differs from it", () => {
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

test('growing from 4 to 6 partitions moves more keys than growing from 4 to 8, and the heat map has no empty row', () => {
  const { figures, charts } = growthOfKeys({ input } as unknown as FigureContext);
  expect(figures['moved.4-6']!.value).toBeGreaterThan(figures['moved.4-8']!.value);
  const { flow } = charts;
  if (flow?.type !== 'heatmap') throw new Error('expected a heat map');
  expect(new Set(flow.cells.map(({ row }) => row)).size).toBe(flow.rows.length);
});
