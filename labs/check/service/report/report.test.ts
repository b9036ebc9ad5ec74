import { expect, test } from 'vitest';
import type { ServiceResult } from '../result.ts';
import { junitOf } from './junit.ts';
import { reportFiles } from './report.ts';
import { summaryLines } from './summary.ts';
import { headline, limitsLine } from './wording.ts';

const step = (text: string, to: string) => ({ text, from: 'Instance 1', to, label: text, isFault: false });
/** Has only the fields of release 3f08882. */
const RELEASED = {
  verdict: 'fail',
  violations: [
    {
      ...{ kind: 'lost', ids: ['order-1'], fault: 'kill-before@DB#1', reproduced: 3, attempts: 3, messages: 1 },
      ...{ replay: 'mqc1.0.x', cause: 'A cause.', fix: 'A fix.', question: 'lost' },
      story: [step('It sent a request.', 'SPRING_DATASOURCE_URL_OF_THE_LEDGER')],
    },
  ],
  ...{ faults: { tried: 1, total: 2 }, seconds: 1, service: 'billing.py', expect: 'exactly-once', ordered: false },
  ...{ client: null, reason: null, runs: [], points: {}, outOfReach: [], starts: 2 },
  time: { startup: 0, faults: 0, other: 1 },
} as unknown as ServiceResult;

const outputsOf = (result: ServiceResult) => [
  summaryLines(result, 'report').join('\n'),
  junitOf(result),
  ...reportFiles(result, 'check').values(),
];

test('a result with only the fields of release 3f08882 renders as terminal text, JUnit, Markdown, HTML and SVG', () => {
  for (const text of outputsOf(RELEASED)) expect(text).toContain('billing.py lost order-1');
});

test('the SVG sequence diagram does not truncate a long dependency name', () => {
  expect(reportFiles(RELEASED, 'check').get('check-lost.svg')).toContain('>SPRING_DATASOURCE_URL_OF_THE_LEDGER<');
});

test('the guarantee table says "Per sequence" if each entity gets several messages', () => {
  const effects = [{ name: 'orders', perMessage: '+3', expected: 'exactly-once', observed: 'exactly once' }] as const;
  const headerOf = (more: object) => /Effect +(Per \w+)/.exec(outputsOf({ ...RELEASED, effects, ...more })[0]!)?.[1];
  expect([headerOf({}), headerOf({ sequenceLength: 3 })]).toEqual(['Per message', 'Per sequence']);
});

test('HTML and terminal escape codes in statements, log lines and effect names are escaped in the reports', () => {
  const hostile = '<script>x</script> ``` ]]> \u001b[2J | [a](b)';
  const [terminal, ...files] = outputsOf({
    ...RELEASED,
    commands: [hostile],
    points: { 'DB#1': hostile },
    effects: [{ name: hostile, perMessage: hostile, expected: 'exactly-once', observed: hostile }],
    warnings: [{ kind: 'poison', text: hostile, fix: '' }],
    violations: [{ ...RELEASED.violations[0]!, log: [hostile], story: [step(hostile, 'DB')] }],
  });
  const [junit, , html, svg] = files;
  for (const text of [terminal, ...files]) expect(text).not.toContain('\u001b');
  for (const text of [junit, html, svg]) expect(text).not.toMatch(/<script|]]>|<a href="b"/);
  expect(html).toContain('&lt;script&gt;x');
});

const WARNED: ServiceResult = {
  ...RELEASED,
  violations: [],
  warnings: (['poison', 'old-client'] as const).map((kind) => ({ kind, text: 'A risk.', fix: 'A fix.' })),
  runs: [
    { fault: 'broker-outage@idle', kind: 'broker-outage', description: '', outcome: 'pass', seconds: 1 },
    { fault: 'poison@record', kind: 'poison', description: '', outcome: 'warning', seconds: 1 },
  ],
  limits: { outageSeconds: 10, backlogMessages: 0, lateSeconds: 0 },
};

test('the headline counts every warning, and a strict check that fails on them is a JUnit failure', () => {
  expect(headline({ ...WARNED, verdict: 'pass' })).toContain('with 2 warnings');
  expect(summaryLines(WARNED, 'report')[0]).toMatch(/^FAIL .*2 warnings.*--strict/);
  expect(junitOf(WARNED)).toContain('failures="2"');
});

test("the limits do not present the broker's outage as one of a dependency", () => {
  expect(limitsLine(WARNED)).toContain('Longest outage 10 s (of the broker only)');
});

test('a pass says that it depends on restarts, and a failure does not', () => {
  const sentence = 'The service exited 3 times under faults, and mqlab restarted it.';
  const [terminal, , markdown] = outputsOf({ ...RELEASED, verdict: 'pass', violations: [], exits: 3 });
  for (const text of [terminal, markdown]) expect(text).toContain(sentence);
  for (const more of [{ exits: 3 }, { verdict: 'pass' as const, violations: [], exits: 0 }])
    expect(outputsOf({ ...RELEASED, ...more }).join()).not.toContain('mqlab restarted it');
});

test('the result explains the risk of a service that dead-letters a message without a retry', () => {
  const warns = (attempts: number, outcome: string) => {
    const retries = [{ target: 'DB', attempts, seconds: 1, outcome }];
    const [terminal, , markdown] = outputsOf({
      ...RELEASED,
      verdict: 'pass',
      violations: [],
      retries,
    } as ServiceResult);
    return [terminal!, markdown!].map((text) => /One\s+transient\s+error\s+can/.test(text));
  };
  expect(warns(1, 'dead-lettered')).toEqual([true, true]);
  expect([...warns(3, 'dead-lettered'), ...warns(1, 'exits')]).not.toContain(true);
});
