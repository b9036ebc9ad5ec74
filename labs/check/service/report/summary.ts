/**
 * The result for the terminal.
 *
 * Invariant: what limits the meaning of the verdict is always printed. The reports have what only `isVerbose` prints.
 */

import { visibleName } from '@mqlab/core/support/visible.ts';
import { padded, widthOf, wrap } from '@mqlab/core/support/wrap.ts';
import { PHRASES } from '../phrases/phrases.ts';
import { channelOf } from '../plan/fault.ts';
import type { ServiceResult, Violation, Warning } from '../result.ts';
import { IGNORED } from '../rig/accounts.ts';
import { shortLogLine } from '../text/log-line.ts';
import { acceptanceLines, entriesToPaste } from './acceptance.ts';
import { dataLines, isPrecaution } from './existing-data.ts';
import { kindRows, leftOutHeading, outOfReachOf } from './fault-words.ts';
import { limitTexts } from './limits.ts';
import { essenceOf } from './log-excerpt.ts';
import { networkLines } from './network.ts';
import { alsoLines, gapLines, whatToDo } from './opening.ts';
import { outcomeFields } from './other-outcomes.ts';
import {
  commandName,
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
  unjudgedLines,
  violationLine,
} from './wording.ts';

const WIDTH = 110;
const WIDTH_MIN = 40;
const LAST_COLUMN_MIN = 20;
/** Of more reasons to set writes aside, a short result has only the names. */
const REASONS_MAX = 2;
const STATUS_WIDTH = 13;
const NAME_WIDTH = 8;
const ADVICE_WIDTH = 14;

/** @param report The path of the HTML report. */
export function summaryLines(result: ServiceResult, report: string, isVerbose = false): string[] {
  const { verdict, violations } = result;
  const isFail = violations.length > 0;
  const step = whatToDo(result);
  const labeled = (label: string, texts: readonly string[]): string[] =>
    texts.map((text) => hanging(padded(label, isFail ? ADVICE_WIDTH : NAME_WIDTH), text));
  // After a violation, the story shows that the service exits.
  const retries = result.retries.filter(({ outcome }) => isVerbose || !isFail || outcome !== 'exits');
  const blindSpots = isFail && !isVerbose ? [] : outOfReachOf(result).blindSpots;
  const blocks = [
    ...(isFail
      ? violations.map((each, at) => [
          ...findingLines(result, each),
          ...(isVerbose || at === 0 ? [] : replayLines(result, each)),
        ])
      : [[hanging(`${verdict.toUpperCase()}  `, headline(result))]]),
    [
      ...labeled('Other faults', alsoLines(result)),
      ...labeled('Next', step === undefined ? [] : [step]),
      ...outcomeFields(result).map(([label, text]) => hanging(padded(`${label} `, NAME_WIDTH), text)),
      ...labeled('Gap', gapLines(result)),
      ...labeled('Network', networkLines(result)),
      ...labeled('Data', dataLines(result)),
    ],
    isFail ? [] : outputLines(result),
    ...violations
      .slice(0, isVerbose ? undefined : 1)
      .map((each) => storyLines(result, each, violations.length > 1, isVerbose)),
    ...(isVerbose ? result.warnings.map(warningLines) : [shortWarningLines(result)]),
    tableLines(result),
    [
      ...acceptanceLines(result).map(([label, text]) => hanging(label.padEnd(STATUS_WIDTH), text)),
      ...unjudgedBlock(isVerbose ? result : withFewerReasons(result)),
      ...blindSpots.map((text) => hanging('Not tried'.padEnd(STATUS_WIDTH), text)),
    ],
    [...duplicateLines(result), ...retryLines({ ...result, retries }), ...exitLines(result)].map((text) =>
      hanging('', text),
    ),
    ...(isVerbose
      ? [pasteLines(result), ...faultBlocks(result), fullEnding(result, report)]
      : [shortEnding(result, report)]),
  ];
  return blocks.filter(({ length }) => length > 0).flatMap((block, at) => (at === 0 ? block : ['', ...block]));
}

function shortEnding(result: ServiceResult, report: string): string[] {
  const { violations, discovered, jobs } = result;
  const isPartial = result.profile === 'quick' || result.isReplay === true || result.shard !== undefined;
  const finders = [...new Set(violations.flatMap(({ job }) => job ?? []))];
  const contents = [
    violations.length > 1 && 'stories',
    'faults',
    'requests',
    entriesToPaste(result) && 'accept entries',
  ];
  return [
    ...discovered.filter((text) => !isPrecaution(text)).map((text) => field('Found', text)),
    ...(violations.length > 0 ? [] : [field('Limits', limitsLine(result)), ...limitLines(result, isPartial)]),
    ...(finders.length === 0 ? [] : [field('Jobs', `Found by job ${finders.join(' and ')} of ${jobs}.`)]),
    `Report  ${report} (or --verbose): ${contents.filter(Boolean).join(', ')}`,
  ];
}

function fullEnding(result: ServiceResult, report: string): string[] {
  return [
    ...result.discovered.map((text) => field('Found', text)),
    ...(result.client === null ? [] : [field('Client', result.client)]),
    field('Limits', limitsLine(result)),
    ...limitLines(result),
    field('Time', timeLine(result)),
    ...jobsLines(result).map((text) => field('Jobs', text)),
    `Report  ${report}`,
    `History ${report.replace(/\.html$/, '-history.json')} (--judge gives the verdict again, without the service)`,
  ];
}

export function limitLines(result: Partial<Pick<ServiceResult, 'serviceLimits' | 'lang'>>, isBrief = false): string[] {
  const { sentences, rows } = limitTexts(result, isBrief);
  return [
    ...sentences.map((text) => field('', text)),
    ...table(rows.map((row) => [' '.repeat(NAME_WIDTH - 1), ...row])),
  ];
}

function faultBlocks(result: ServiceResult): string[][] {
  const { runs, points, leftOut = [] } = result;
  const tried = runs.flatMap(({ kind, outcome }) => (outcome === 'untried' ? [] : kind));
  const kinds = (faults: readonly string[]): string[] => table(kindRows(faults)).map((row) => `  ${row}`);
  return [
    ['Tried', ...kinds(tried)],
    [
      'Requests',
      ...Object.entries(points).map(([point, label]) => hanging(`  ${visibleName(channelOf(point))}  `, label)),
    ],
    [leftOutHeading(result), ...kinds(leftOut)],
    ['Faults not tried', ...outOfReachOf(result).faults.map((text) => hanging('  - ', text))],
  ].filter(({ length }) => length > 1);
}

/** A fix is printed once for the warnings in a row that share it, and a story only if it fails the check. */
function shortWarningLines({ warnings, verdict, violations }: ServiceResult): string[] {
  const told = verdict === 'fail' && violations.length === 0 ? warnings.find(({ story }) => story) : undefined;
  return warnings.flatMap((each, at) =>
    warningLines(each).slice(0, each === told ? undefined : each.fix === warnings[at + 1]?.fix ? 1 : 2),
  );
}

/** A guess and the user's own choice keep their reasons. */
function withFewerReasons({ unjudged }: ServiceResult): Pick<ServiceResult, 'unjudged'> {
  const sure = unjudged.filter(
    ({ status, isGuess, reason }) => status === 'set-aside' && !isGuess && reason !== IGNORED,
  );
  if (new Set(sure.map(({ reason }) => reason)).size <= REASONS_MAX) return { unjudged };
  const reason = 'not judged, for the reasons in the report';
  return { unjudged: unjudged.map((row) => (sure.includes(row) ? { ...row, reason } : row)) };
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
export function storyLines(result: Teller, violation: Told, isOneOfMany = false, isVerbose = true): string[] {
  const { story } = violation;
  const log = isVerbose ? violation.log : essenceOf(violation.log, violation.ids[0]);
  const { lang = 'en' } = result;
  const { headings } = PHRASES[lang];
  const guide = headings.studyAt(guideUrl(violation, lang), `${commandName()} report serve`);
  const logLine = (line: string, at: number): string =>
    `${padded(at === 0 ? headings.log : '', ADVICE_WIDTH)}| ${visibleName(line.replaceAll('\t', '  '))}`;
  return [
    isOneOfMany ? hanging(`${headings.story}  `, violationLine(result, violation)) : headings.story,
    ...story.map(({ text }, at) => hanging(`${String(at + 1).padStart(3)}. `, text)),
    '',
    ...log.map(logLine),
    ...replayLines(result, violation),
    ...(isVerbose ? [padded(headings.study, ADVICE_WIDTH) + guide] : []),
  ];
}

function replayLines({ lang = 'en' }: Teller, { replay }: Told): string[] {
  const heading = padded(PHRASES[lang].headings.replay, ADVICE_WIDTH);
  return replay === undefined ? [] : [`${heading}${commandName()} check --replay ${replay}`];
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

export function unjudgedBlock(result: Partial<Pick<ServiceResult, 'unjudged'>>): string[] {
  return unjudgedLines(result).map(([status, text]) => hanging(status.padEnd(STATUS_WIDTH), text));
}

export function table(cells: readonly (readonly string[])[]): string[] {
  const rows = cells.map((row) => row.map(visibleName));
  const widths = (rows[0] ?? []).map((_, at) => Math.max(...rows.map((row) => widthOf(row[at]!))));
  const aligned = rows.map((row) => row.map((cell, at) => padded(cell, widths[at]!)));
  return aligned.map((row) => {
    const start = [...row.slice(0, -1), ''].join('   ');
    // In a pipe, a row stays on one line.
    const hasRoom = (process.stdout.columns ?? 0) > 0 && lineWidth() - widthOf(start) >= LAST_COLUMN_MIN;
    return (hasRoom ? hanging(start, row.at(-1)!) : start + row.at(-1)).trimEnd();
  });
}

function field(name: string, text: string): string {
  return hanging(name.padEnd(NAME_WIDTH), text);
}

function lineWidth(): number {
  return Math.max(WIDTH_MIN, Math.min(process.stdout.columns || WIDTH, WIDTH));
}

export function hanging(start: string, text: string): string {
  return wrap(visibleName(text).replace(/\s+/g, ' '), start, lineWidth());
}
