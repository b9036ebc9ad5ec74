import { readdirSync } from 'node:fs';
import { widthOf } from '@mqlab/core/support/wrap.ts';
import { expect, test } from 'vitest';
import { lanesOf } from '../../check/service/report/lanes.ts';
import type { StoryLine } from '../../check/service/result.ts';
import { judgeAgain } from '../../check/service/saved/judge-again.ts';
import { DIRECTORY, kept } from '../../check/service/saved/test/kept.ts';
import { diagramLines } from './diagram.ts';
import { LANGS } from './text.ts';

function step(from: string, label: string, more: Partial<StoryLine> = {}): StoryLine {
  return { text: label, from, label, isFault: false, ...more };
}

test('a step is an arrow or a note, and a label that is wider than its arrow is above it', () => {
  const story = [
    step('实例 1', '拉取 a-1', { to: 'Kafka' }),
    step('实例 1', 'POST /shipments', { to: 'API', times: 2 }),
    step('实例 1', '请求被延迟'),
    step('', 'a-1 丢了'),
  ];
  expect(diagramLines(lanesOf(story, 'zh'), story, 53)).toEqual([
    '           Kafka          实例 1            API',
    '  1.         |<- 拉取 a-1 ---|               |',
    '  2.         |             POST /shipments (x2)',
    '             |               |-------------->|',
    '  3.         |        [ 请求被延迟 ]         |',
    '  4.                   [ a-1 丢了 ]',
  ]);
});

test.for(LANGS)('the diagram of every kept history fits in 80 columns, with straight lifelines (%s)', (lang) => {
  // A story with one participant has no diagram.
  const stories = readdirSync(DIRECTORY)
    .flatMap((file) => judgeAgain(kept(file.replace('.json', '')), lang).violations.map(({ story }) => story))
    .filter((story) => lanesOf(story, lang).length > 1);
  expect(stories.length).toBeGreaterThan(20);
  for (const story of stories) {
    const lanes = lanesOf(story, lang);
    const lines = diagramLines(lanes, story, 80);
    expect(lines.flatMap((line) => /^ *(\d+)\. /.exec(line)?.[1] ?? []).map(Number)).toEqual(
      story.map((_, at) => at + 1),
    );
    expect(Math.max(...lines.map(widthOf))).toBeLessThanOrEqual(80);
    const columns = lines.flatMap((line) =>
      [...line.matchAll(/\|/g)].map(({ index }) => widthOf(line.slice(0, index))),
    );
    expect(new Set(columns).size).toBe(lanes.length);
  }
});

test("a service's text cannot move the cursor or overflow a line", () => {
  const story = [step('实例 1', `\u001b[2J\n${'x'.repeat(300)}${'宽'.repeat(60)}`, { to: 'A'.repeat(90) })];
  const lines = diagramLines(lanesOf(story), story, 40);
  expect(lines.join('')).toContain('\\x1b[2J\\n');
  expect(Math.max(...lines.map(widthOf))).toBeLessThanOrEqual(40);
});

test('there is no diagram without two participants, or if the terminal is too narrow for them', () => {
  const story = [step('Instance 1', 'fetch', { to: 'Kafka' })];
  expect([diagramLines([], [step('', 'slow')], 80), diagramLines(lanesOf(story), story, 12)]).toEqual([[], []]);
});
