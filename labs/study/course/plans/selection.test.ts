import { SimRandom } from '@mqlab/core/ports/sim/random.ts';
import { expect, test } from 'vitest';
import { Budget, type Candidate, Selection } from './selection.ts';
import type { Observed } from './trial.ts';

function chosen(candidates: Candidate[], plans: number, work = 0): Candidate[] {
  const budget = new Budget(plans);
  return Array.from(new Selection(new SimRandom(1, 'test')).of(candidates, budget), (each) => {
    budget.spend({ work } as Observed);
    return each;
  });
}

const common = Array.from({ length: 100 }, () => ({ traits: ['append'] }));

test('a rare crash point is tried before a common one is repeated', () => {
  const traits = chosen([...common, { traits: ['rename'] }], 2).flatMap((each) => each.traits);
  expect(traits.sort()).toEqual(['append', 'rename']);
});

test('each hazard is tried first, and once', () => {
  const hazards = common.map((each, at) => ({ ...each, hazard: String(at % 2) }));
  const [a, b, c] = chosen([...hazards, { traits: ['rename'] }], 3).map(({ hazard }) => hazard);
  expect([[a, b].sort(), c]).toEqual([['0', '1'], undefined]);
});

test('a state that was tried is skipped', () => {
  expect(
    chosen(
      common.map((each, at) => ({ ...each, state: String(at % 3) })),
      50,
    ),
  ).toHaveLength(3);
});

test('a program that works more per plan gets fewer plans', () => {
  expect([chosen(common, 20).length, chosen(common, 20, 25_000).length]).toEqual([20, 2]);
});
