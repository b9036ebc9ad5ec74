/** The result for the terminal. */
import { wrap } from '@mqlab/core/cli/kit/wrap.ts';
import type { ServiceResult, Violation } from '../result.ts';
import { headline, timeLine, triedLines, violationLine } from './wording.ts';

const WIDTH = 110;
const NAME_WIDTH = 8;

export interface Links {
  readonly report: string;
  /** The address of a question in the study guide. */
  guide(question: string): string;
}

export function summaryLines(result: ServiceResult, links: Links): string[] {
  const { verdict, violations, client, outOfReach } = result;
  const last = [field('Time', timeLine(result)), `Report  ${links.report}`];
  if (verdict === 'fail') return [...violations.flatMap((each) => violationLines(result, each, links)), ...last];
  const tried = triedLines(result).map(([kind, points]) => hanging(`  ${kind.padEnd(18)}`, points));
  return [
    hanging(`${verdict.toUpperCase()}  `, headline(result)),
    ...(tried.length === 0 ? [] : ['', 'Tried', ...tried]),
    ...(outOfReach.length === 0 ? [] : ['', 'Not tried', ...outOfReach.map((text) => hanging('  - ', text))]),
    '',
    ...(client === null ? [] : [field('Client', client)]),
    ...last,
  ];
}

function violationLines(result: ServiceResult, violation: Violation, links: Links): string[] {
  return [
    hanging('FAIL  ', violationLine(result, violation)),
    '',
    ...violation.story.map(({ text }, at) => hanging(`${String(at + 1).padStart(3)}. `, text)),
    '',
    field('Cause', violation.cause),
    ...(result.client === null ? [] : [field('Client', result.client)]),
    field('Fix', violation.fix),
    `Study   ${links.guide(violation.question)}`,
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
