/** Replays the pinned runs of every story, and checks the story against their histories. */

import { choicesOf } from '@mqlab/reports/story/story-run.ts';
import { type StorySide, storySides, type WrittenStory } from '@mqlab/reports/story/written-story.ts';
import { loadQuestions } from '@mqlab/reports/study/load-questions.ts';
import { describe, expect, test } from 'vitest';
import { parseReplayToken } from '../kit/engine/replay-token.ts';
import { runToken } from '../kit/engine/run-token.ts';
import { loadLab } from '../kit/registry.ts';
import { bindSteps } from '../kit/story/events.ts';

const stories = loadQuestions().written.flatMap(({ name, story, texts }) =>
  story === undefined ? [] : [{ name, story, choices: choicesOf(texts.en) }],
);
const eventsOf = (story: WrittenStory, side: StorySide) => story[side].steps.map(({ events }) => events);

describe.each(stories)('$name', { timeout: 60_000 }, ({ story, choices }) => {
  test.each(storySides)('every step of the %s occurs in its pinned history', async (side) => {
    const { token, scenario, steps, anomaly } = story[side];
    const { history, historyHash, outcome } = await runToken(token, loadLab);
    expect(parseReplayToken(token)).toMatchObject({ lab: story.lab, scenario, history: historyHash.slice(0, 12) });
    const firstMissing = steps[bindSteps(history, eventsOf(story, side)).length];
    expect(firstMissing).toBeUndefined();
    if (side === 'failure') expect(outcome.violations).toContain(anomaly);
    else expect([outcome.status, anomaly]).toEqual(['valid', 'none']);
  });

  test('the fix runs the same plan, and its marked step does not occur in the failure', async () => {
    const [failure, fix] = storySides.map((side) => parseReplayToken(story[side].token));
    expect([fix!.plan, fix!.seed]).toEqual([failure!.plan, failure!.seed]);
    const marked = story.fix.steps.findIndex(({ isMarked }) => isMarked);
    const { history } = await runToken(story.failure.token, loadLab);
    expect(bindSteps(history, eventsOf(story, 'fix')).length).toBeLessThanOrEqual(marked);
  });

  test('every scenario that the reader can select accepts the plan', async () => {
    for (const [scenario] of choices) {
      const { outcome } = await runToken(story.failure.token, loadLab, { scenario });
      expect(outcome.status, scenario).not.toBe('unknown');
    }
  });
});
