/** Every claim ends in evidence: a lab judges it by runs or by figures, and none by its text alone. */
import { expect, test } from 'vitest';
import { CLAIMS } from './claims.ts';
import type { Lab } from './lab.ts';
import { labNames, loadLab } from './registry.ts';

/** Those that a scenario tries and the lab concludes, and those that its figures decide. */
function decidedBy({ claims, scenarios, conclusions, measuredClaims = [] }: Lab): readonly string[] {
  const tried = new Set(scenarios.flatMap((scenario) => scenario.claims));
  const concluded = new Set(conclusions.map(({ claim }) => claim));
  return claims.filter(
    (id) => measuredClaims.some(({ claim }) => claim === id) || (tried.has(id) && concluded.has(id)),
  );
}

function undecided(labs: readonly Lab[]): readonly string[] {
  const decided = new Set(labs.flatMap(decidedBy));
  return CLAIMS.map(({ id }) => id).filter((id) => !decided.has(id));
}

test('each claim has a lab that decides it, and is missed when that lab is gone', async () => {
  const labs = await Promise.all(labNames().map(loadLab));
  expect(undecided(labs)).toEqual([]);
  for (const lab of labs) expect(decidedBy(lab), lab.name).toEqual(lab.claims);
  expect(undecided(labs.filter(({ name }) => name !== 'frameworks'))).toEqual(['C96']);
  const onlyNamed = labs.map((lab) =>
    lab.name === 'frameworks' ? { ...lab, measuredClaims: undefined } : lab,
  ) as Lab[];
  expect(undecided(onlyNamed)).toEqual(['C96']);
});
