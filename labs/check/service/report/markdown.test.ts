import MarkdownIt from 'markdown-it';
import { expect, test } from 'vitest';
import { QUESTIONS } from './advice.ts';
import { backgroundOf } from './background.ts';
import { markdownOf } from './markdown.ts';
import { reportFiles } from './report.ts';
import { HOSTILE, resultWith } from './test/results.ts';

const summaryWith = (text: string) => reportFiles(resultWith('fail', text), 'check').get('check.md')!;

test('the job summary has the verdict, what to do, the gaps, the guarantees and accepted findings, in order', () => {
  const summary = summaryWith('balance');
  const starts = [
    '# FAIL: balance duplicated',
    '**Likely cause:**',
    '**Fix:**',
    '**Other faults:** It also failed',
    '**Next step:** Fix',
    '**Gap:** This is shard 1/4',
    '| Effect',
    '**Accepted:** lost in audit',
    '**Caution:** An entry covers every cause',
  ];
  const blocks = summary.split('\n\n');
  expect(starts.map(({ length }, at) => blocks[at]!.slice(0, length))).toEqual(starts);
  expect(summary).toContain('| ⚠️ at most once so far |\n| balance | balance | exactly once | ❌ duplicated: order-7 |');
  expect(summary).toContain('- { kind: duplicated, effect: "balance", reason: "" }');
});

test("the job summary has no link or image, and a user's text adds no element where raw HTML is allowed", () => {
  const tagsWith = (text: string) => new MarkdownIt({ html: true }).render(summaryWith(text)).match(/<\/?\w+/g)!;
  expect(tagsWith(HOSTILE)).toEqual(tagsWith('balance'));
  expect(tagsWith('balance').filter((tag) => ['<a', '<img'].includes(tag))).toEqual([]);
});

test.for(QUESTIONS)('the background for %s is complete without the study guide', (question) => {
  const text = markdownOf(backgroundOf(question));
  expect(text).toMatch(/\n> .{100,}\n\n\*\*Common mistake\.\*\* .{20,}/);
  expect(text).not.toMatch(/\{\{|\]\(/);
});
