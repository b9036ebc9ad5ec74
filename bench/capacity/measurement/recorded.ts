/** A recorded load test of the mqlab broker. A load test on a busy machine is too low, so a plan uses this one. */

import { entryOf, type Recording, recordedOn } from '../../common/measure/recording.ts';
import { type Figures, withFallback } from '../estimate/figures.ts';
import data from './recorded.json' with { type: 'json' };

/** The metrics that a plan reads. */
const PLANNED = /^((record-bytes|max|max-records|ceiling|knee)-\d+[kb]|fetch(-records)?-1)$/;

const entry = entryOf(data as Recording<unknown> as Recording<Figures>, 'mqlab');

export const RECORDED_LOAD_TEST: Readonly<Figures> = Object.fromEntries(
  Object.entries(entry.result).map(([name, figure]) => [
    name,
    figure.label === 'measured'
      ? { ...figure, label: 'recorded', source: `${recordedOn(entry)}: ${figure.source}` }
      : figure,
  ]),
);

export const RECORDED_FIGURES: Readonly<Figures> = Object.fromEntries(
  Object.entries(RECORDED_LOAD_TEST).filter(([name]) => PLANNED.test(name)),
);

export function figuresToPlanWith(figures: Readonly<Figures>): Readonly<Figures> {
  return withFallback(figures, RECORDED_FIGURES);
}
