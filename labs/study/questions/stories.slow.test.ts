/** Replays the pinned runs of every story, and checks the story against their histories. */

import { choicesOf } from '@mqlab/reports/story/story-run.ts';
import { type StorySide, storySides, type WrittenStory } from '@mqlab/reports/story/written-story.ts';
import { loadQuestions } from '@mqlab/reports/study/load-questions.ts';
import { ownStory } from '@mqlab/reports/study/report-outlines.ts';
import { describe, expect, test } from 'vitest';
import { labNames } from '../../kit/catalog/directories.ts';
import type { CheckerName } from '../../kit/checkers/finding.ts';
import { parseReplayToken } from '../../kit/engine/replay-token.ts';
import { runToken } from '../../kit/engine/run-token.ts';
import { loadLab } from '../../kit/registry.ts';
import { bindSteps } from '../../kit/story/events.ts';
import type { UserPlan } from '../../kit/user-lab/plan.ts';
import { ANOMALY_OF, outcomesOf } from '../playground/engine/outcomes.ts';

const ofQuestions = loadQuestions().written.flatMap(({ name, story, texts }) =>
  story === undefined ? [] : [{ name, story, choices: choicesOf(texts.en) }],
);
const stories = [...ofQuestions];
for (const name of labNames()) {
  const story = ownStory(name);
  if (story !== undefined) stories.push({ name, story, choices: [] });
}
const eventsOf = (story: WrittenStory, side: StorySide) => story[side].steps.map(({ events }) => events);

// A lesson shows its story whole.
test.each(ofQuestions)(
  'the failure of question $name has a step at which the reader is asked to predict the outcome',
  ({ story }) => {
    expect(story.failure.predictAfter).toBeGreaterThan(0);
  },
);

describe.each(stories)('the walkthrough of $name', ({ story, choices }) => {
  test.each(storySides)(
    'every written step of the %s occurs in the history that its replay token produces, with the stated outcome',
    async (side) => {
      const { token, scenario, steps, anomaly } = story[side];
      const { history, historyHash, outcome } = await runToken(token, loadLab);
      expect(parseReplayToken(token)).toMatchObject({ lab: story.lab, scenario, history: historyHash.slice(0, 12) });
      const firstMissing = steps[bindSteps(history, eventsOf(story, side)).length];
      expect(firstMissing).toBeUndefined();
      if (side === 'failure') expect(outcome.violations).toContain(anomaly);
      else expect([outcome.status, anomaly]).toEqual(['valid', 'none']);
      if (story[side].predictAfter === undefined) return;
      // The grade of a prediction must agree with the story's closing sentence.
      const ofFix = /\bduplicate\b/.test(story.fix.outcome.en) ? 'duplicated' : 'fine';
      const expected = side === 'fix' ? ofFix : (ANOMALY_OF[anomaly as CheckerName] ?? 'lost');
      const isStale = /\bstale\b|stays cached/.test(story[side].outcome.en);
      const isBlocked = /\bwaited for\b/.test(story[side].outcome.en);
      const said = isStale ? 'stale' : isBlocked ? 'blocked' : expected;
      expect(outcomesOf({ history, outcome }, story.lab)).toEqual([said]);
    },
  );

  test('the fix uses the same inputs, faults and seed as the failure, and its highlighted step does not occur in the failure', async () => {
    const [failure, fix] = storySides.map((side) => parseReplayToken(story[side].token));
    expect([fix!.plan, fix!.seed]).toEqual([failure!.plan, failure!.seed]);
    const marked = story.fix.steps.findIndex(({ isMarked }) => isMarked);
    const { history } = await runToken(story.failure.token, loadLab);
    expect(bindSteps(history, eventsOf(story, 'fix')).length).toBeLessThanOrEqual(marked);
  });

  test('the highlighted step of a lab file is a fault without which the run passes, or is absent with the fix', async () => {
    const { token, steps } = story.failure;
    const { plan, input } = parseReplayToken(token) as { plan: UserPlan; input: string };
    // `causes.slow.test.ts` has the scenarios with their own plans.
    if (input !== '') return;
    const marked = steps.findIndex(({ isMarked }) => isMarked);
    const fault = plan.faults.findLast(({ kind }) =>
      steps[marked]!.events.some((each) => each.startsWith(`fault ${kind}`)),
    );
    if (fault === undefined) {
      const { history } = await runToken(story.fix.token, loadLab);
      expect(bindSteps(history, eventsOf(story, 'failure')).length).toBeLessThanOrEqual(marked);
    } else {
      const without = { ...plan, faults: plan.faults.filter((each) => each !== fault) };
      expect((await runToken(token, loadLab, { plan: without })).outcome.status).toBe('valid');
    }
  });

  test('every alternative that the reader can select gives a definite result with the same inputs and faults', async () => {
    for (const [scenario] of choices) {
      const { outcome } = await runToken(story.failure.token, loadLab, { scenario });
      expect(outcome.status, scenario).not.toBe('unknown');
    }
  });
});
