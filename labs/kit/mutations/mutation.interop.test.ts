// The long searches for mutations. `mutation.isolated.slow.test.ts` has a short one.
import { expect, test } from 'vitest';
import { loadMutation, mutationNames } from './mutation.ts';
import { runMutations } from './run-mutations.ts';

const PLANS_MAX = 800;

test('the replication simulator detects every injected replication bug within 800 random runs', async () => {
  const all = await Promise.all(mutationNames().map(loadMutation));
  const mutations = all.filter(({ planOfReplicas }) => planOfReplicas !== undefined);
  const results = await runMutations(mutations, { inReplicas: true, workers: 2, plansMax: PLANS_MAX });
  expect(results.filter(({ status }) => status !== 'caught')).toEqual([]);
  expect(results.length).toBeGreaterThanOrEqual(10);
});

test('the checkers detect two injected broker bugs: a high watermark that advances early, and a deposed leader that keeps leading', async () => {
  const mutations = [await loadMutation('watermark-early'), await loadMutation('deposed-leader-leads')];
  const results = await runMutations(mutations, { workers: 2, plansMax: 4 });
  expect(results.map(({ id, status }) => [id, status])).toEqual([
    ['watermark-early', 'caught'],
    ['deposed-leader-leads', 'caught'],
  ]);
});

test('the storage fault simulation detects two injected bugs: reused offsets, and an empty replica that becomes leader', async () => {
  const ids = ['end-offset-moves-back', 'empty-replica-leads'];
  const results = await runMutations(await Promise.all(ids.map(loadMutation)), { workers: 2, plansMax: 12 });
  expect(results.map(({ status }) => status)).toEqual(['caught', 'caught']);
});
