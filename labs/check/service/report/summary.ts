/** The result for the terminal. */

import { visibleName, widthOf } from '@mqlab/core/cli/kit/visible.ts';
import { PHRASES } from '../phrases/phrases.ts';
import type { ServiceResult, Violation, Warning } from '../result.ts';
import { shortLogLine } from '../text/log-line.ts';
import { acceptanceLines, entriesToPaste } from './acceptance.ts';
import { dataLines } from './existing-data.ts';
import { gapLines, whatToDo } from './opening.ts';
import { padded, wrapped } from './wide-text.ts';
import {
  commandName,
  completed,
  duplicateLines,
  effectColumns,
  effectRows,
  exitLines,
  guideUrl,
  headline,
  jobsLines,
  limitsLine,
  retryLines,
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
  const { verdict, violations, client, discovered, gaps = [] } = result;
  const outOfReach = result.outOfReach.filter((line) => !gaps.includes(line));
  const kinds = [...triedByKind(result)];
  const tried = kinds.map(([kind, { length }]) => (length === 1 ? kind : `${kind} (${length})`)).join(', ');
  const points = Object.entries(result.points).map(([point, label]) => hanging(`  ${point.padEnd(17)} `, label));
  const isFail = violations.length > 0;
  const step = whatToDo(result);
  const labeled = (label: string, text: string): string =>
    isFail ? hanging(padded(label, ADVICE_WIDTH), text) : field(label, text);
  const blocks = [
    ...(isFail
      ? violations.map((each) => findingLines(result, each))
      : [[hanging(`${verdict.toUpperCase()}  `, headline(result))]]),
    [
      ...(step === undefined ? [] : [labeled('Next', step)]),
      ...gapLines(result).map((text) => labeled('Gap', text)),
      ...dataLines(result).map((text) => labeled('Data', text)),
    ],
    isFail ? [] : outputLines(result),
    ...violations.map((each) => storyLines(result, each, violations.length > 1)),
    ...result.warnings.map(warningLines),
    tableLines(result),
    acceptanceLines(result).map(([label, text]) => hanging(label.padEnd(STATUS_WIDTH), text)),
    [...duplicateLines(result), ...retryLines(result), ...exitLines(result)].map((text) => hanging('', text)),
    unjudgedBlock(result),
    pasteLines(result),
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

type Told = Omit<Violation, 'replay' | 'messages'> & { readonly replay?: string };
type Teller = Pick<ServiceResult, 'service' | 'lang'>;

/** What went wrong, and what to do about it. */
export function findingLines(result: Teller, violation: Told): string[] {
  const { headings } = PHRASES[result.lang ?? 'en'];
  return [
    hanging('FAIL  ', violationLine(result, violation)),
    '',
    hanging(padded(headings.cause, ADVICE_WIDTH), violation.cause),
    hanging(padded(headings.fix, ADVICE_WIDTH), violation.fix),
  ];
}

/** The evidence. @param isOneOfMany Its heading must say which violation it belongs to. */
export function storyLines(result: Teller, violation: Told, isOneOfMany = false): string[] {
  const { story, log, replay } = violation;
  const { lang = 'en' } = result;
  const { headings } = PHRASES[lang];
  const guide = headings.studyAt(guideUrl(violation, lang), `${commandName()} report serve`);
  const logLine = (line: string, at: number): string =>
    `${padded(at === 0 ? headings.log : '', NAME_WIDTH)}| ${visibleName(line.replaceAll('\t', '  '))}`;
  return [
    isOneOfMany ? hanging(`${headings.story}  `, violationLine(result, violation)) : headings.story,
    ...story.map(({ text }, at) => hanging(`${String(at + 1).padStart(3)}. `, text)),
    ...(log.length === 0 ? [] : ['', ...log.map(logLine)]),
    '',
    ...(replay === undefined
      ? []
      : [`${padded(headings.replay, ADVICE_WIDTH)}${commandName()} check --replay ${replay}`]),
    padded(headings.study, ADVICE_WIDTH) + guide,
  ];
}

export function warningLines({ kind, text, fix, story = [] }: Warning): string[] {
  const steps = story.map((step, at) => hanging(`${String(at + 1).padStart(NAME_WIDTH + 2)}. `, step.text));
  return [field('Warning', `${kind}: ${text}`), field('', fix), ...steps];
}

function outputLines({ output }: ServiceResult): string[] {
  if (output === undefined) return [];
  if (output.length === 0) return [field('Output', 'The service printed nothing.')];
  return output.map(
    (line, at) => `${padded(at === 0 ? 'Output' : '', NAME_WIDTH)}| ${visibleName(shortLogLine(line, 2 * WIDTH))}`,
  );
}

function pasteLines(result: ServiceResult): string[] {
  const entries = entriesToPaste(result);
  const offer =
    result.verdict === 'fail'
      ? 'To accept these findings for now, add this to mqlab.yaml with your reasons:'
      : 'Warnings change the exit code only with --strict. To accept them, add this to mqlab.yaml, with a reason for each entry:';
  // Without indentation, it can be pasted as it is.
  return entries === '' ? [] : [hanging('', offer), '', ...entries.split('\n').map(visibleName)];
}

function tableLines(result: ServiceResult): string[] {
  if (result.effects.length === 0 || (result.faults.tried + result.violations.length === 0 && !result.overdue))
    return [];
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

function field(name: string, text: string): string {
  return hanging(name.padEnd(NAME_WIDTH), text);
}

export function hanging(start: string, text: string): string {
  const indent = ' '.repeat(widthOf(start));
  return start + wrapped(visibleName(text).replace(/\s+/g, ' '), WIDTH - indent.length).join(`\n${indent}`);
}
