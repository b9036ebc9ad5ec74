import { expect, test } from 'vitest';
import { labNames, loadLab, scenarioOf } from '../registry.ts';
import { simulate } from '../test/simulated-plans.ts';
import { lab } from '../test/toy-lab.ts';
import { runScenario } from './run-scenario.ts';
import { planOf } from './search.ts';
import { SHRUNK_PLANS, type ShrunkPlan } from './shrunk-plans.ts';

const before = scenarioOf(lab, 'before');

async function search(shrunk?: ShrunkPlan) {
  let shrinkRuns = 0;
  const {
    witness: counterexample,
    replay,
    historyHash,
    coverage,
  } = await runScenario(before, {
    ...{ lab, module: new URL('../test/toy-lab.ts', import.meta.url).href, inputName: 'flights', shrunk },
    ...({ target: 'sim', client: 'mqlab', profile: 'quick', seed: 7, workers: 1 } as const),
    deadline: Number.POSITIVE_INFINITY,
    lateDeadline: Number.POSITIVE_INFINITY,
    progress: (_done, _of, phase) => {
      if (phase === 'shrink') shrinkRuns++;
    },
  });
  return { shrinkRuns, result: { witness: counterexample!, replay, historyHash, coverage } };
}

const fresh = await search();
const { seed, plan } = fresh.result.witness;
const stored: ShrunkPlan = { seed, plan, historyHash: fresh.result.historyHash };

test('a cached minimal counterexample skips shrinking and gives the same result as a fresh search', async () => {
  expect(fresh.shrinkRuns).toBeGreaterThan(0);
  expect(await search(stored)).toEqual({ shrinkRuns: 0, result: fresh.result });
});

test('a cached counterexample is ignored if its seed or history hash differs, or if it passes or throws', async () => {
  const passing = { ...(planOf(before.plan, seed) as object), faults: [] };
  const { historyHash } = await simulate(before, passing, seed);
  for (const change of [{ seed: seed + 1 }, { historyHash }, { plan: passing, historyHash }, { plan: {} }]) {
    expect(await search({ ...stored, ...change })).toEqual(fresh);
  }
});

// If this fails, run the lab and then `npm run record`.
test.each(labNames())(
  'each failing scenario of the %s lab has a cached counterexample that still gives the same history hash',
  async (name) => {
    const { scenarios } = await loadLab(name);
    const shrunk = scenarios.filter(({ expected, targets }) => expected === 'violated' && targets.includes('sim'));
    const names = Object.keys(SHRUNK_PLANS).filter((each) => each.startsWith(`${name}/`));
    expect(names).toEqual(shrunk.map(({ id }) => `${name}/${id}`).sort());
    for (const scenario of shrunk) {
      const { plan, seed, historyHash } = SHRUNK_PLANS[`${name}/${scenario.id}`]!;
      expect((await simulate(scenario, plan, seed)).historyHash, scenario.id).toBe(historyHash);
    }
  },
);
