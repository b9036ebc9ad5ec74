/**
 * Judges the finished points of a sweep, and derives its finding. Pure.
 *
 * Invariant: a series has a finding only if it is complete and agrees with the model.
 */
import { spreadOf } from '@mqlab/core/support/statistics.ts';
import { answerOf, differences, type Metric, type Readings } from '../experiment/experiment.ts';
import type { LabText, ParameterValues } from '../parameters/parameter.ts';
import { labelOf } from './grid.ts';
import type { Sweep } from './sweep.ts';

export interface PointResult {
  readonly given: ParameterValues;
  readonly predicted: Readings;
  /** The median of a timed metric. For any other, a failure or a round that contradicts the model comes first. */
  readonly measured: Readings;
  /** For the numbers that were measured more than once. */
  readonly ranges: Readonly<Record<string, { readonly min: number; readonly max: number }>>;
  /** The metrics that contradict the model. */
  readonly differs: readonly string[];
}

export function resultsOf({ experiment, target, points }: Sweep): PointResult[] {
  return points
    .filter(({ rounds }) => rounds.length > 0)
    .map(({ given, predicted, rounds }) => {
      const measured: Record<string, Readings[string]> = {};
      const ranges: Record<string, { min: number; max: number }> = {};
      for (const [name, metric] of Object.entries(experiment.metrics)) {
        const values = rounds.flatMap((round) => round[name] ?? []);
        // One conclusive round is enough. In real time, a fault can miss its point.
        const decided = values.filter((value) => answerOf(metric, value) !== undefined);
        measured[name] =
          decided.find((value) => answerOf(metric, value) === 'yes') ??
          decided.find((value) => value !== predicted[name]) ??
          decided[0] ??
          values[0];
        if (values.length < 2 || !values.every(Number.isFinite)) continue;
        const { median, min, max } = spreadOf(values as number[]);
        if (metric.isTimed) measured[name] = median;
        ranges[name] = { min, max };
      }
      return { given, predicted, measured, ranges, differs: differences(experiment, target, predicted, measured) };
    });
}

/** The metrics of the table. The chart starts with the first. */
export function shownMetrics(sweep: Sweep): [string, Metric][] {
  const { metrics, shown } = sweep.experiment;
  const names = shown?.(resultsOf(sweep).map(({ measured }) => measured)) ?? Object.keys(metrics);
  return names.map((name) => [name, metrics[name]!]);
}

/** The metrics whose measurement is inconclusive. */
export function openMetrics({ experiment }: Sweep, { measured }: PointResult): string[] {
  return Object.entries(experiment.metrics).flatMap(([name, metric]) =>
    measured[name] !== undefined && answerOf(metric, measured[name]) === undefined ? name : [],
  );
}

/** The results by the label of the second parameter, which is empty if there is none. */
export function seriesOf(sweep: Sweep): Map<string, PointResult[]> {
  return Map.groupBy(resultsOf(sweep), ({ given }) => labelOf(sweep.axes.slice(1), given));
}

/** Whether the times and rates are as close to the model as the simulator's must be. */
export function followsModel({ experiment }: Sweep, { predicted, measured }: PointResult): boolean {
  return differences(experiment, 'sim', predicted, measured).length === 0;
}

export function findingsOf(sweep: Sweep): { readonly series: string; readonly text: LabText }[] {
  const { experiment, input, target } = sweep;
  const axis = sweep.axes[0]!;
  return [...seriesOf(sweep)].flatMap(([series, results]) => {
    const isComplete = results.length === axis.values.length && results.length > 1;
    if (!isComplete || !results.every((result) => followsModel(sweep, result))) return [];
    const text = experiment.answer?.({
      parameter: axis.name,
      points: results.map(({ given, predicted, measured }) => ({
        value: given[axis.name]!,
        given,
        readings: {
          ...predicted,
          ...Object.fromEntries(Object.entries(measured).filter(([, each]) => each !== undefined)),
        },
      })),
      predictAt: (value) => experiment.predict({ ...results[0]!.given, [axis.name]: value }, input, target),
      label: (value) => labelOf([axis], { [axis.name]: value }),
    });
    return text === undefined ? [] : { series, text };
  });
}
