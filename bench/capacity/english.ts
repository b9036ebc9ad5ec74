/** The released exports that return English text. Each calls the function that has both languages. */
import { type Bilingual, concat, inEnglish } from '@mqlab/reports/language/bilingual.ts';
import { hardwareNote, priceNotes } from './input/assumptions.ts';
import * as caveats from './output/caveats.ts';
import * as facts from './output/facts.ts';
import * as headlines from './output/headline.ts';
import { labelsOf } from './output/labels.ts';
import * as summary from './output/summary.ts';
import type { Answer } from './result.ts';

export { summaryText } from './output/summary.ts';
export { dollars, rate, size, time } from './output/text.ts';

export type Fact = readonly [label: string, text: string];

const english =
  <Args extends unknown[]>(of: (...args: Args) => Bilingual) =>
  (...args: Args): string =>
    of(...args).en;
const englishList =
  <Args extends unknown[]>(of: (...args: Args) => Bilingual[]) =>
  (...args: Args): string[] =>
    of(...args).map(inEnglish);
const englishFacts =
  (of: (answer: Answer) => facts.Fact[]) =>
  (answer: Answer): Fact[] =>
    of(answer).map(([name, text]) => [labelsOf('en').facts[name], text.en]);

export const CONSTRAINT_COLUMNS: string[] = labelsOf('en').columns;
export const compressionText = english(facts.compressionText);
export const constraintRow = englishList(summary.constraintRow);
export const constraintsHeading = english(summary.constraintsHeading);
export const failureText = english(caveats.failureText);
export const hardwareText = english(facts.hardwareText);
export const headline = english(headlines.headline);
export const resultFacts = englishFacts(facts.resultFacts);
export const setupFacts = englishFacts(facts.setupFacts);
export const writeStopText = (answer: Answer): string | null => headlines.writeStopText(answer)?.en ?? null;
export const assumedPrices = englishList(priceNotes);
export const assumedHardware = (
  hardware: Answer['question']['hardware'],
  known: readonly string[],
  source: string,
): string => hardwareNote(hardware, known, concat(source)).en;
