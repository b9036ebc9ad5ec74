import { loadStageText } from '@mqlab/reports/study/course.ts';
import { expect, test } from 'vitest';
import { feedbackOf } from '../feedback/feedback.ts';
import type { Grader } from '../grade/grader.ts';
import { LIMITS } from '../grade/violation.ts';
import type { Step } from '../plans/plan.ts';
import { type Search, searchOf } from '../plans/stage-plans.ts';
import { elect, ONE } from '../plans/steps.ts';
import { planOfToken, tokenOf } from '../plans/token.ts';
import { STAGES } from '../workspace.ts';
import { withGrader } from './attempt.ts';
import { OTHER_DESIGNS } from './other-designs.ts';

async function expectPass(grader: Grader, stage: number, search: Search): Promise<void> {
  const { failure, crashes } = await grader.grade(stage, search, (_, { script }) => {
    const plan = { stage, seed: 1, ...script };
    expect(planOfToken(tokenOf(plan))).toEqual(plan);
  });
  expect(failure && feedbackOf(failure, 'en').join('\n\n')).toBeNull();
  expect(crashes > 0).toBe(stage > 1);
}

test.each(STAGES.slice(0, -1))('the last solution still passes stage %i', (stage) =>
  withGrader({ stage: STAGES.length }, (grader) => expectPass(grader, stage, searchOf(2, 0))),
);

test.for(OTHER_DESIGNS)('stage %i passes a queue that %s', ([stage, , ...edits]) =>
  withGrader({ stage, edits }, (grader) => expectPass(grader, stage, { seed: 3, runs: 1, breadth: 0.3 })),
);

test.each([
  [4, `at most ${LIMITS.fsyncs} fsyncs`],
  [4, `within ${LIMITS.latency} ms`],
  [5, `more than ${LIMITS['disk-bytes'] / 1e6} MB or ${LIMITS.files} files`],
  [5, `append at most ${LIMITS['appended-bytes'] / 1e6} MB`],
  [5, `together read at most ${LIMITS['recovery-bytes'] / 1e3} KB`],
  [5, `reads at most ${LIMITS['fetch-bytes'] / 1e3} KB`],
  [8, `send at most ${LIMITS['sent-bytes'] / 1e6} MB`],
])('the text of stage %i states the limit that is graded: %s', (stage, limit) => {
  expect(loadStageText(stage, 'en').requirements.join(' ')).toContain(limit);
});

test('a crash during a fetch gives the next role its own 2 s', () => {
  const [stage, , ...edits] = OTHER_DESIGNS.find(([, design]) => design.startsWith('is silent'))!;
  const read = { do: 'read', crashes: [{ at: 'change', later: 1, nodes: ['n3'] }] } satisfies Step;
  return withGrader({ stage, edits }, async (grader) => {
    const outcome = await grader.run({ stage, seed: 1, steps: [elect('n1', 'n3'), ONE, elect('n1'), read] });
    expect([outcome.crashes, outcome.failure?.kind]).toEqual([1, undefined]);
  });
});
