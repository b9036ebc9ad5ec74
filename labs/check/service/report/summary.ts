/** The result for the terminal. */
import { wrap } from '@mqlab/core/cli/kit/wrap.ts';
import type { ServiceResult, Violation } from '../result.ts';
import { guideUrl, headline, timeLine, triedLines, violationLine } from './wording.ts';

const WIDTH = 110;
const NAME_WIDTH = 8;

export function summaryLines(result: ServiceResult, report: string): string[] {
  const { verdict, violations, client, outOfReach } = result;
  const last = [field('Time', timeLine(result)), `Report  ${report}`];
  if (verdict === 'fail') return [...violations.flatMap((each) => violationLines(result, each)), ...last];
  const tried = triedLines(result).map(([kind, points]) => hanging(`  ${kind.padEnd(18)}`, points));
  const points = Object.entries(result.points).map(([point, label]) => hanging(`  ${point.padEnd(17)} `, label));
  return [
    hanging(`${verdict.toUpperCase()}  `, headline(result)),
    ...(tried.length === 0 ? [] : ['', 'Tried', ...tried]),
    ...(points.length === 0 ? [] : ['', 'Requests', ...points]),
    ...(outOfReach.length === 0 ? [] : ['', 'Not tried', ...outOfReach.map((text) => hanging('  - ', text))]),
    '',
    ...(client === null ? [] : [field('Client', client)]),
    ...last,
  ];
}

function violationLines(result: ServiceResult, violation: Violation): string[] {
  return [
    hanging('FAIL  ', violationLine(result, violation)),
    '',
    ...violation.story.map(({ text }, at) => hanging(`${String(at + 1).padStart(3)}. `, text)),
    '',
    field('Cause', violation.cause),
    ...(result.client === null ? [] : [field('Client', result.client)]),
    field('Fix', violation.fix),
    `Study   ${guideUrl(violation)} (after npx mqlab report serve)`,
    `Replay  npx mqlab check --replay ${violation.replay}`,
    ...(violation === result.violations.at(-1) ? [] : ['']),
  ];
}

function field(name: string, text: string): string {
  return hanging(name.padEnd(NAME_WIDTH), text);
}

function hanging(start: string, text: string): string {
  return start + wrap(text, ' '.repeat(start.length), WIDTH).trimStart();
}
