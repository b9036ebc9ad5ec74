/** The result of a user's lab: its exit code, and its text for the terminal and the report. Pure. */
import { table } from '@mqlab/core/cli/kit/table.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { EXIT_AS_EXPECTED, EXIT_DIFFERS, EXIT_INCONCLUSIVE } from '../../verdict.ts';
import type { Setup } from '../file/definition.ts';
import type { SideResult } from '../search.ts';
import { verdictOf } from '../user-lab.ts';
import { durationText, findingOf, storyLines } from './story.ts';
import { USER_LAB_WORDS } from './words.ts';

export const STORY_STEPS = 30;

export interface UserLabResult {
  readonly title: string;
  readonly setup: Setup;
  /** The simulator's come first. Each has the command that replays its run. */
  readonly results: readonly (SideResult & { readonly replay: string })[];
  /** The applications whose run would take too long in real time. */
  readonly skipped: readonly SideResult[];
  /** The user asked for a real target, so the result is inconclusive without it. */
  readonly needsReal: boolean;
}

/** The expectation that a result contradicts. */
function surpriseOf({ expect }: Setup, result: SideResult): 'pass' | 'fail' | 'stall' | undefined {
  const [wanted, found] = [expect[result.side], verdictOf(result)];
  if (found === wanted || wanted === 'either') return result.isOnlyStalled ? 'stall' : undefined;
  return found === 'inconclusive' ? undefined : wanted;
}

export function exitCodeOf({ setup, results, skipped, needsReal }: UserLabResult): number {
  if (results.some((result) => surpriseOf(setup, result) !== undefined)) return EXIT_DIFFERS;
  const isOpen = results.some((result) => verdictOf(result) === 'inconclusive') || (needsReal && skipped.length > 0);
  return isOpen ? EXIT_INCONCLUSIVE : EXIT_AS_EXPECTED;
}

/** What the run found, or why it proves nothing. */
export function detailOf(result: SideResult, language: Language): string {
  const words = USER_LAB_WORDS[language];
  const finding = findingOf(result.shown);
  if (finding?.name === 'LIVENESS') return words.stalled(finding.story);
  if (finding !== undefined)
    return (words.findings[finding.name]?.(finding.values) ?? finding.story).replace(/\s+/g, ' ');
  if (verdictOf(result) === 'pass') return words.held(result.runs);
  return result.missed.map((goal) => words.missed[goal] ?? words.notFired(goal)).join(' ') || words.unjudged;
}

export function verdictRows({ results }: UserLabResult, language: Language): string[][] {
  return results
    .toSorted((a, b) => a.side.localeCompare(b.side))
    .map((each) => [
      each.side,
      USER_LAB_WORDS[language].targets[each.target],
      verdictOf(each).toUpperCase(),
      detailOf(each, language),
    ]);
}

/** The first failing run of each application. */
export function failuresOf({ setup, results }: UserLabResult): UserLabResult['results'] {
  return setup.sides.flatMap((side) => results.find((each) => each.side === side && verdictOf(each) === 'fail') ?? []);
}

/** The sentences below the verdicts. The last says whether they are as expected. */
export function closingLines(result: UserLabResult, language: Language): string[] {
  const words = USER_LAB_WORDS[language];
  const { setup, results, skipped } = result;
  const times = results.flatMap(({ side, drainMs }) =>
    drainMs === undefined ? [] : `${side} ${durationText(drainMs)}`,
  );
  const surprises = results.flatMap((each) => {
    const surprise = surpriseOf(setup, each);
    return surprise === undefined ? [] : words.unexpected[surprise](each.side);
  });
  const usual = exitCodeOf(result) === EXIT_AS_EXPECTED ? words.asExpected : words.inconclusive;
  return [
    ...(times.length === 0 ? [] : [words.times(times.join(', '))]),
    ...(setup.faults.length === 0 && results.some(({ runs }) => runs > 1) ? [words.noFaults] : []),
    ...results.flatMap(({ side, singles }) =>
      singles && singles.tried < singles.of ? words.sampled(side, singles.tried, singles.of) : [],
    ),
    ...skipped.map(({ side, shown }) => words.tooLong(side, durationText(shown.history.operations.at(-1)!.time))),
    ...(surprises.length === 0 ? [usual] : new Set(surprises)),
  ];
}

/** A result that is not as expected and has no failing run, with the command that shows one of its runs. */
export function exampleLines({ setup, results }: UserLabResult, language: Language): string[] {
  return results
    .filter(
      (each) => each.target === 'sim' && (verdictOf(each) === 'inconclusive' || surpriseOf(setup, each) === 'fail'),
    )
    .flatMap(({ side, replay }) => [USER_LAB_WORDS[language].example(side), `  ${replay}`]);
}

export function storyText(result: UserLabResult['results'][number], language: Language): string {
  const words = USER_LAB_WORDS[language];
  const heading = words.smallest(result.side, words.targets[result.target]);
  return [
    heading,
    ...storyLines(result.shown, language, STORY_STEPS),
    detailOf(result, language),
    '',
    words.replay,
    `  ${result.replay}`,
  ].join('\n');
}

export function verdictText(result: UserLabResult, language: Language): string {
  return table(USER_LAB_WORDS[language].columns, verdictRows(result, language));
}
