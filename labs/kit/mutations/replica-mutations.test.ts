import { expect, test } from 'vitest';
import { loadMutation, mutationNames } from './mutation.ts';
import { runMutations } from './run-mutations.ts';

const PLANS_MAX = 800;

test('the replica simulation catches every mutation that names one of its plans', async () => {
  const all = await Promise.all(mutationNames().map(loadMutation));
  const mutations = all.filter(({ planOfReplicas }) => planOfReplicas !== undefined);
  const results = await runMutations(mutations, { inReplicas: true, workers: 2, plansMax: PLANS_MAX });
  expect(results.filter(({ status }) => status !== 'caught')).toEqual([]);
  expect(results.length).toBeGreaterThanOrEqual(10);
}, 120_000);
