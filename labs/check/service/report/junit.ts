/** The result as JUnit XML, with one test case per fault. */
import { escapeXml } from '@mqlab/reports/escape.ts';
import type { ServiceResult, TriedFault, Violation } from '../result.ts';
import { acceptanceLines } from './acceptance.ts';
import { gapLines } from './opening.ts';
import { limitsLine, unjudgedLines, violationLine } from './wording.ts';

export function junitOf(result: ServiceResult): string {
  const { runs, violations, service, verdict, reason } = result;
  const testCase = (name: string, seconds: number, body: string): string =>
    `    <testcase classname="${escapeXml(service)}" name="${escapeXml(name)}" time="${seconds}"${body === '' ? '/>' : `>${body}</testcase>`}`;
  const secondsOf = (fault: string): number => runs.find((each) => each.fault === fault)?.seconds ?? 0;
  const others = runs.filter(({ fault }) => !violations.some((each) => each.fault === fault));
  const skipped = others.filter(({ outcome }) => outcome === 'untried');
  const errors = verdict === 'inconclusive' ? [testCase('search', 0, `<error message="${escapeXml(reason!)}"/>`)] : [];
  const bodyOf = ({ outcome, reason: why }: TriedFault): string => {
    if (outcome === 'untried') return why === undefined ? '<skipped/>' : `<skipped message="${escapeXml(why)}"/>`;
    if (outcome === 'accepted') return '<system-out>It shows an accepted finding.</system-out>';
    return outcome === 'fail' ? '<failure message="It shows a violation that another test case describes"/>' : '';
  };
  const repeats = others.filter(({ outcome }) => outcome === 'fail');
  const notes = [
    ...result.commands,
    ...gapLines(result),
    limitsLine(result),
    ...acceptanceLines(result).map((line) => line.join(': ')),
    ...unjudgedLines(result).map((line) => line.join(': ')),
    ...result.warnings.map(({ kind, text, fix }) => `Warning (${kind}): ${text} ${fix}`),
  ];
  const strict = verdict === 'fail' && violations.length === 0 ? result.warnings : [];
  const cases = [
    ...strict.map(({ kind, text, fix }) =>
      testCase(kind, 0, `<failure type="warning" message="${escapeXml(text)}">${escapeXml(fix)}</failure>`),
    ),
    ...violations.map((each) => testCase(each.fault, secondsOf(each.fault), failureOf(result, each))),
    ...errors,
    ...others.map((each) => testCase(each.fault, each.seconds, bodyOf(each))),
  ];
  const counts = `tests="${cases.length}" failures="${violations.length + repeats.length + strict.length}" errors="${errors.length}"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="mqlab check" ${counts} time="${result.seconds}">`,
    `  <testsuite name="${escapeXml(service)}" ${counts} skipped="${skipped.length}" time="${result.seconds}">`,
    ...cases,
    `    <system-out>${escapeXml(notes.join('\n'))}</system-out>`,
    '  </testsuite>',
    '</testsuites>',
    '',
  ].join('\n');
}

function failureOf(result: ServiceResult, violation: Violation): string {
  const { kind, story, cause, fix, log, replay } = violation;
  const lines = [
    ...story.map(({ text }, at) => `${at + 1}. ${text}`),
    ...log.map((line) => `| ${line}`),
    `Likely cause: ${cause}`,
    `Fix: ${fix}`,
    `Replay: mqlab check --replay ${replay}`,
  ];
  return `<failure type="${kind}" message="${escapeXml(violationLine(result, violation))}">${escapeXml(lines.join('\n'))}</failure>`;
}
