/** The text of an exercise. The study guide shows it too, so its parser is in `reports`. */
import { type ExerciseText, loadExerciseText } from '@mqlab/reports/study/exercise.ts';
import type { Exercise } from './catalog.ts';

export const LANGS = ['en', 'zh'] as const;
/** The language of the text, as opposed to that of the program. */
export type Lang = (typeof LANGS)[number];

export function textOf({ name }: Exercise, lang: Lang): ExerciseText {
  return loadExerciseText(name, lang);
}
