/**
 * Loads the recorded throughput of one broker. On a busy machine every measurement is too low, so a plan uses these
 * values instead.
 */

import { type Figures, withFallback } from '@mqlab/bench/capacity/figures.ts';
import { entryOf, type Recording, recordedOn } from '../../kit/recording.ts';
import data from './recorded.json' with { type: 'json' };

/** The metrics that a plan reads. */
const PLANNED = /^((record-bytes|max|max-records|ceiling|knee)-\d+[kb]|fetch(-records)?-1)$/;

const entry = entryOf(data as Recording<unknown> as Recording<Figures>, 'mqlab');

export const RECORDED_FIGURES: Readonly<Figures> = Object.fromEntries(
  Object.entries(entry.result)
    .filter(([name]) => PLANNED.test(name))
    .map(([name, figure]) => [
      name,
      figure.label === 'measured'
        ? { ...figure, label: 'recorded', source: `${recordedOn(entry)}: ${figure.source}` }
        : figure,
    ]),
);

export { isDisturbed } from '@mqlab/bench/capacity/figures.ts';

export function figuresToPlanWith(figures: Readonly<Figures>): Readonly<Figures> {
  return withFallback(figures, RECORDED_FIGURES);
}
