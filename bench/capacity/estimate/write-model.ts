/**
 * Estimates produce throughput at any record size. The time per record is a + b × bytes, fitted to the two nearest
 * measured sizes. With only one measured size, bytes per second are assumed to be constant.
 *
 * Invariants: a measured size returns the measurement itself. Neither a nor b is negative, so noise cannot make larger
 * records faster.
 */
import type { Figure } from '@mqlab/reports/run-data.ts';
import { derived, type Figures } from './figures.ts';

interface MeasuredSize {
  readonly recordBytes: number;
  readonly recordsPerSecond: Figure;
}

export function measuredSizes(figures: Readonly<Figures>): MeasuredSize[] {
  return Object.entries(figures)
    .flatMap(([name, figure]) => {
      const tag = /^record-bytes-(.+)$/.exec(name)?.[1];
      const recordsPerSecond = tag === undefined ? undefined : figures[`max-records-${tag}`];
      return recordsPerSecond === undefined ? [] : [{ recordBytes: figure.value, recordsPerSecond }];
    })
    .sort((a, b) => a.recordBytes - b.recordBytes);
}

export function writeRecordsPerSecond(sizes: readonly MeasuredSize[], recordBytes: number): Figure {
  const exact = sizes.find((size) => size.recordBytes === recordBytes);
  if (exact !== undefined) return exact.recordsPerSecond;
  const [only] = sizes;
  if (only === undefined) throw new Error('Cannot plan capacity: no produce throughput was measured');
  if (sizes.length === 1) {
    const value = (only.recordsPerSecond.value * only.recordBytes) / recordBytes;
    return derived(
      value,
      'records/s',
      `measured with ${only.recordBytes} B records; the same bytes per second are assumed`,
    );
  }
  const [small, large] = nearestTwo(sizes, recordBytes);
  const secondsOf = (size: MeasuredSize): number => 1 / size.recordsPerSecond.value;
  const slope = (secondsOf(large) - secondsOf(small)) / (large.recordBytes - small.recordBytes);
  const fixed = secondsOf(small) - slope * small.recordBytes;
  const through = `time per record = a + b × bytes, fitted to the results for ${small.recordBytes} B and ${large.recordBytes} B`;
  if (slope < 0) return derived(1 / secondsOf(small), 'records/s', `${through}; b is set to 0`);
  if (fixed < 0) {
    const perByte = secondsOf(large) / large.recordBytes;
    return derived(1 / (perByte * recordBytes), 'records/s', `${through}; a is set to 0`);
  }
  return derived(1 / (fixed + slope * recordBytes), 'records/s', through);
}

function nearestTwo(sizes: readonly MeasuredSize[], recordBytes: number): [MeasuredSize, MeasuredSize] {
  const above = sizes.findIndex((size) => size.recordBytes > recordBytes);
  const at = above < 0 ? sizes.length - 1 : Math.max(1, above);
  return [sizes[at - 1]!, sizes[at]!];
}
