/**
 * Loads the recorded throughput of one broker. On a busy machine every measurement is too low, so a plan uses these
 * values instead.
 */
import { entryOf, type Recording, recordedOn } from '../../kit/recording.ts';
import type { Figures } from './measured-figures.ts';
import data from './recorded.json' with { type: 'json' };

const THROUGHPUT = /^(record-bytes|max|max-records|ceiling|ceiling-ratio|knee|fetch|fetch-records)-/;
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

/** Above this share of the CPUs used by other programs, a measurement is too low to plan with. */
const OTHERS_PER_CORE_MAX = 0.2;

export function isDisturbed(figures: Readonly<Figures>): boolean {
  return (figures['others-per-core']?.value ?? 0) > OTHERS_PER_CORE_MAX;
}

/** Replaces disturbed measurements of a local broker. An external cluster is always planned with its own results. */
export function figuresToPlanWith(figures: Readonly<Figures>): Readonly<Figures> {
  if (!isDisturbed(figures) || figures['rss-peak'] === undefined) return figures;
  const kept = Object.entries(figures).filter(([name]) => !THROUGHPUT.test(name));
  return { ...Object.fromEntries(kept), ...RECORDED_FIGURES };
}
