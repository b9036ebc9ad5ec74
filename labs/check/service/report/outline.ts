/** What the report of a check says, and in which order: the verdict, what to do, the gaps, the guarantees and the evidence. */
import type { Language } from '@mqlab/reports/language/languages.ts';
import { PHRASES } from '../phrases/phrases.ts';
import { channelOf } from '../plan/fault.ts';
import type { EffectResult, ServiceResult, TriedFault, Violation, Warning } from '../result.ts';
import { counted } from '../text/words.ts';
import { acceptanceLines, entriesToPaste } from './acceptance.ts';
import { backgroundOf } from './background.ts';
import { type Block, type Field, folded, section, type Tone, withoutEmpty } from './blocks.ts';
import { dataLines, isUntouched } from './existing-data.ts';
import { kindOf, kindsText, leftOutHeading, outOfReachOf, placeOf } from './fault-words.ts';
import { limitBlocks } from './limits.ts';
import { networkLines } from './network.ts';
import { alsoLines, gapLines, whatToDo } from './opening.ts';
import { outcomeFields } from './other-outcomes.ts';
import {
  duplicateLines,
  effectColumns,
  effectRows,
  exitLines,
  groupsOf,
  headline,
  jobsLines,
  limitsLine,
  orderText,
  retryLines,
  timeLine,
  unjudgedLines,
  violationLine,
} from './wording.ts';

const TONES: Readonly<Record<string, Tone>> = {
  pass: 'good',
  fail: 'bad',
  inconclusive: 'warn',
  warning: 'warn',
  accepted: 'warn',
};
const ACCEPT_CAPTION = 'To report only new findings, add this to mqlab.yaml and fill in each reason:';

/** @param diagrams The SVG of each violation. */
export function outlineOf(result: ServiceResult, diagrams: readonly string[]): Block[] {
  const { verdict, violations, warnings, effects } = result;
  const next = whatToDo(result);
  const { headings } = PHRASES[result.lang ?? 'en'];
  const [first] = violations;
  const unjudged = unjudgedLines(result);
  return withoutEmpty([
    { type: 'verdict', word: verdict.toUpperCase(), text: headline(result), tone: TONES[verdict]! },
    first === undefined ? fields('bad') : fields('bad', [headings.cause, first.cause], [headings.fix, first.fix]),
    fields('bad', ...alsoLines(result).map((text): Field => ['Other faults', text])),
    { type: 'fields', items: next === undefined ? [] : [['Next step', next]] },
    fields('warn', ...outcomeFields(result), ...gapLines(result).map((text): Field => ['Gap', text])),
    fields(
      result.network?.isIsolated ? 'good' : 'warn',
      ...networkLines(result).map((text): Field => ['Network', text]),
    ),
    fields(isUntouched(result) ? 'good' : 'warn', ...dataLines(result).map((text): Field => ['Data', text])),
    {
      type: 'table',
      columns: effectColumns(result),
      // Without a fault, the table would claim a guarantee that nothing has tested.
      items:
        result.faults.tried + violations.length === 0 && !result.overdue
          ? []
          : effectRows(result).map((cells, at) => ({ cells, tone: toneOf(groupsOf(effects)[at]![0]!, result) })),
    },
    fields('warn', ...unjudged.filter(([status]) => status === 'Unaccounted'), ...acceptanceLines(result)),
    ...violations.flatMap((each, at) => violationBlocks(result, each, diagrams[at]!)),
    ...section('Warnings', ...warnings.flatMap(warningBlocks)),
    ...section('Accept a known finding', ...captioned(ACCEPT_CAPTION, entriesToPaste(result), 'yaml')),
    ...limitBlocks(result),
    ...section('Faults', ...faultBlocks(result)),
    ...section('About this check', {
      type: 'fields',
      items: [...unjudged.filter(([status]) => status !== 'Unaccounted'), ...factsOf(result)],
    }),
  ]);
}

/** Only a pass shows that a guarantee held. One that was broken without a violation is an accepted finding. */
function toneOf({ name, expected, observed }: EffectResult, { verdict, violations }: ServiceResult): Tone | undefined {
  if (['exactly once', expected.replaceAll('-', ' ')].includes(observed))
    return verdict === 'pass' ? 'good' : undefined;
  const isViolated = violations.some(
    ({ kind, effect, effects = [effect] }) => kind === 'stuck' || effects.includes(name),
  );
  return isViolated ? 'bad' : 'warn';
}

function violationBlocks(result: ServiceResult, violation: Violation, svg: string): Block[] {
  const { story, log, cause, fix, replay, question } = violation;
  const { lang = 'en' } = result;
  const { headings } = PHRASES[lang];
  return section(
    result.violations.length > 1 ? violationLine(result, violation) : headings.story,
    // The report opens with those of the first.
    ...(violation === result.violations[0] ? [] : [fields('bad', [headings.cause, cause], [headings.fix, fix])]),
    { type: 'steps', items: story },
    { type: 'diagram', svg },
    ...captioned(headings.logCaption, log.join('\n'), 'text'),
    ...replayBlocks(replay, lang),
    ...backgroundOf(question, lang),
  );
}

function warningBlocks({ kind, text, fix, story, replay }: Warning): Block[] {
  const steps: Block[] = story === undefined ? [] : [{ type: 'steps', items: story }];
  return [fields('warn', [kind, text], ['Fix', fix]), ...steps, ...replayBlocks(replay)];
}

function fields(tone: Tone, ...items: Field[]): Block {
  return { type: 'fields', items, tone };
}

function captioned(caption: string, text: string, language: string): Block[] {
  if (text === '') return [];
  return [
    { type: 'paragraph', text: caption },
    { type: 'code', text, language },
  ];
}

/** Without `npx`, which would look for the name on the npm registry if the reader has not installed mqlab. */
function replayBlocks(token: string | undefined, lang: Language = 'en'): Block[] {
  if (token === undefined) return [];
  return captioned(PHRASES[lang].headings.replayCaption, `mqlab check --replay ${token}`, 'sh');
}

function faultBlocks(result: ServiceResult): Block[] {
  const { runs, points, leftOut = [] } = result;
  const having = (wanted: string): TriedFault[] => runs.filter(({ outcome }) => outcome === wanted);
  const [passed, untried] = [having('pass'), having('untried')];
  const { faults, blindSpots } = outOfReachOf(result);
  const named = (fault: string) => [{ code: kindOf(fault) }, placeOf(fault, points)];
  const triedTable = (tried: readonly TriedFault[]): Block => ({
    type: 'table',
    columns: ['Fault', 'At', 'What happens', 'Seconds', 'Result'],
    items: tried.map(({ fault, description, seconds, outcome }) => ({
      cells: [...named(fault), description, String(seconds), outcome],
      tone: TONES[outcome],
    })),
  });
  return [
    triedTable(['fail', 'warning', 'accepted'].flatMap(having)),
    folded(`Passed: ${counted(passed.length, 'fault')}`, triedTable(passed)),
    folded(
      untried.length === 0 ? 'Not tried' : `Not tried: ${counted(untried.length, 'fault')}`,
      { type: 'list', items: [...blindSpots, ...faults] },
      {
        type: 'table',
        columns: ['Fault', 'At', 'What happens', 'Reason'],
        items: untried.map(({ fault, description, reason = 'The search ended before it.' }) => ({
          cells: [...named(fault), description, reason],
        })),
      },
    ),
    folded(leftOutHeading(result), {
      type: 'table',
      columns: ['Fault', 'At', 'What happens'],
      items: leftOut.map((fault) => ({ cells: [...named(fault), kindsText([fault])] })),
    }),
    folded('The requests for one message', {
      type: 'table',
      columns: ['To', 'Request'],
      items: Object.entries(points).map(([point, code]) => ({ cells: [{ code: channelOf(point) }, { code }] })),
    }),
  ];
}

function factsOf(result: ServiceResult): Field[] {
  const { commands, client, discovered, effects, expect } = result;
  const labeled = (label: string, texts: readonly string[]): Field[] => texts.map((text) => [label, text]);
  return [
    ['Limits', limitsLine(result)],
    ...labeled('Duplicates', duplicateLines(result)),
    ...labeled('Retries', retryLines(result)),
    ...labeled('Exits', exitLines(result)),
    ...labeled('Guarantee', effects.length === 0 ? [expect] : []),
    ...labeled('Order', orderText(result) !== '' ? ['Checked for each key, on the first effect of each message'] : []),
    ...commands.map((code): Field => ['Command', { code }]),
    ...labeled('Broker', result.broker === undefined ? [] : [result.broker]),
    ...labeled('Client', client === null ? [] : [client]),
    ...labeled('Found', discovered),
    ['Time', timeLine(result)],
    ...labeled('Jobs', jobsLines(result)),
  ];
}
