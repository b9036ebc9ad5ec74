/** Tests the generated report of a lab that has no text template. */
import { expect, test } from 'vitest';
import { renderReports } from './build.ts';
import { priceTable } from './render-lab.ts';
import type { Figure, LabRunData } from './run-data.ts';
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
const headingsOf = (file: string) => files.get(file)!.match(/^##? .*$/gm);

test('a report has verdicts, counterexamples, measurements and method, in both languages', () => {
  expect(headingsOf('ordering.md')).toEqual([
    '# Ordering with parallel workers',
    '## Verdicts',
    '## Counterexamples',
    '## Measurements',
    '## Method',
  ]);
  expect(headingsOf('ordering.zh.md')).toEqual([
    '# 多线程消费时的顺序',
    '## 结论',
    '## 反例',
    '## 测量结果',
    '## 方法',
  ]);
  expect(files.get('ordering.zh.md')).toContain('> **✔ C74 · 成立**\n>\n> C74 的中文');
});

test.each(['ordering.md', 'ordering.zh.md'])('%s has every chart, and links only to files that exist', (file) => {
  const links = [...files.get(file)!.matchAll(/\]\(([^)]+)\)/g)].map(([, link]) => link!);
  expect(links.filter((link) => !files.has(link))).toEqual([]);
  expect(links.filter((link) => /^charts\/ordering\.(?!witness)/.test(link))).toHaveLength(
    Object.keys(run.charts).length,
  );
  expect(links.find((link) => /^\d/.test(link))).toMatch(/^06-order\./);
});

test('the page links a question to the report in its language', () => {
  const page = files.get('index.html')!;
  for (const id of ['ordering', 'zh.ordering']) {
    expect(page).toContain(`href="#${id}"`);
    expect(page.split(` id="${id}"`)).toHaveLength(2);
  }
});

test('hostile text stays text in both languages', () => {
  const page = renderReports([{ ...hostileRun(), text: {} }]).get('index.html')!;
  expect(page.match(/<script/g)).toHaveLength(1);
  expect(page).not.toMatch(/<img|href="javascript/i);
});

test('a difference between overlapping ranges is not reported as a change', () => {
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
