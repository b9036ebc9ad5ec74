/** The data that the page needs to run a story again in the browser: its replay token, its names, and the choices. */
import type { Words } from '../language/words.ts';
import type { FixedRun, Witness } from '../run-data.ts';
import { type PartName, pairsOf, type QuestionText } from '../template.ts';
import { type Cast, castOf, type Narration } from './narrate.ts';

/** A scenario that the reader can select, and its label. */
export type Choice = readonly [scenario: string, label: string];

export type StoryRun = {
  readonly token: string;
  readonly scenario: string;
  readonly cast: Cast;
  /** The values of the records that the story follows. */
  readonly records: readonly string[];
  /** The anomaly that the fix prevents. */
  readonly prevented: string;
  /** Scenarios that accept the same plan. */
  readonly ways: readonly Choice[];
};

const STORY = /\{\{\s*story:([\w-]+)\/([\w-]+)\s*\}\}/;

/** Returns the choices in the question's `try` section. The default is the failing scenario and its fix. */
export function choicesOf(text: QuestionText, lab: string, words: Words, problems: string[] = []): readonly Choice[] {
  const listed = pairsOf(text, 'try', problems);
  for (const [scenario] of listed)
    if (!/^[\w-]+$/.test(scenario)) problems.push(`section "try": "${scenario}" is not a scenario id`);
  if (listed.length > 0) return listed;
  const scenarioIn = (part: PartName): string | undefined => {
    const [, storyLab, scenario] =
      STORY.exec(
        text.parts
          .get(part)
          ?.lines.map((line) => line.text)
          .join('\n') ?? '',
      ) ?? [];
    return storyLab === lab ? scenario : undefined;
  };
  const [failing, fixed] = [scenarioIn('break'), scenarioIn('fix')];
  if (failing === undefined || fixed === undefined) return [];
  return [
    [failing, words.withoutFix],
    [fixed, words.withFix],
  ];
}

/** Returns undefined if the story cannot be run in the browser. */
export function storyRunOf(
  { lab, name, story }: { readonly lab: string; readonly name: string; readonly story: Witness | FixedRun },
  { records }: Narration,
  text: QuestionText,
  words: Words,
): StoryRun | undefined {
  const token = /mq1\.[\w-]+/.exec(story.replay)?.[0];
  // The page does not include the user's own input records.
  if (token === undefined || story.replay.includes(' --input ')) return undefined;
  return {
    token,
    scenario: name,
    cast: castOf(text),
    records: Object.keys(records),
    prevented: 'finding' in story ? story.finding.checker : (story.prevented ?? ''),
    ways: choicesOf(text, lab, words),
  };
}

/** @deprecated Use `choicesOf`. */
export const waysOf = choicesOf;
