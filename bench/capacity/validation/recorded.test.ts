import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { errorText, meetsGoal, predict } from './cases.ts';
import { RECORDED_VALIDATION } from './recorded.ts';

const manual = readFileSync(new URL('../../docs/capacity.md', import.meta.url), 'utf8').split('\n');
const { runs } = RECORDED_VALIDATION;

test.each(runs.at(-1)!.cases)(
  "the manual shows the sizing model's prediction error in the latest validation run: $name",
  (found) => {
    const cell = `${errorText(found)}${meetsGoal(found) ? '' : ' **miss**'}`;
    expect(manual.find((line) => line.startsWith(`| ${found.name} |`))).toContain(`| ${cell} |`);
  },
);

test('the current sizing model still gives the predictions that were recorded with the latest validation run', () => {
  for (const { setup, predicted } of runs.at(-1)!.cases) expect(predict(setup) / predicted).toBeCloseTo(1, 3);
});
