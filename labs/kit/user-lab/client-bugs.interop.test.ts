/**
 * The labs of the manual's known client bugs. When a new version of a client fixes one, its test fails.
 *
 * `test/client-bug-plans.json` has a failing plan of each, which saves its search. It is only a hint: without it, or if
 * it no longer fails, the search runs.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { setupOf } from './file/definition.ts';
import { Program } from './file/program.ts';
import type { SeededPlan } from './plan.ts';
import { searchSide } from './search/search.ts';
import { isBroken } from './search/verdict.ts';
import { runTrial } from './trial.ts';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');
const pathOf = (name: string): string => fileURLToPath(new URL(`client-bugs/${name}`, import.meta.url));
const NAMES = readdirSync(pathOf(''));
const PLANS: Record<string, SeededPlan | undefined> = JSON.parse(read('test/client-bug-plans.json'));
const SEARCH = { seed: 1, runs: 100 };

test('the manual links to each lab, and none has more than 60 lines', () => {
  const linked = [...read('../../docs/client-bugs.md').matchAll(/client-bugs\/([\w-]+\.mjs)\)/g)].map(
    ([, name]) => name,
  );
  expect([...new Set(linked)].sort()).toEqual(NAMES);
  expect(NAMES.filter((name) => read(`client-bugs/${name}`).trimEnd().split('\n').length > 60)).toEqual([]);
});

test.each(['kafkajs-sequence.mjs', 'kafkajs-assignment.mjs', 'platformatic-duplicate.mjs'])(
  'the search finds the bug of %s, and shrinks it to at most two faults',
  async (name) => {
    const { verdict, shown } = await searchSide(setupOf(new Program(pathOf(name)), {}), 'bug', SEARCH);
    expect([verdict, shown.plan.faults.length <= 2]).toEqual(['violated', true]);
  },
);

test.each(NAMES)('the bug of %s fails, and its workaround passes the same plan', async (name) => {
  const setup = setupOf(new Program(pathOf(name)), {});
  const run = (side: 'bug' | 'fix', { plan, seed }: SeededPlan) => runTrial(setup, side, plan, { target: 'sim', seed });
  const hinted = PLANS[name] && (await run('bug', PLANS[name]));
  const failed = hinted && isBroken(hinted) ? hinted : (await searchSide(setup, 'bug', SEARCH)).shown;
  expect([failed.outcome.status, (await run('fix', failed)).outcome.status]).toEqual(['invalid', 'valid']);
});
