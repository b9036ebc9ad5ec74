import type { Figure } from '@mqlab/reports/run-data.ts';
import { borrowed, derived } from './figures.ts';

export interface PlanLine {
  /** A stable identifier for scripts, such as `brokers`. */
  readonly name: string;
  readonly words: string;
  /** Null if the value was not measured. `missing` then gives the reason. */
  readonly figure: Figure | null;
  readonly missing?: string;
  /** The value according to a common rule of thumb. The name is part of the `--json` output. */
  readonly notes?: Figure;
}

export interface PlanSection {
  readonly title: string;
  /** The claim of the `capacity` lab that the section is about, or empty. */
  readonly claim: string;
  readonly lines: readonly PlanLine[];
}

export function line(name: string, words: string, figure: Figure | null, notes?: Figure, missing?: string): PlanLine {
  return {
    name,
    words,
    figure,
    ...(notes === undefined ? {} : { notes }),
    ...(figure === null ? { missing: missing ?? 'not measured' } : {}),
  };
}

/** A line that is calculated from others. */
export function calc(
  name: string,
  words: string,
  value: number,
  unit: string,
  formula: string,
  rule?: Figure,
): PlanLine {
  return line(name, words, derived(value, unit, formula), rule);
}

/** The value according to a common rule of thumb. */
export function thumb(value: number, unit: string, formula: string): Figure {
  return borrowed(value, unit, `a common rule of thumb: ${formula}`);
}
