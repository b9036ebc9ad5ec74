import { renderEvidence } from '@mqlab/reports/render-evidence.ts';
import type { Measurement, VerdictRow } from '@mqlab/reports/run-data.ts';
import { loadQuestions } from '@mqlab/reports/study/load-questions.ts';
import { orderingRun } from '@mqlab/reports/test/fixture.ts';
import { expect, test } from 'vitest';
import { labResult, lessonOf } from './lab-result.ts';
import { summaryTable, totalLine } from './lab-summary.ts';

const broken = {
  ...orderingRun.verdicts[0]!,
  scenario: 'any free worker',
  variant: 'before',
  findings: ['KEY-ORDER'],
  expected: 'violated',
  verdict: 'violated',
} as const;
const bodyOf = (...verdicts: VerdictRow[]) =>
  labResult({ ...orderingRun, verdicts })
    .split('\n\n')
    .slice(1)
    .join('|')
    .replace(/\s+/g, ' ');

test('lab output prints a scenario once for all clients, under "Failures reproduced" or "No violation found"', () => {
  expect(bodyOf(broken, { ...broken, client: 'kafkajs 2.2.4' })).toBe(
    'Failures reproduced - any free worker → processed out of order',
  );
  expect(bodyOf({ ...broken, expected: 'holds', verdict: 'holds', runs: 60 })).toBe(
    'No violation found - any free worker (60 runs)',
  );
  for (const line of labResult(orderingRun).split('\n')) expect(line.length).toBeLessThanOrEqual(80);
});

test('lab output marks a scenario UNEXPECTED with the expected result, or INCONCLUSIVE with the fault that never fired', () => {
  expect(bodyOf({ ...broken, verdict: 'holds', runs: 1200 })).toBe(
    'UNEXPECTED - any free worker → holds in 1,200 runs. Expected a violation. A higher --runs may find it.',
  );
  expect(bodyOf({ ...broken, expected: 'holds' })).toBe(
    'UNEXPECTED - any free worker → processed out of order. Expected no violation.',
  );
  const exercised = [{ goal: 'fault:crash-app', reached: 0, of: 1 }];
  expect(bodyOf({ ...broken, verdict: 'inconclusive', runs: 1, exercised })).toBe(
    'INCONCLUSIVE - any free worker (1 run). Never exercised: fault:crash-app.',
  );
});

test('lab output shows the verdict on a benchmarked claim, and adds the measurement only if it is unexpected or skipped', () => {
  const textOf = (outcome: Measurement['outcome'], found: Measurement['found'], verdict: VerdictRow['verdict']) => {
    const measurement: Measurement = { outcome, found, expected: ['refuted'], basis: 'measured', detail: '2× faster' };
    const expected = outcome === 'skipped' ? 'inconclusive' : 'measured';
    return bodyOf({ ...broken, claim: 'C22', scenario: 'It is faster.', measurement, expected, verdict });
  };
  expect(textOf('as expected', 'refuted', 'measured')).toBe(
    'Measured claims - C22 refuted (measured): "It is faster."',
  );
  expect(textOf('differs', 'confirmed', 'violated')).toBe(
    'UNEXPECTED - C22 confirmed (measured): "It is faster." Expected refuted. Result: 2× faster',
  );
  expect(textOf('inconclusive', 'inconclusive', 'inconclusive')).toMatch(/^INCONCLUSIVE - C22 inconclusive/);
  expect(textOf('skipped', 'not measurable here', 'inconclusive')).toBe(
    'Measured claims - C22 skipped: "It is faster." Reason: 2× faster',
  );
});

test('the summary table has one row per lab, and counts unexpected, inconclusive and skipped results and errors', () => {
  const held = { ...broken, expected: 'holds', verdict: 'holds' } as const;
  const labOf = (lab: string, ...verdicts: VerdictRow[]) => ({ ...orderingRun, lab, verdicts });
  const odd = labOf('odd', held, { ...broken, verdict: 'holds' }, { ...held, verdict: 'inconclusive' });
  expect(summaryTable([labOf('fine', broken, broken, held), odd], ['crashed'], new Map([['fine', 2]]))).toBe(
    [
      'LAB      REPRODUCED  HELD  MEASURED  RESULT',
      'fine              2     1         0  as expected (2 skipped)',
      'odd               0     1         0  1 UNEXPECTED, 1 INCONCLUSIVE',
      'crashed           -     -         -  ERROR',
      '',
      'For details, run one lab or add --verbose.',
    ].join('\n'),
  );
  expect(totalLine(odd.verdicts, 2.2)).toBe('3 verdicts in 2 s: at least one is unexpected.');
  expect(totalLine([broken], 0)).toBe('1 verdict in 0 s: all as expected.');
  expect(totalLine([broken], 0, 'en', 3)).toBe('1 verdict in 0 s: INCOMPLETE, because 3 labs ended with an error.');
});

test('lessonOf() extracts the "Trap:" paragraph of a lab report as plain text, or returns null if there is none', () => {
  const { written, recorded } = loadQuestions();
  const lessons = new Map(
    recorded.map((run) => [run.lab, lessonOf(renderEvidence(run, 'en', written, ({ name }) => `${name}.md`))]),
  );
  expect(lessons.get('dedup')).toContain('Trap: An id in Redis is not atomic');
  const found = [...lessons.values()].filter((lesson) => lesson !== null);
  expect(found.length).toBeGreaterThan(10);
  for (const lesson of found) expect(lesson).toMatch(/^Trap: [^*`]{40,300}\.$/);
  expect(lessonOf('# Nothing')).toBeNull();
});

test('without a "Trap:" paragraph, lessonOf() returns the first sentence of the short answer and the one with bold text', () => {
  const page = '### The 30-second answer\n\nIt can fail. Here is why. Use a **unique** `id`.\n\n## 2 Verdicts';
  expect(lessonOf(page)).toBe('It can fail. Use a unique id.');
});
