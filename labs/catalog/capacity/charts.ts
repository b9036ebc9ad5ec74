/** The charts of the example and of a load test. */

import { type Figures, sizeTag } from '@mqlab/bench/capacity/estimate/figures.ts';
import type { CapacityInputs } from '@mqlab/bench/capacity/estimate/inputs.ts';
import { PLAN_INPUTS } from '@mqlab/bench/capacity/estimate/inputs.ts';
import { questionOf } from '@mqlab/bench/capacity/estimate/plan.ts';
import { ruleOfThumb } from '@mqlab/bench/capacity/estimate/rule-of-thumb.ts';
import type { CapacityMeasured } from '@mqlab/bench/capacity/measurement/measure.ts';
import { figuresToPlanWith } from '@mqlab/bench/capacity/measurement/recorded.ts';
import { sizeCluster } from '@mqlab/bench/capacity/model/size-cluster.ts';
import type { ChartSpec, LineChart, LineSeries } from '@mqlab/reports/chart-spec.ts';

export function chartsOf(
  taken: CapacityMeasured,
  figures: Readonly<Figures>,
  inputs = PLAN_INPUTS,
): Record<string, ChartSpec> {
  const charts: Record<string, ChartSpec> = {};
  for (const size of taken.sizes)
    charts[`knee-${sizeTag(size.recordBytes)}`] = kneeChart(size, figures, taken.isExternal);
  return { ...charts, ...sensitivityCharts(figuresToPlanWith(figures), inputs) };
}

function kneeChart(
  size: CapacityMeasured['sizes'][number],
  figures: Readonly<Figures>,
  isExternal: boolean,
): LineChart {
  const tag = sizeTag(size.recordBytes);
  const points = size.open.flatMap(({ result }) => {
    const offered = result.workload.recordsPerSecond as number;
    return result.latency === null ? [] : [{ x: (offered * size.recordBytes) / 1e6, latency: result.latency }];
  });
  const series = (name: string, of: (latency: (typeof points)[number]['latency']) => number): LineSeries => ({
    name,
    points: points.map(({ x, latency }) => [x, Math.max(0.001, of(latency))] as const),
  });
  const ceiling = figures[`ceiling-${tag}`]!.value / 1e6;
  const maximum = figures[`max-${tag}`]!.value / 1e6;
  return {
    type: 'line',
    title: `Latency by offered load, ${size.recordBytes} B records`,
    caption:
      "Latency counts from the intended send time to the acknowledgement. The curves turn upward at the knee, where requests begin to queue. The load generator's limit is its throughput against a server that stores nothing.",
    source: `measured on ${isExternal ? 'an external cluster' : 'one local broker core'}; acks=all, one partition, open loop; the marks are closed-loop results`,
    x: {
      name: 'offered load',
      unit: 'MB/s',
      min: 0,
      max: Math.ceil(Math.max(ceiling, maximum, ...points.map(({ x }) => x)) * 1.08),
    },
    y: { name: 'latency', unit: 'ms', scale: 'log' },
    series: [
      series('p50', (latency) => latency.p50Ms),
      series('p99', (latency) => latency.p99Ms),
      series('p99.9', (latency) => latency.p999Ms),
      series('max', (latency) => latency.maxMs),
    ],
    marks: [
      { at: maximum, label: 'broker maximum', tone: 'warn' },
      { at: ceiling, label: 'load generator limit', tone: 'neutral' },
    ],
  };
}

/** Evenly spaced on a logarithmic axis. */
const PEAK_FACTORS = Array.from({ length: 28 }, (_, i) => Number((10 ** (i / 10)).toPrecision(3)));
const RECORD_SIZES = Array.from({ length: 24 }, (_, i) => Math.round(50 * 10 ** (i / 7)));

/** Shows how the number of brokers depends on the two inputs that are least certain. */
export function sensitivityCharts(loadTest: Readonly<Figures>, workload = PLAN_INPUTS): Record<string, LineChart> {
  const chart = (input: keyof CapacityInputs, xs: readonly number[], name: string, unit: string): LineChart => {
    const points = (brokers: (inputs: CapacityInputs) => number): LineSeries['points'] =>
      xs.map((x) => [x, brokers({ ...workload, [input]: x })] as const);
    const planned = points((inputs) => sizeCluster(questionOf(inputs, loadTest)).brokers);
    const [flatUntil, fewest] = planned.findLast(([, brokers]) => brokers === planned[0]![1])!;
    return {
      type: 'line',
      title: `Brokers by ${name}`,
      caption: `${fewest} brokers are still enough at a ${name} of ${`${flatUntil} ${unit}`.trim()}.`,
      source: 'calculated by the capacity model for the default instance type; other inputs as in the plan',
      x: { name, unit, scale: 'log' },
      y: { name: 'brokers', unit: '', scale: 'log', min: 1 },
      series: [
        { name: 'model', step: true, points: planned },
        { name: 'rule of thumb', line: 'dashed', points: points((inputs) => ruleOfThumb(inputs).brokers) },
      ],
    };
  };
  return {
    'sensitivity-peak': chart('peakFactor', PEAK_FACTORS, 'peak factor', ''),
    'sensitivity-size': chart('recordBytes', RECORD_SIZES, 'message size', 'B'),
  };
}

const CONSTRAINTS = {
  'disk-size': 'disk size',
  'disk-throughput': 'disk throughput',
  network: 'network',
  cpu: 'CPU',
  partitions: 'partitions',
  safety: 'availability',
} as const;

/** The lesson's chart. */
export function constraintsChart(plan: Readonly<Figures>): ChartSpec {
  return {
    type: 'bar',
    title: 'Brokers that each constraint needs',
    caption: 'The strictest constraint decides.',
    source: 'calculated by the capacity model',
    x: { name: 'constraint', unit: '' },
    y: { name: 'brokers', unit: '' },
    categories: Object.values(CONSTRAINTS),
    horizontal: true,
    series: [
      { name: 'brokers', values: Object.keys(CONSTRAINTS).map((name) => plan[`plan-brokers-by-${name}`]!.value) },
    ],
  };
}
