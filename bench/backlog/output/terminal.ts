/** Lays out the answer for a terminal. */

import { paragraph } from '@mqlab/core/cli/kit/layout.ts';
import { table } from '@mqlab/core/cli/kit/table.ts';
import { visibleName } from '@mqlab/core/support/visible.ts';
import { padded, widthOf } from '@mqlab/core/support/wrap.ts';
import { type Fact, sentences } from './facts.ts';
import { headline } from './headline.ts';
import { repairFacts } from './history.ts';
import { missingFacts, noteTexts, stateFacts } from './state.ts';
import { planSteps, type View } from './steps.ts';
import { adviceFacts, remedyRows } from './summary.ts';
import type { Words } from './words.en.ts';

export function factsText(facts: readonly Fact[], words: Words): string {
  const width = Math.max(...Object.values(words.labels).map(widthOf)) + 2;
  const line = (label: string, text: string): string => paragraph(visibleName(text), padded(label, width));
  return facts.flatMap(([label, ...texts]) => texts.map((text, at) => line(at === 0 ? label : '', text))).join('\n');
}

/** @param showsFlags Whether to name the flags that give more. */
export function answerText(view: View, showsFlags: boolean): string {
  const { forecast, words } = view;
  const notes = noteTexts(forecast, words);
  const closing = [...repairFacts(forecast, words), ...adviceFacts(forecast, words), ...missingFacts(forecast, words)];
  if (notes.length > 0) closing.push([words.labels.notes, sentences(words, ...notes)]);
  if (showsFlags && forecast.plan !== null && forecast.withheld === null) closing.push([words.labels.next, words.next]);
  return [
    `${paragraph(visibleName(headline(forecast, words)))}\n${factsText(stateFacts(forecast, words), words)}`,
    forecast.advice && table(words.columns, remedyRows(forecast, words)),
    factsText(closing, words),
  ]
    .filter(Boolean)
    .join('\n\n');
}

/** Commands are not wrapped, so that they can be copied. Empty if there is nothing to do. */
export function stepsText(view: View): string {
  const { report } = view.words;
  const lines = planSteps(view).flatMap(({ text, commands }, at) => [
    paragraph(visibleName(text), `${String(at + 1).padStart(2)}. `),
    ...commands.map((command) => `      ${visibleName(command)}`),
  ]);
  return lines.length === 0
    ? ''
    : [
        report.steps,
        ...lines,
        ...(view.forecast.sampled === null || view.forecast.history?.saved?.system === 'kafka'
          ? [report.placeholders]
          : []),
      ].join('\n');
}
