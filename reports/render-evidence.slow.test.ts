/** Tests the lesson and the evidence of a lab that has no text template. */
import { expect, test } from 'vitest';
import { renderReports } from './build.ts';
import { priceTable } from './render-lab.ts';
import { headlineOf } from './render-summary.ts';
import type { Figure, LabRunData, VerdictRow } from './run-data.ts';
import { loadQuestions } from './study/load-questions.ts';
import { hostileRun, orderingRun } from './test/fixture.ts';

const run: LabRunData = {
  ...orderingRun,
  text: {},
  title: 'Ordering with parallel workers',
  claims: orderingRun.claims.map((claim) => ({ ...claim, zh: `${claim.id} 的中文` })),
};
const questions = loadQuestions();
const files = renderReports([run], { questions });
const headingsOf = (file: string) =>
  files
    .get(file)!
    .replace(/^```[\s\S]*?^```/gm, '')
    .match(/^##? .*$/gm);

test('a lab has a lesson and its evidence, in English and Chinese', () => {
  expect(headingsOf('ordering.md')!.join(' ')).toBe(
    '# Ordering with parallel workers ## What happens ## The fix ## Result ## Limits ## Try next',
  );
  expect(headingsOf('ordering.zh.md')!.join(' ')).toBe(
    '# 多线程消费时的顺序 ## 事情的经过 ## 怎么修 ## 实验结果 ## 局限 ## 接下来试试',
  );
  expect(headingsOf('ordering.evidence.md')!.slice(1).join(' ')).toBe(
    '## Finding ## Limits ## Verdicts ## Counterexamples ## Measurements ## Replay',
  );
  expect(files.get('ordering.evidence.zh.md')).toContain('> **✔ C74 · 成立**\n>\n> C74 的中文');
});

test('the evidence has every claim, limit and replay command, and the lesson has one chart', () => {
  const [lesson, evidence] = [files.get('ordering.md')!, files.get('ordering.evidence.md')!];
  expect(lesson.match(/^!\[/gm)).toHaveLength(1);
  expect(lesson).toContain('order 17');
  expect(lesson).not.toMatch(/--replay|C74/);
  for (const { replay, claim } of run.verdicts) expect(evidence).toMatch(new RegExp(`${claim} · .*${replay}`, 's'));
  for (const limit of run.limits) expect(evidence).toContain(limit);
});

test('the report’s prewritten finding is replaced with a warning if a verdict is not as expected', () => {
  const findingWith = (verdict: (row: VerdictRow) => VerdictRow['verdict']): string => {
    const verdicts = run.verdicts.map((row) => ({ ...row, verdict: verdict(row) }));
    return headlineOf({ ...run, lab: 'auto-commit', verdicts }, 'en');
  };
  expect(findingWith(({ expected }) => expected)).toContain('Auto-commit loses orders');
  expect(findingWith((row) => (row.claim === 'C74' ? 'inconclusive' : row.expected))).toBe(
    '**This run did not come out as expected.**',
  );
});

test('the page has a summary of each lab that was not run, and the questions link to it', () => {
  const page = files.get('index.html')!;
  expect(files.has('dedup.md')).toBe(false);
  expect(page).toContain('href="#report.dedup"');
  expect(page).toContain('id="report.dedup"');
});

test.each(['.md', '.zh.md'])('the two %s files have every chart, and link only to files that exist', (suffix) => {
  const text = `${files.get(`ordering${suffix}`)}${files.get(`ordering.evidence${suffix}`)}`;
  const links = [...text.matchAll(/\]\(([^)]+)\)/g)].map(([, link]) => link!);
  expect(links.filter((link) => !files.has(link))).toEqual([]);
  expect(links.filter((link) => /^charts\/ordering\.(?!witness)/.test(link))).toHaveLength(
    Object.keys(run.charts).length,
  );
  expect(links.find((link) => /^\d/.test(link))).toMatch(/^06-order\./);
});

test('index.html links to a lab’s report in each language, with one anchor for "report.NAME" and one for the lab’s name', () => {
  const page = files.get('index.html')!;
  for (const prefix of ['', 'zh.']) {
    expect(page).toContain(`href="#${prefix}report.ordering"`);
    expect(page).toContain(`href="#${prefix}evidence.ordering"`);
    for (const id of ['report.ordering', 'evidence.ordering', 'ordering'])
      expect(page.split(` id="${prefix}${id}"`)).toHaveLength(2);
  }
});

test('a lab and a study question with the same name get different HTML ids', () => {
  const namesake = { ...run, lab: 'rebalance' };
  const page = renderReports([namesake], { questions }).get('index.html')!;
  const ids = [...page.matchAll(/ id="([^"]*rebalance)"/g)].map(([, id]) => id);
  expect(ids.sort()).toEqual(
    ['', 'zh.'].flatMap((prefix) =>
      ['evidence.', 'practice.', '', 'report.', 'run.'].map((kind) => `${prefix}${kind}rebalance`),
    ),
  );
  expect(page).toContain('href="#report.rebalance"');
});

test('script tags, images and javascript: links in run data are escaped in index.html', () => {
  const page = renderReports([{ ...hostileRun(), text: {} }]).get('index.html')!;
  expect(page.match(/<script/g)).toHaveLength(1);
  expect(page).not.toMatch(/<img|href="javascript/i);
});

test('the cost table says "within the noise" if the ranges before and after a fix overlap, and otherwise shows the change', () => {
  const rate = (value: number): Figure => ({ value, min: value - 5, max: value + 5, unit: 'ms', label: 'measured' });
  const changeTo = (after: number): string =>
    priceTable({
      ...run,
      figures: { before: rate(100), after: rate(after) },
      price: [{ metric: 'latency', before: 'before', after: 'after' }],
    });
  expect(changeTo(108)).toContain('within the noise');
  expect(changeTo(120)).toContain('+20');
});
