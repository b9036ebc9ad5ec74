/**
 * Aggregates the samples of a comparison.
 *
 * The ratio to Kafka is computed per round, and the median of those ratios is reported. There is no ratio if Kafka has
 * no sample in any of the same rounds.
 */

import { pairedRatios, type Spread, spreadOf } from '@mqlab/core/support/statistics.ts';
import type { BenchResult } from '@mqlab/reports/run-data.ts';

export const REFERENCE = 'kafka';
export const OURS = 'mqlab';

export interface Sample {
  /** The report section. */
  readonly group: string;
  readonly workload: string;
  readonly metric: string;
  /** A unit that `reports/format.ts` knows. */
  readonly unit: string;
  readonly betterIs: 'higher' | 'lower';
  readonly system: string;
  readonly version: string;
  /** The index of the round, from 0. */
  readonly pair: number;
  readonly value: number;
}

/** Returns one result per workload, metric and system, in order of first appearance. */
export function figuresOf(samples: readonly Sample[]): BenchResult[] {
  const bySystem = Map.groupBy(samples, (each) => JSON.stringify([each.workload, each.metric, each.system]));
  return [...bySystem.values()].map((own) => {
    const { group, workload, metric, unit, betterIs, system, version } = own[0]!;
    const spread = spreadOf(own.map((each) => each.value));
    const ratio = ratioOf(own, samples);
    return {
      group,
      workload,
      metric,
      unit,
      betterIs,
      system,
      version,
      ...spread,
      pairs: own.length,
      ...(ratio === null ? {} : { ratioToKafka: ratio.median, ratioRange: { min: ratio.min, max: ratio.max } }),
    };
  });
}

/** Summarizes the per-round ratios to the system `to`. Returns null if it has no sample in the same rounds. */
export function ratioOf(own: readonly Sample[], all: readonly Sample[], to: string = REFERENCE): Spread | null {
  const ratios = roundRatios(own, all, to);
  return ratios.length === 0 ? null : spreadOf(ratios);
}

/** Divides each of `own`, which must not be empty, by the sample of the system `to` in the same round. */
export function roundRatios(own: readonly Sample[], all: readonly Sample[], to: string): number[] {
  const { workload, metric } = own[0]!;
  const reference = all.filter((each) => each.system === to && each.workload === workload && each.metric === metric);
  return pairedRatios(
    own.map(({ value }) => value),
    own.map(({ pair }) => reference.find((each) => each.pair === pair)?.value),
  );
}

/** Formats one line of `bench compare --json`. The fields are a public interface. */
export function jsonLine(result: BenchResult): string {
  const { workload, metric, unit, system, version, median, min, max, samples } = result;
  const pairs = result.pairs ?? samples;
  const ratioToKafka = result.ratioToKafka ?? null;
  return JSON.stringify({ workload, metric, unit, system, version, median, min, max, pairs, ratioToKafka });
}
