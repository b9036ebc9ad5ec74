import { expect, test } from 'vitest';
import { LANGS } from '../../exercises/text.ts';
import { feedbackOf } from '../feedback/feedback.ts';
import { STAGES } from '../workspace.ts';
import { withGrader } from './attempt.ts';
import { WRONG_SOLUTIONS } from './wrong-solutions.ts';

test.for(WRONG_SOLUTIONS)('without random plans, stage %i fails a queue that %s, as %s', ([stage, , kind, ...edits]) =>
  withGrader({ stage, edits }, async (grader) => {
    const { failure } = await grader.grade(stage, { seed: 1, runs: 0, breadth: 1 });
    expect(failure?.kind).toBe(kind);
    // An edit with a typo would exit too.
    if (kind === 'exit') expect(failure!.stderr).toMatch(/SyntaxError.*JSON/);
    for (const lang of LANGS)
      expect(feedbackOf({ ...failure!, stderr: '' }, lang).join('\n')).not.toMatch(/undefined|\bNaN\b|\[object/);
  }),
);

test.each(STAGES)('stage %i has at least three known wrong solutions', (stage) => {
  expect(WRONG_SOLUTIONS.filter(([each]) => each === stage).length).toBeGreaterThanOrEqual(3);
});
