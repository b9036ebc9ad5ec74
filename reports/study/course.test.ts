import { expect, test } from 'vitest';
import type { Language } from '../language/languages.ts';
import { loadStageText, STAGE_COUNT } from './course.ts';

/** The code spans, and the numbers with their units. Word order differs between the languages. */
const factsIn = (text: string): string[] => (text.match(/`[^`]+`|-?\d+(?:[,.]\d+)*(?: (?:ms|KB|MB))?/g) ?? []).sort();

test.each(Array.from({ length: STAGE_COUNT }, (_, at) => at + 1))(
  'stage %i: each requirement, step and hint has the same numbers and code spans in English and Chinese',
  (stage) => {
    const facts = (language: Language): Record<string, string[][]> => {
      const { requirements, steps, hints } = loadStageText(stage, language);
      return { requirements: requirements.map(factsIn), steps: steps.map(factsIn), hints: hints.map(factsIn) };
    };
    expect(facts('zh')).toEqual(facts('en'));
  },
);
