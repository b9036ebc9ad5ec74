import { expect, test } from 'vitest';
import { CHECKER_NAMES } from '../checkers/finding.ts';
import { loadMutation, type Mutation, mutatedText, mutationNames, StaleMutationError } from './mutation.ts';
import { mutationsMarkdown, runMutations } from './run-mutations.ts';

test('every mutation still matches its file and names existing checkers', async () => {
  for (const name of mutationNames()) {
    const mutation = await loadMutation(name);
    expect(mutatedText(mutation)).toContain(mutation.replace);
    for (const checker of mutation.caughtBy) expect(CHECKER_NAMES).toContain(checker);
  }
  await expect(loadMutation('nope')).rejects.toThrow('Unknown mutation "nope". Allowed: ');
});

test('mutatedText() throws if the source text to replace is missing or occurs more than once', async () => {
  const mutation = await loadMutation('duplicate-check');
  expect(() => mutatedText({ ...mutation, find: 'no such line' })).toThrow(StaleMutationError);
  expect(() => mutatedText({ ...mutation, find: 'return null;' })).toThrow(/occurs \d+ times/);
});

test('mutation testing catches a disabled duplicate check reproducibly, and reports a no-op mutation as survived', async () => {
  const mutation = await loadMutation('duplicate-check');
  const harmless: Mutation = { ...mutation, id: 'harmless', replace: mutation.find };
  const foreign: Mutation = {
    ...mutation,
    id: 'foreign',
    file: 'core/cli/kit/table.ts',
    find: 'export function',
    replace: 'export function ',
  };
  const results = await runMutations([mutation, mutation, harmless, foreign], { workers: 2, plansMax: 12 });
  expect(results.map(({ id, status }) => [id, status])).toEqual([
    ['duplicate-check', 'caught'],
    ['duplicate-check', 'caught'],
    ['harmless', 'survived'],
    ['foreign', 'not loaded'],
  ]);
  expect(results[0]).toMatchObject({
    caughtBy: ['DUPLICATE'],
    plans: results[1]!.plans,
    planSeed: results[1]!.planSeed,
  });
  expect(mutationsMarkdown(results)).toContain('| harmless | ');
});
