import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { errorText, meetsGoal, predict } from './cases.ts';
import { RECORDED_VALIDATION } from './recorded.ts';

const manual = readFileSync(new URL('../../docs/capacity.md', import.meta.url), 'utf8').split('\n');
const { runs } = RECORDED_VALIDATION;

test.each(runs.at(-1)!.cases)("the manual shows the current model's error in every run: $name", ({ name }) => {
  const cells = runs.toReversed().map(({ cases }) => {
    const found = cases.find((each) => each.name === name);
    return found === undefined ? 'Not run' : `${errorText(found)}${meetsGoal(found) ? '' : ' **miss**'}`;
  });
  expect(manual.find((line) => line.startsWith(`| ${name} |`))).toContain(`| ${cells.join(' | ')} |`);
});

test('the model has not changed since the latest run, so its results are predictions', () => {
  for (const { setup, predicted } of runs.at(-1)!.cases) expect(predict(setup) / predicted).toBeCloseTo(1, 3);
});
