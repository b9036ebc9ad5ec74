import { expect, test } from 'vitest';
import type { LabRunData, VerdictRow } from '../run-data.ts';
import { loadQuestions } from './load-questions.ts';
import { questionMarkdown } from './question-markdown.ts';
import { quotedRun } from './recorded.ts';

const { written: questions, recorded = [] } = loadQuestions();
const question = questions.find(({ id }) => id === 'consume-once')!;
const recording = recorded.find(({ lab }) => lab === 'dedup')!;
const local = { ...recording, isExcerpt: undefined, wasMachineBusy: undefined };

const withRows = (change: Partial<VerdictRow>) =>
  local.verdicts.map((row) => (row.claim === 'C73' ? { ...row, ...change } : row));

function pageAfter(change: Partial<LabRunData>) {
  const runs = new Map([...recorded, quotedRun({ ...local, ...change }, recording)].map((run) => [run.lab, run]));
  return questionMarkdown(question, { language: 'en', question, questions, runs });
}

test('a complete local run replaces the recording of its lab', () => {
  expect(quotedRun(local, recording)).toBe(local);
});

test.each<[string, Partial<LabRunData>]>([
  ['an inconclusive claim', { verdicts: withRows({ verdict: 'inconclusive', claimVerdict: 'inconclusive' }) }],
  ['a claim that did not run', { verdicts: local.verdicts.filter(({ claim }) => claim !== 'C73') }],
  ['no measurements on a busy machine', { wasMachineBusy: true, figures: {}, charts: {} }],
])('a question keeps its text after a run with %s, and says that its results are recorded', (_, change) => {
  const source = /^- `dedup` \(recorded on .* · \[the latest run\]/m;
  expect(pageAfter(change)).toMatch(source);
  expect(pageAfter(change).replace(source, '- [dedup]').replaceAll('.recorded.svg', '.svg')).toBe(pageAfter({}));
});

test('a question does not hide a violation that a busy machine found', () => {
  const verdicts = withRows({ expected: 'holds', verdict: 'violated', claimVerdict: 'inconclusive' });
  expect(pageAfter({ verdicts, wasMachineBusy: true })).toContain('**Inconclusive** in the last run');
});

test.each<Record<string, string>>([{ consumers: '1' }, {}])(
  'a question quotes nothing from a run with the parameters %j',
  (parameters) => {
    const verdicts = withRows({ expected: 'holds', verdict: 'violated', claimVerdict: 'refuted' });
    expect(pageAfter({ parameters, verdicts, figures: {}, charts: {}, code: {} })).toBe(
      pageAfter({ wasMachineBusy: true }),
    );
  },
);
