import { storyRunOf } from '@mqlab/reports/story/story-run.ts';
import { loadQuestions } from '@mqlab/reports/study/load-questions.ts';
import { beforeAll, expect, test } from 'vitest';
import { loadLab } from '../../kit/registry.ts';
import { start } from './lab-program.ts';
import { playMoments, playStory, replay, type StoryRequest } from './story-run.ts';

const question = loadQuestions().written.find(({ id }) => id === 'consume-once')!;
const run = storyRunOf(question.story!, 'failure', question.texts.en, 'en');
const { token } = run;
const told = run.scripts[0]!.narration;
const wish: StoryRequest = { ...run, language: 'en' };

// Loading these modules is slow, so do it once.
beforeAll(() => Promise.all([loadLab('dedup'), import('@mqlab/core/sim-cluster/start-node.ts')]));

test('a story that is run is the one that was written, with a scene for each step', async () => {
  const story = await playStory(wish, loadLab);
  expect(story.steps.map(({ text }) => text)).toEqual(told.steps.map(({ text }) => text));
  expect(story).toMatchObject({ held: false, outcome: told.outcome });
  expect((await replay(story.token, loadLab)).historyHash).toBe(story.historyHash);

  const scenes = story.steps.map(({ scene }) => scene);
  const crash = story.steps.findIndex(({ isFault }) => isFault);
  const consumerAt = (at: number) => scenes[at]!.people.find(({ id }) => id === 'c1')!;
  expect(scenes[0]!.partitions[0]!.replicas[0]!.records).toMatchObject([{ offset: 0, value: 'order 17' }]);
  expect(consumerAt(crash - 1)).toMatchObject({ state: 'up', inHand: [{ value: 'order 17' }] });
  expect(consumerAt(crash)).toMatchObject({ state: 'down', inHand: [] });
  expect(story.end.stores).toEqual([
    { kind: 'work', rows: [] },
    { kind: 'redis', rows: [{ value: 'order 17', key: null }] },
  ]);
  expect(scenes.at(-1)!.harmed).toEqual({});
  expect(story.end.harmed).toEqual({ 'order 17': ['unpaid'] });
});

test('another way to consume, and another moment of the crash, come out as the checkers say', async () => {
  const cured = await playStory({ ...wish, scenario: 'unique' }, loadLab);
  expect(cured).toMatchObject({ held: true, outcome: question.story!.fix.outcome.en });
  const idLast = await playStory({ ...wish, scenario: 'check-process-set', moment: 3 }, loadLab);
  expect(idLast.held).toBe(false);
  expect(idLast.end.harmed).toEqual({ 'order 17': ['paid-twice'] });

  const moments = [];
  for await (const moment of playMoments(wish, loadLab)) if (moment !== null) moments.push(moment);
  expect(moments.map(({ held }) => held)).toEqual([true, true, false, true, true]);
  expect(moments.map(({ isOriginal }) => isOriginal)).toEqual([false, false, true, false, false]);
  expect(moments[2]!.after).toContain('writes the id of order 17');
});

test('the program answers by the question’s number, and says what went wrong', async () => {
  const answers: unknown[] = [];
  const receive = start({ post: (answer) => answers.push(answer), loadLab });
  await Promise.all([
    receive({ id: 1, kind: 'replay', token: 'mq1.no' }),
    receive({ id: 2, kind: 'story', wish: { ...wish, scenario: 'no such' } }),
    receive({ id: 3, kind: 'replay', token }),
  ]);
  expect(answers).toMatchObject([
    { id: 1, kind: 'failed', why: expect.stringContaining('Invalid replay token') },
    {
      id: 2,
      kind: 'failed',
      why: expect.stringContaining('Lab dedup has no scenario "no such". Available scenarios: insert,'),
    },
    { id: 3, kind: 'replay', historyHash: expect.stringMatching(/^[0-9a-f]{64}$/) },
  ]);
});
