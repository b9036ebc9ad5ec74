/** The result as JUnit XML, with one test case per fault. */
import { escapeXml } from '@mqlab/reports/escape.ts';
import type { ServiceResult, Violation } from '../result.ts';
import { violationLine } from './wording.ts';

export function junitOf(result: ServiceResult): string {
  const { runs, violations, service, verdict, reason } = result;
  const testCase = (name: string, seconds: number, body: string): string =>
    `    <testcase classname="${escapeXml(service)}" name="${escapeXml(name)}" time="${seconds}"${body === '' ? '/>' : `>${body}</testcase>`}`;
  const secondsOf = (fault: string): number => runs.find((each) => each.fault === fault)?.seconds ?? 0;
  const others = runs.filter(({ fault }) => !violations.some((each) => each.fault === fault));
  const skipped = others.filter(({ outcome }) => outcome === 'untried');
  const errors = verdict === 'inconclusive' ? [testCase('search', 0, `<error message="${escapeXml(reason!)}"/>`)] : [];
  const cases = [
    ...violations.map((each) => testCase(each.fault, secondsOf(each.fault), failureOf(result, each))),
    ...errors,
    ...others.map((each) => testCase(each.fault, each.seconds, skipped.includes(each) ? '<skipped/>' : '')),
  ];
  const counts = `tests="${cases.length}" failures="${violations.length}" errors="${errors.length}" skipped="${skipped.length}"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="mqlab check" ${counts} time="${result.seconds}">`,
    `  <testsuite name="${escapeXml(service)}" ${counts} time="${result.seconds}">`,
    ...cases,
    '  </testsuite>',
    '</testsuites>',
    '',
  ].join('\n');
}

function failureOf(result: ServiceResult, violation: Violation): string {
  const { kind, story, cause, fix, replay } = violation;
  const lines = [
    ...story.map(({ text }, at) => `${at + 1}. ${text}`),
    `Cause: ${cause}`,
    `Fix: ${fix}`,
    `Replay: npx mqlab check --replay ${replay}`,
  ];
  return `<failure type="${kind}" message="${escapeXml(violationLine(result, violation))}">${escapeXml(lines.join('\n'))}</failure>`;
}
