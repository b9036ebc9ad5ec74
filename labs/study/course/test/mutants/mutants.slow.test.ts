import fc from 'fast-check';
import { expect, test } from 'vitest';
import { HARMLESS } from './harmless.ts';
import { failureOf, MUTANTS } from './mutants.ts';

const PER_STAGE = 3;
const stages = [...new Set(MUTANTS.map(({ stage }) => stage))];
const sample = stages.flatMap((stage) => {
  const all = MUTANTS.filter((each) => each.stage === stage);
  return fc.sample(fc.subarray(all, { minLength: PER_STAGE, maxLength: PER_STAGE }), { seed: stage, numRuns: 1 })[0]!;
});

test('stages 3 to 9 have at least 300 mutants, and each reason belongs to one', () => {
  expect(stages).toEqual([3, 4, 5, 6, 7, 8, 9]);
  expect(MUTANTS.length).toBeGreaterThanOrEqual(300);
  expect(MUTANTS.map(({ name }) => name)).toEqual(expect.arrayContaining([...HARMLESS.keys()]));
});

test.for(sample)('a mutant passes only if it is harmless: $name', async (mutant) => {
  const replay = `npm run course-mutants -- '${mutant.name.split(':')[0]}'`;
  expect((await failureOf(mutant)) === null, replay).toBe(HARMLESS.has(mutant.name));
});
