/** Converts the samples of a scale run to results and charts. */

import { median, spreadOf } from '@mqlab/core/support/statistics.ts';
import type { BarChart, ChartSpec, LineChart } from '@mqlab/reports/chart-spec.ts';
import type { BenchResult } from '@mqlab/reports/run-data.ts';
import type { ScaleData } from './scale.ts';
import { PARTITIONS_PER_TOPIC } from './scale-plan.ts';
import type { PartitionsSample } from './starts.ts';

type Of<T> = (sample: T) => number | null;
type Direction = BenchResult['betterIs'];

interface System {
  readonly system: string;
  readonly version: string;
}

const START_METRICS: readonly (readonly [string, string, Of<PartitionsSample>])[] = [
  ['start to ready, after a clean shutdown', 'ms', ({ clean }) => clean.readyMs],
  ['start to first acknowledged produce, after a clean shutdown', 'ms', ({ clean }) => clean.acknowledgedMs],
  ['start to ready, after kill −9', 'ms', ({ afterKill }) => afterKill.readyMs],
  ['start to first acknowledged produce, after kill −9', 'ms', ({ afterKill }) => afterKill.acknowledgedMs],
  ['acknowledged records lost by the kill', 'count', ({ recordsLost }) => recordsLost],
  ['memory when idle (RSS)', 'bytes', ({ idle }) => idle?.rssBytes ?? null],
  ['CPU usage when idle', '%', ({ idle }) => idle?.cpuPercent ?? null],
  ['open handles', 'count', ({ idle }) => idle?.handles ?? null],
];

export function scaleResults(data: ScaleData, { system, version }: System): BenchResult[] {
  const results: BenchResult[] = [];
  const add = (
    group: string,
    workload: string,
    metric: string,
    unit: string,
    betterIs: Direction,
    values: (number | null)[],
  ) => {
    const known = values.filter((value) => value !== null && Number.isFinite(value)) as number[];
    if (known.length > 0)
      results.push({ group, workload, metric, unit, betterIs, system, version, ...spreadOf(known) });
  };
  for (const [partitions, samples] of data.starts) {
    for (const [metric, unit, of] of START_METRICS) {
      add('partitions on a node', `${partitions} partitions`, metric, unit, 'lower', samples.map(of));
    }
  }
  const first = data.throughput.values().next().value ?? [];
  for (const [topics, samples] of data.throughput) {
    const row = (metric: string, unit: string, betterIs: Direction, values: (number | null)[]): void =>
      add('throughput', `${topics} topics × ${PARTITIONS_PER_TOPIC} partitions`, metric, unit, betterIs, values);
    row(
      'throughput',
      'bytes/s',
      'higher',
      samples.map((each) => each.bytesPerSecond),
    );
    row(
      'throughput kept',
      '%',
      'higher',
      samples.map((each, i) => (100 * each.bytesPerSecond) / first[i]!.bytesPerSecond),
    );
    row(
      'CPU seconds per GB, server',
      's',
      'lower',
      samples.map((each) => each.serverCpuSecondsPerGb),
    );
    row(
      'CPU seconds per GB, client',
      's',
      'lower',
      samples.map((each) => each.clientCpuSecondsPerGb),
    );
    row(
      'batches per request',
      'count',
      'higher',
      samples.map((each) => each.batchesPerRequest),
    );
    row(
      'records per batch',
      'count',
      'higher',
      samples.map((each) => each.recordsPerBatch),
    );
    row(
      'failed records',
      'count',
      'lower',
      samples.map((each) => each.failed),
    );
    row(
      'memory under load (RSS, peak)',
      'bytes',
      'lower',
      samples.map((each) => each.rssBytesPeak),
    );
  }
  const { connections } = data;
  if (connections.length > 0) {
    const row = (metric: string, unit: string, betterIs: Direction, values: (number | null)[]): void =>
      add('connections', `${connections[0]!.connections} connections`, metric, unit, betterIs, values);
    row(
      'memory per connection',
      'bytes',
      'lower',
      connections.map((each) => each.bytesPerConnection),
    );
    row(
      'throughput kept',
      '%',
      'higher',
      connections.map((each) => (100 * each.with.bytesPerSecond) / each.without.bytesPerSecond),
    );
    row(
      'throughput',
      'bytes/s',
      'higher',
      connections.map((each) => each.with.bytesPerSecond),
    );
    row(
      'memory under load (RSS, peak)',
      'bytes',
      'lower',
      connections.map((each) => each.with.rssBytesPeak),
    );
  }
  return results;
}

export function scaleCharts(data: ScaleData): Record<string, ChartSpec> {
  const charts: Record<string, ChartSpec> = {};
  if (data.starts.size > 1) {
    const [, cleanAck, , killedAck] = START_METRICS;
    const [, , , , , memory, cpu, handles] = START_METRICS;
    charts.start = growth(data, 'Time to the first acknowledged produce', 'ms', [
      ['clean shutdown', cleanAck![2]],
      ['kill −9', killedAck![2]],
    ]);
    charts.memory = growth(data, 'Memory of an idle broker', 'MB', [['RSS', scaled(memory![2], 1e-6)]]);
    charts.handles = growth(data, 'Open handles of an idle broker', '', [['handles', handles![2]]]);
    charts.processor = growth(data, 'CPU usage of an idle broker', '%', [['share of one core', cpu![2]]]);
  }
  if (data.throughput.size > 1) charts.throughput = keptChart(data);
  return charts;
}

function scaled(of: Of<PartitionsSample>, factor: number): Of<PartitionsSample> {
  return (sample) => {
    const value = of(sample);
    return value === null ? null : value * factor;
  };
}

/**
 * Plots medians by partition count. A dashed line extrapolates the first two points, so anything below it grows
 * sublinearly.
 */
function growth(
  { starts }: ScaleData,
  title: string,
  unit: string,
  lines: readonly (readonly [string, Of<PartitionsSample>])[],
): LineChart {
  const series: LineChart['series'][number][] = [];
  for (const [name, of] of lines) {
    const points: [number, number][] = [];
    for (const [partitions, samples] of starts) {
      const values = samples.map(of).filter((value) => value !== null);
      if (values.length > 0) points.push([partitions, median(values)]);
    }
    series.push({ name, points });
    const [from, next] = points;
    const last = points.at(-1);
    if (from === undefined || next === undefined || last === undefined || points.length < 3) continue;
    const slope = (next[1] - from[1]) / (next[0] - from[0]);
    const straight = from[1] + slope * (last[0] - from[0]);
    series.push({ name: `${name}, linear extrapolation`, points: [from, [last[0], straight]], line: 'dashed' });
  }
  return {
    type: 'line',
    title,
    source: 'measured on one broker; medians',
    x: { name: 'partitions', unit: '', min: 0 },
    y: { name: title.replace(/^[A-Z](?=[a-z])/, (first) => first.toLowerCase()), unit, min: 0 },
    series,
  };
}

function keptChart({ throughput }: ScaleData): BarChart {
  const first = throughput.values().next().value!;
  const kept = [...throughput.values()].map((samples) =>
    spreadOf(samples.map((each, i) => (100 * each.bytesPerSecond) / first[i]!.bytesPerSecond)),
  );
  return {
    type: 'bar',
    title: 'Relative throughput by number of topics',
    source: `measured with ${PARTITIONS_PER_TOPIC} partitions per topic, relative to the fewest topics in the same round`,
    x: { name: 'topics', unit: '' },
    y: { name: 'throughput kept', unit: '%', min: 0 },
    categories: [...throughput.keys()].map(String),
    series: [
      {
        name: 'kept',
        values: kept.map(({ median }) => median),
        min: kept.map(({ min }) => min),
        max: kept.map(({ max }) => max),
      },
    ],
  };
}
