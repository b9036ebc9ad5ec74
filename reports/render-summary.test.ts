/** Tests what a report and the front page say about a run with the user's values. */
import { expect, test } from 'vitest';
import { languages } from './language/languages.ts';
import { reportWords } from './language/report-words.ts';
import { wordsOf } from './language/words.ts';
import { MAIN_LABS } from './main-labs.ts';
import { findingsHtml } from './page/findings-html.ts';
import { frontHtml } from './page/front-html.ts';
import { renderEvidence } from './render-evidence.ts';
import type { LabRunData } from './run-data.ts';
import { loadQuestions } from './study/load-questions.ts';
import { loadReference } from './study/reference.ts';

const { written, recorded } = loadQuestions();
const local = recorded.map(({ isExcerpt: _, ...run }) => run);
const ordering = local.find(({ lab }) => lab === 'ordering')!;
const ownFile = { parameters: { queues: '1' }, settings: { input: '<b>.csv (2 records, 3a5285e4)' } };

function reportOf(change: Partial<LabRunData>, language: 'en' | 'zh' = 'en'): string {
  const report = renderEvidence({ ...ordering, ...change }, language, written, ({ name }) => name);
  return report.split(`## ${reportWords[language].appendix}`)[0]!;
}

test('a report states the parameters and the input file before its finding', () => {
  expect(reportOf(ownFile)).toContain('Parameters: `queues=1`\n\nRecords: `<b>.csv`\n\n## Finding');
  expect(reportOf({ parameters: { queues: '1' } })).toContain('Parameters: `queues=1`\n\n## Finding');
});

test.each(languages)('%s: a run with parameters has no pinned story and no trap', (language) => {
  for (const fixedText of [reportWords[language].pinnedStory, wordsOf(language).trap]) {
    expect(reportOf({}, language)).toContain(fixedText);
    expect(reportOf(ownFile, language)).not.toContain(fixedText);
  }
});

test('a report shows the diff of the fix, and ends with the commands to try next', () => {
  const excerpt = (text: string) => ({ path: 'app.ts', language: 'ts', text });
  const report = reportOf({
    code: { pool: excerpt('any();'), keyed: excerpt('byKey();') },
    diff: { bug: 'pool', fix: 'keyed' },
    next: [{ question: { en: 'And one?', zh: '一个呢？' }, command: 'mqlab --set queues=1' }],
  });
  expect(report).toContain('```diff\n- any();\n+ byKey();\n```');
  expect(report).toMatch(/And one\?\n\n```sh\nmqlab --set queues=1\n```\s*$/);
  expect(reportOf({ diff: undefined, next: undefined, pipeline: undefined })).not.toMatch(/## (The bug|Try|On a)/);
});

test.each(languages)('%s: the front page opens with four findings, but never with recorded ones', (language) => {
  const opening = (runs: readonly LabRunData[]): string =>
    frontHtml([], loadReference(), runs, language).split('class="opening"')[0]!;
  expect(opening(local).match(/(?<=report\.)\w+/g)).toEqual(MAIN_LABS);
  expect(opening(local)).toContain(ordering.summary![language].results[0]!.text);
  expect(opening(recorded)).not.toContain('latest-findings');
});

test('a finding has the parameters of its run, and an unexpected verdict replaces its headline', () => {
  const verdicts = ordering.verdicts.map((row) => ({ ...row, verdict: 'violated' as const }));
  const html = findingsHtml([{ ...ordering, ...ownFile, verdicts }], 'en');
  expect(html).toMatch(/did not come out as expected.*queues=1.*&lt;b&gt;\.csv.*lab run dedup backlog capacity/s);
});
