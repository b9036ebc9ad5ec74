import { sum } from '@mqlab/core/support/lists.ts';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { assess } from '../../test/placements.ts';
import { between } from '../../test/questions.ts';
import { firstOverloaded } from './fullest.ts';
import type { Replica } from './placement.ts';

const anyLayout = fc.tuple(between(3, 7), between(1, 3)).chain(([brokers, replicas]) => {
  const ids = Array.from({ length: brokers }, (_, at) => at + 1);
  const on = fc.shuffledSubarray(ids, { minLength: replicas, maxLength: replicas });
  return fc.record({
    disks: fc.array(fc.constantFrom([100], [200], [80, 80]), { minLength: brokers, maxLength: brokers }),
    racks: fc.constantFrom([...'a'], [...'ab'], [...'abc']),
    partitions: fc.array(fc.record({ on, gb: between(1, 20), mbps: between(0, 6) }), { minLength: 12, maxLength: 30 }),
  });
});

test('following a remedy brings every broker within its limits, and keeps replicas on distinct brokers and racks', () => {
  const actions = new Set<string>();
  const property = fc.property(anyLayout, (layout) => {
    const { question, placement, even, plan, remedy } = assess(layout);
    expect(plan.headroom!.factor).toBeLessThanOrEqual(even.headroom!.factor);
    if (remedy === null) expect(firstOverloaded(question, placement)).toBeUndefined();
    if (remedy === null || !('moves' in remedy)) return;
    actions.add(remedy.action);
    const brokers = [...placement.brokers, ...remedy.addedBrokers];
    const racksOf = (all: readonly Replica[]): number =>
      new Set(all.map(({ broker }) => brokers[broker - 1]!.rack)).size;
    let bytes = 0;
    const partitions = placement.partitions.map((old) => {
      const { replicas } = remedy.moves.find(({ partition }) => partition === old) ?? old;
      expect(new Set(replicas.map(({ broker }) => broker)).size).toBe(old.replicas.length);
      expect(racksOf(replicas)).toBeGreaterThanOrEqual(racksOf(old.replicas));
      bytes += sum(replicas, (each) => (old.isr.includes(each.broker) && each.directory !== '/d1' ? 0 : old.logBytes));
      return { ...old, replicas, leader: replicas[0]!.broker };
    });
    expect(remedy.bytes).toBe(bytes);
    expect(firstOverloaded(question, { ...placement, brokers, partitions })).toBeUndefined();
  });
  fc.assert(property, { seed: 103, numRuns: 150 });
  expect([...actions]).toEqual(expect.arrayContaining(['add-brokers', 'move-replicas']));
});
