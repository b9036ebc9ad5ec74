/** The data that the page needs to run a story again in the browser: its replay token, its names, and the choices. */
import type { Language } from '../language/languages.ts';
import { wordsOf } from '../language/words.ts';
import { pairsOf, type QuestionText } from '../template.ts';
import type { Cast, Narration } from './narrate.ts';
import { castIn, narrationOf, type StorySide, storySides, type WrittenStory } from './written-story.ts';

/** A scenario that the reader can select, and its label. */
type Choice = readonly [scenario: string, label: string];

/** The written text for one scenario, with the event patterns of each step. */
export type Script = {
  readonly scenario: string;
  readonly narration: Narration;
  readonly events: readonly (readonly string[])[];
};

export type StoryRun = {
  readonly token: string;
  readonly scenario: string;
  readonly cast: Cast;
  /** The ids of the records that the story follows. */
  readonly records: readonly string[];
  /** The anomaly that the fix prevents. */
  readonly prevented: string;
  /** Scenarios that accept the same plan. */
  readonly ways: readonly Choice[];
  /** A run that has no script is narrated from its history. */
  readonly scripts: readonly Script[];
};

/** Returns the choices in the question's `try` section. */
export function choicesOf(text: QuestionText, problems: string[] = []): readonly Choice[] {
  const listed = pairsOf(text, 'try', problems);
  for (const [scenario] of listed)
    if (!/^[\w-]+$/.test(scenario)) problems.push(`section "try": "${scenario}" is not a scenario id`);
  return listed;
}

export function storyRunOf(story: WrittenStory, side: StorySide, text: QuestionText, language: Language): StoryRun {
  const { withoutFix, withFix } = wordsOf(language);
  const listed = choicesOf(text);
  const both: Choice[] = [
    [story.failure.scenario, withoutFix],
    [story.fix.scenario, withFix],
  ];
  const scripts = storySides.map((each) => ({
    scenario: story[each].scenario,
    narration: narrationOf(story, each, language),
    events: story[each].steps.map(({ events }) => events),
  }));
  return {
    token: story[side].token,
    scenario: story[side].scenario,
    cast: castIn(story, language),
    records: Object.keys(scripts[0]!.narration.records),
    prevented: story.failure.anomaly,
    ways: listed.length > 0 ? listed : both,
    scripts,
  };
}
