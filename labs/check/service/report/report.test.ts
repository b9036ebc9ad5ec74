import { expect, test } from 'vitest';
import type { ServiceResult } from '../result.ts';
import { junitOf } from './junit.ts';
import { reportFiles } from './report.ts';
import { summaryLines } from './summary.ts';
import { resultWith } from './test/results.ts';
import { headline, limitsLine } from './wording.ts';

const step = (text: string, to: string) => ({ text, from: 'Instance 1', to, label: text, isFault: false });
const FAILED = {
  verdict: 'fail',
  violations: [
    {
      ...{ kind: 'lost', ids: ['order-1'], fault: 'kill-before@DB#1', reproduced: 3, attempts: 3, messages: 1 },
      ...{ replay: 'mqc1.0.x', cause: 'A cause.', fix: 'A fix.', question: 'lost', log: [] },
      story: [step('It sent a request.', 'SPRING_DATASOURCE_URL_OF_THE_LEDGER')],
    },
  ],
  ...{ faults: { tried: 1, total: 2 }, seconds: 1, service: 'billing.py', expect: 'exactly-once', ordered: false },
  ...{ client: null, reason: null, runs: [], points: {}, outOfReach: [], starts: 2 },
  ...{ warnings: [], deadLetters: 0, effects: [], commands: [], discovered: [] },
  limits: { outageSeconds: 0, backlogMessages: 0, lateSeconds: 0 },
  time: { startup: 0, faults: 0, other: 1 },
  ...{ profile: 'default', badDeadLetters: 0, unjudged: [], retries: [], serviceLimits: [], gaps: [], exits: 0 },
} as unknown as ServiceResult;

const outputsOf = (result: ServiceResult) => [
  summaryLines(result, 'report').join('\n'),
  junitOf(result),
  ...reportFiles(result, 'check').values(),
];

test('a failed result renders as terminal text, JUnit, Markdown, HTML and SVG', () => {
  for (const text of outputsOf(FAILED)) expect(text).toContain('billing.py lost order-1');
});

test('the SVG sequence diagram does not truncate a long dependency name', () => {
  expect(reportFiles(FAILED, 'check').get('check-lost.svg')).toContain('>SPRING_DATASOURCE_URL_OF_THE_LEDGER<');
});

test('the guarantee table says "Per sequence" if each entity gets several messages', () => {
  const effects = [{ name: 'orders', perMessage: '+3', expected: 'exactly-once', observed: 'exactly once' }] as const;
  const headerOf = (more: object) => /Effect +(Per \w+)/.exec(outputsOf({ ...FAILED, effects, ...more })[0]!)?.[1];
  expect([headerOf({}), headerOf({ sequenceLength: 3 })]).toEqual(['Per message', 'Per sequence']);
});

test('HTML and terminal escape codes in statements, log lines and effect names are escaped in the reports', () => {
  const hostile = '<script>x</script> ``` ]]> \u001b[2J | [a](b)';
  const [terminal, ...files] = outputsOf({
    ...FAILED,
    commands: [hostile],
    points: { 'DB#1': hostile },
    effects: [{ name: hostile, perMessage: hostile, expected: 'exactly-once', observed: hostile }],
    warnings: [{ kind: 'poison', text: hostile, fix: '' }],
    violations: [{ ...FAILED.violations[0]!, log: [hostile], story: [step(hostile, 'DB')] }],
  });
  const [junit, , html, svg] = files;
  for (const text of [terminal, ...files]) expect(text).not.toContain('\u001b');
  for (const text of [junit, html, svg]) expect(text).not.toMatch(/<script|]]>|<a href="b"/);
  expect(html).toContain('&lt;script&gt;x');
});

const WARNED: ServiceResult = {
  ...FAILED,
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
  const [terminal, , markdown] = outputsOf({ ...FAILED, verdict: 'pass', violations: [], exits: 3 });
  for (const text of [terminal, markdown]) expect(text).toContain(sentence);
  for (const more of [{ exits: 3 }, { verdict: 'pass' as const, violations: [], exits: 0 }])
    expect(outputsOf({ ...FAILED, ...more }).join()).not.toContain('mqlab restarted it');
});

const passWith = (more: object) => ({ ...FAILED, verdict: 'pass' as const, violations: [], ...more });

test.for([
  ['dead-lettered', 1, 0, 'One transient error'],
  ['dead-lettered', 3, 0, undefined],
  ['exits', 1, 0, undefined],
  ['retrying', 30, 0.4, 'Add a backoff'],
  ['retrying', 30, 3, undefined],
  ['retrying', 2, 0, undefined],
] as const)(
  'the retry policy "%s" with %i attempts in %d s has the advice %s',
  ([outcome, attempts, seconds, advice]) => {
    const [terminal, , markdown] = outputsOf(passWith({ retries: [{ target: 'DB', attempts, seconds, outcome }] }));
    for (const text of [terminal!, markdown!])
      expect(/One transient error|Add a backoff/.exec(text.replace(/\s+/g, ' '))?.[0]).toBe(advice);
  },
);

test('a pass calls dead letters an exception only if a valid message is among them', () => {
  expect(headline(passWith({ deadLetters: 1, badDeadLetters: 1 }))).toMatch(/faults, and dead-lettered 1 bad message /);
  for (const badDeadLetters of [1, undefined])
    expect(headline(passWith({ deadLetters: 2, badDeadLetters }))).toMatch(/faults, except for 2 dead letters$/);
});

test('a result opens with the verdict, what to do, and the gaps in its coverage', () => {
  const failed = resultWith('fail', 'payments');
  const run = { description: '', outcome: 'untried', seconds: 0 } as const;
  const base = {
    ...failed,
    outOfReach: [],
    shard: undefined,
    warnings: [],
    accepted: [],
    gaps: ['The backlog was cut short.'],
  };
  const opening = (result: Partial<ServiceResult>): string[] =>
    summaryLines({ ...base, ...result } as ServiceResult, 'report').filter((line) => /^\S/.test(line));
  expect(
    opening({})
      .slice(0, 7)
      .map((line) => line.split('  ')[0]),
  ).toEqual(['FAIL', 'Likely cause', 'Fix', 'Other faults', 'Next', 'Gap', 'What happened']);
  expect(opening({ verdict: 'pass', violations: [], isReplay: true })[1]).toContain('again without --replay');
  const unreached = { ...run, fault: 'join@start', kind: 'join', reason: 'One instance only.' };
  expect(opening({ verdict: 'pass', violations: [], profile: 'default', runs: [unreached] }).slice(1, 4)).toEqual([
    'Next    The check found nothing to fix.',
    'Gap     The backlog was cut short.',
    'Gap     1 fault could not be tried: a second instance that joins. The report has the reasons.',
  ]);
  const passed: Partial<ServiceResult> = {
    verdict: 'pass',
    violations: [],
    profile: 'default',
    runs: [],
    deadLetters: 136,
  };
  expect(opening({ ...passed, badDeadLetters: 2 })[1]).toContain('134 valid messages went to a dead-letter queue');
  expect(opening({ ...passed, badDeadLetters: 136 })[1]).toContain('nothing to fix');
  const runs = [{ ...run, fault: 'hang@DB#1', kind: 'hang' }];
  expect(opening({ verdict: 'inconclusive', violations: [], reasonId: 'interrupt', runs }).slice(1, 3)).toEqual([
    expect.stringMatching(/^Next {4}For a verdict, run the check to its end/),
    'Gap     The search ended before 1 fault: a call that hangs.',
  ]);
});
