/** The measurements that a plan is computed from, by name, and constructors for labeled values. */
import type { Figure } from '@mqlab/reports/run-data.ts';

export type Figures = Record<string, Figure>;

/** Returns a record size as it appears in metric names, such as `1k` or `100b`. */
export function sizeTag(recordBytes: number): string {
  return recordBytes % 1024 === 0 ? `${recordBytes / 1024}k` : `${recordBytes}b`;
}

export function measured(value: number, unit: string, more: Partial<Figure> = {}): Figure {
  return { value, unit, label: 'measured', ...more };
}

export function derived(value: number, unit: string, source: string): Figure {
  return { value, unit, label: 'derived', source };
}

export function borrowed(value: number, unit: string, source: string): Figure {
  return { value, unit, label: 'borrowed', source };
}

export function given(value: number, unit: string, source: string): Figure {
  return { value, unit, label: 'given', source };
}

/** Above this share of the CPUs used by other programs, a measurement is too low to plan with. */
const OTHERS_PER_CORE_MAX = 0.2;
const THROUGHPUT = /^(record-bytes|max|max-records|ceiling|ceiling-ratio|knee|fetch|fetch-records)-/;

export function isDisturbed(figures: Readonly<Figures>): boolean {
  return (figures['others-per-core']?.value ?? 0) > OTHERS_PER_CORE_MAX;
}

/**
 * Replaces the throughput of a local broker with `fallback` if other programs disturbed the measurement. An external
 * cluster is always planned with its own results. Returns `figures` itself if nothing is replaced.
 */
export function withFallback(figures: Readonly<Figures>, fallback?: Readonly<Figures>): Readonly<Figures> {
  if (fallback === undefined || !isDisturbed(figures) || figures['rss-peak'] === undefined) return figures;
  const kept = Object.entries(figures).filter(([name]) => !THROUGHPUT.test(name));
  return { ...Object.fromEntries(kept), ...fallback };
}
