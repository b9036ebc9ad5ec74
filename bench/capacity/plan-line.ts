import type { Figure } from '@mqlab/reports/run-data.ts';

export interface PlanLine {
  /** Stable, for scripts: `brokers`. */
  readonly name: string;
  readonly words: string;
  /** null: no run took it; `missing` says why. */
  readonly figure: Figure | null;
  readonly missing?: string;
  /** What the notes' formula says of the same. */
  readonly notes?: Figure;
}

export function line(name: string, words: string, figure: Figure | null, notes?: Figure, missing?: string): PlanLine {
  return {
    name,
    words,
    figure,
    ...(notes === undefined ? {} : { notes }),
    ...(figure === null ? { missing: missing ?? 'no run measured it' } : {}),
  };
}
