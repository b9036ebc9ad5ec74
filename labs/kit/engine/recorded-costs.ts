/**
 * The costs that a quick run shows without measuring them. They have the same names as in the full profile.
 *
 * Invariant: every recorded value and chart says when and where it was measured.
 */
import { existsSync, readFileSync } from 'node:fs';
import { entryOf, type Recording, recordedFiguresOf, recordedSource } from '@mqlab/bench/common/measure/recording.ts';
import type { LabCosts, LabFigures } from '../lab.ts';

export const COSTS_FILE = 'recorded-costs.json';
/** The only entry of the recording. */
export const COSTS_SYSTEM = 'mqlab';

/** Returns null if the lab has no recording. `module` is the URL of the lab's module. */
export function recordedCosts(module: string): LabFigures | null {
  const file = new URL(COSTS_FILE, module);
  if (!existsSync(file)) return null;
  const entry = entryOf(JSON.parse(readFileSync(file, 'utf8')) as Recording<LabCosts>, COSTS_SYSTEM);
  const { figures, charts = {}, price } = entry.result;
  return {
    figures: recordedFiguresOf(figures, entry),
    charts: Object.fromEntries(
      Object.entries(charts).map(([name, chart]) => [name, { ...chart, source: recordedSource(chart.source, entry) }]),
    ),
    price,
    limits: ['The costs are recorded results of an earlier run. Use --profile full to measure them on this machine.'],
  };
}

/** Adds costs to the other measurements of a lab. */
export function withCosts(taken: LabFigures, costs: LabFigures): LabFigures {
  return {
    ...taken,
    figures: { ...taken.figures, ...costs.figures },
    charts: { ...taken.charts, ...costs.charts },
    price: [...(costs.price ?? []), ...(taken.price ?? [])],
    limits: [...(taken.limits ?? []), ...(costs.limits ?? [])],
  };
}
