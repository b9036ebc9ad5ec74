/**
 * Every lab of the registry, in the simulator: what is broken is found and replays, its cures hold on the plan that breaks it and on others, nothing is green without
 * its faults, and its words name what is there.
 *
 * What only one lab has (its checks, its figures, a cure with its fix taken out) stands in a test beside that lab. `npm run labs` searches further, and shrinks.
 */
import { describe, expect, test } from 'vitest';
import { replayToken } from './engine/replay-token.ts';
import { runReplay } from './engine/run-replay.ts';
import type { Lab, Scenario, Variant } from './lab.ts';
import { nameInput } from './records-file/input.ts';
import { labNames, loadLab } from './registry.ts';
import { findBroken, input, planNumber, simulate, violationsIn } from './test/simulated-plans.ts';
import { coverageOf, decide } from './verdict.ts';

/** What so many plans do not break is too rare to be shown. */
const PLANS_SEARCHED = 150;
const PLANS_HELD = 3;

const labs = await Promise.all(labNames().map(loadLab));

function inSimulator({ scenarios }: Lab, ...variants: readonly Variant[]): Scenario[] {
  return scenarios.filter(({ variant, targets }) => variants.includes(variant) && targets.includes('sim'));
}

/** The plan without what befalls it; null where its scenario needs nothing of that kind. */
function withoutFaults(scenario: Scenario, plan: unknown): unknown {
  const planned = plan as Readonly<Record<string, unknown>>;
  const name = ['faults', 'mishaps'].find((each) => Array.isArray(planned[each]) && planned[each].length > 0);
  if (name === undefined || !scenario.exercised.some((goal) => goal.startsWith('fault:'))) return null;
  return { ...planned, [name]: [] };
}

describe.each(labs)('$name', (lab) => {
  test.each(inSimulator(lab, 'before'))('$id fails, replays, and its fixes hold', async (scenario) => {
    const { id, variant } = scenario;
    const found = await findBroken(scenario, PLANS_SEARCHED);
    expect(found).not.toBeNull();
    const { plan, seed, made } = found!;
    const where = {
      lab: lab.name,
      scenario: id,
      variant,
      target: 'sim',
      client: 'mqlab',
      input: nameInput(input),
    } as const;
    const { run } = await runReplay(lab.name, replayToken({ ...where, seed, plan }));
    expect(run.historyHash).toBe(made.historyHash);
    for (const cure of inSimulator(lab, 'after')) {
      if (cure.fixes !== id && cure.fixesAlso?.includes(id) !== true) continue;
      expect([cure.id, (await simulate(cure, plan, seed)).outcome.violations]).toEqual([cure.id, []]);
    }
  });

  test.each(inSimulator(lab, 'after'))('$id holds', async (scenario) => {
    expect(await violationsIn(scenario, PLANS_HELD)).toEqual([]);
    // Where nothing breaks that it cures, no replay has shown yet that one plan and seed give one history.
    if (scenario.fixes !== undefined) return;
    const { plan, seed } = planNumber(scenario, 0);
    expect((await simulate(scenario, plan, seed)).historyHash).toBe((await simulate(scenario, plan, seed)).historyHash);
  });

  test('without its faults nothing is green', async () => {
    for (const scenario of inSimulator(lab, 'before', 'after')) {
      const { plan, seed } = planNumber(scenario, 0);
      const quiet = withoutFaults(scenario, plan);
      if (quiet === null) continue;
      const run = await simulate(scenario, quiet, seed);
      const { verdict } = decide(coverageOf([run], scenario.exercised), 1);
      expect([scenario.id, verdict]).not.toEqual([scenario.id, 'holds']);
    }
  });

  test('scenarios and conclusions refer to scenarios and claims that exist', () => {
    const ids = lab.scenarios.map(({ id }) => id);
    for (const { fixes, fixesAlso = [], claims } of lab.scenarios) {
      expect(ids).toEqual(expect.arrayContaining([...fixesAlso, ...(fixes === undefined ? [] : [fixes])]));
      expect(lab.claims).toEqual(expect.arrayContaining([...claims]));
    }
    expect(lab.claims).toEqual(expect.arrayContaining(lab.conclusions.map(({ claim }) => claim)));
  });
});
