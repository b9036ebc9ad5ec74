/** The result for the terminal. */

import { visibleName, widthOf } from '@mqlab/core/cli/kit/visible.ts';
import { PHRASES } from '../phrases/phrases.ts';
import type { ServiceResult, Violation, Warning } from '../result.ts';
import { acceptanceLines, entriesToPaste, nextStep } from './acceptance.ts';
import { padded, wrapped } from './wide-text.ts';
import {
  commandName,
  completed,
  effectColumns,
  effectRows,
  exitLines,
  guideUrl,
  headline,
  jobsLines,
  limitsLine,
  retryLines,
  scopeLine,
  timeLine,
  triedByKind,
  unjudgedLines,
  violationLine,
} from './wording.ts';

const WIDTH = 110;
const STATUS_WIDTH = 13;
const NAME_WIDTH = 8;
const ADVICE_WIDTH = 14;

export function summaryLines(given: ServiceResult, report: string): string[] {
  const result = completed(given);
  const { verdict, violations, client, outOfReach, warnings, discovered } = result;
  const kinds = [...triedByKind(result)];
  const tried = kinds.map(([kind, { length }]) => (length === 1 ? kind : `${kind} (${length})`)).join(', ');
  const points = Object.entries(result.points).map(([point, label]) => hanging(`  ${point.padEnd(17)} `, label));
  const isFail = violations.length > 0;
  const scope = scopeLine(result);
  const blocks = [
    ...(isFail
      ? violations.map((each) => violationLines(result, each))
      : [[hanging(`${verdict.toUpperCase()}  `, headline(result))]]),
    isFail || scope === undefined ? [] : [hanging('', scope)],
    tableLines(result),
    acceptanceLines(result).map(([label, text]) => hanging(label.padEnd(STATUS_WIDTH), text)),
    [...retryLines(result), ...exitLines(result)].map((text) => hanging('', text)),
    unjudgedBlock(result),
    warnings.flatMap(warningLines),
    nextLines(result),
    isFail || tried === '' ? [] : ['Tried', hanging('  ', tried)],
    isFail || points.length === 0 ? [] : ['Requests', ...points],
    isFail || outOfReach.length === 0 ? [] : ['Not tried', ...outOfReach.map((text) => hanging('  - ', text))],
    [
      ...discovered.map((text) => field('Found', text)),
      ...(client === null ? [] : [field('Client', client)]),
      field('Limits', limitsLine(result)),
      field('Time', timeLine(result)),
      ...jobsLines(result).map((text) => field('Jobs', text)),
      `Report  ${report}`,
    ],
  ];
  return blocks.filter(({ length }) => length > 0).flatMap((block, at) => (at === 0 ? block : ['', ...block]));
}

export function violationLines(
  result: Pick<ServiceResult, 'service' | 'lang'>,
  violation: Omit<Violation, 'replay' | 'messages'> & { readonly replay?: string },
): string[] {
  const { story, log, cause, fix, replay } = violation;
  const { lang = 'en' } = result;
  const { headings } = PHRASES[lang];
  const guide = headings.studyAt(guideUrl(violation, lang), `${commandName()} report serve`);
  const logLine = (line: string, at: number): string =>
    `${padded(at === 0 ? headings.log : '', NAME_WIDTH)}| ${visibleName(line.replaceAll('\t', '  '))}`;
  return [
    hanging('FAIL  ', violationLine(result, violation)),
    '',
    ...story.map(({ text }, at) => hanging(`${String(at + 1).padStart(3)}. `, text)),
    ...(log.length === 0 ? [] : ['', ...log.map(logLine)]),
    '',
    hanging(padded(headings.cause, ADVICE_WIDTH), cause),
    hanging(padded(headings.fix, ADVICE_WIDTH), fix),
    padded(headings.study, ADVICE_WIDTH) + guide,
    ...(replay === undefined
      ? []
      : [`${padded(headings.replay, ADVICE_WIDTH)}${commandName()} check --replay ${replay}`]),
  ];
}

export function warningLines({ kind, text, fix, story = [] }: Warning): string[] {
  const steps = story.map((step, at) => hanging(`${String(at + 1).padStart(NAME_WIDTH + 2)}. `, step.text));
  return [field('Warning', `${kind}: ${text}`), ...steps, field('', fix)];
}

function nextLines(result: ServiceResult): string[] {
  const [step, entries] = [nextStep(result), entriesToPaste(result)];
  const offer =
    result.verdict === 'fail'
      ? 'To accept these findings for now, add this to mqlab.yaml with your reasons:'
      : 'Warnings change the exit code only with --strict. To accept them, add this to mqlab.yaml, with a reason for each entry:';
  return [
    ...(step === undefined ? [] : [field('Next', step)]),
    // Without indentation, it can be pasted as it is.
    ...(entries === ''
      ? []
      : [field(step === undefined ? 'Next' : '', offer), '', ...entries.split('\n').map(visibleName)]),
  ];
}

function tableLines(result: ServiceResult): string[] {
  if (result.effects.length === 0 || result.faults.tried + result.violations.length === 0) return [];
  return table([effectColumns(result), ...effectRows(result)]);
}

export function unjudgedBlock(result: Pick<ServiceResult, 'unjudged'>): string[] {
  return unjudgedLines(result).map(([status, text]) => hanging(status.padEnd(STATUS_WIDTH), text));
}

export function table(cells: readonly (readonly string[])[]): string[] {
  const rows = cells.map((row) => row.map(visibleName));
  const widths = rows[0]!.map((_, at) => Math.max(...rows.map((row) => widthOf(row[at]!))));
  const aligned = rows.map((row) => row.map((cell, at) => padded(cell, widths[at]!)));
  return aligned.map((row) => row.join('   ').trimEnd());
}

export function field(name: string, text: string): string {
  return hanging(name.padEnd(NAME_WIDTH), text);
}

export function hanging(start: string, text: string): string {
  const indent = ' '.repeat(widthOf(start));
  return start + wrapped(visibleName(text).replace(/\s+/g, ' '), WIDTH - indent.length).join(`\n${indent}`);
}
