/** The lab's charts: latency by load, and the sensitivity of the machine count to the inputs. */

import { brokersOf } from '@mqlab/bench/capacity/brokers.ts';
import { type Figures, sizeTag } from '@mqlab/bench/capacity/figures.ts';
import type { CapacityInputs } from '@mqlab/bench/capacity/inputs.ts';
import { EXAMPLE_INPUTS, PLAN_INPUTS } from '@mqlab/bench/capacity/inputs.ts';
import { ruleOfThumb } from '@mqlab/bench/capacity/rule-of-thumb.ts';
import type { ChartSpec, LineChart, LineSeries } from '@mqlab/reports/chart-spec.ts';
import type { CapacityMeasured } from './measure.ts';
import { figuresToPlanWith } from './recorded.ts';

export function chartsOf(taken: CapacityMeasured, figures: Readonly<Figures>): Record<string, ChartSpec> {
  const charts: Record<string, ChartSpec> = {};
  for (const size of taken.sizes)
    charts[`knee-${sizeTag(size.recordBytes)}`] = kneeChart(size, figures, taken.isExternal);
  const planned = figuresToPlanWith(figures);
  charts['sensitivity-peak'] = peakChart(planned);
  charts['sensitivity-size'] = sizeChart(planned);
  return charts;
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

function brokersLine(
  name: string,
  xs: readonly number[],
  inputs: (x: number) => CapacityInputs,
  brokers: (inputs: CapacityInputs) => number,
  line: LineSeries['line'] = 'solid',
): LineSeries {
  return { name, line, points: xs.map((x) => [x, brokers(inputs(x))] as const) };
}

function peakChart(figures: Readonly<Figures>): LineChart {
  const planned = (inputs: CapacityInputs): number => brokersOf(inputs, figures).count;
  const isSetByReplication = (peakFactor: number): boolean => {
    const { count, bySafety } = brokersOf({ ...PLAN_INPUTS, peakFactor }, figures);
    return count === bySafety.value;
  };
  const flatUntil = PEAK_FACTORS.findLast(isSetByReplication) ?? 1;
  return {
    type: 'line',
    title: `Fault tolerance sets the machine count up to a peak of ${flatUntil} times the average`,
    caption: 'The dashed line is a common rule of thumb, without rounding.',
    source: 'derived from the measured throughput of one core; other inputs as in the example',
    x: { name: 'peak-to-average ratio', unit: '', scale: 'log' },
    y: { name: 'machines', unit: '', scale: 'log', min: 1 },
    series: [
      ...[1, 2, 3].map((replicas) =>
        brokersLine(
          `plan, ${replicas} ${replicas === 1 ? 'replica' : 'replicas'}`,
          PEAK_FACTORS,
          (peakFactor) => ({ ...EXAMPLE_INPUTS, peakFactor, replicas }),
          planned,
        ),
      ),
      brokersLine(
        'rule of thumb, 2 replicas',
        PEAK_FACTORS,
        (peakFactor) => ({ ...EXAMPLE_INPUTS, peakFactor }),
        (inputs) => ruleOfThumb(inputs).brokers,
        'dashed',
      ),
    ],
  };
}

function sizeChart(figures: Readonly<Figures>): LineChart {
  return {
    type: 'line',
    title: 'Machines needed by message size',
    caption:
      'The number of messages is constant. The time per record is interpolated linearly from the measured sizes.',
    source: 'derived from the measured throughput of one core; other inputs as in the example',
    x: { name: 'message size', unit: 'B', scale: 'log' },
    y: { name: 'machines', unit: '', scale: 'log', min: 1 },
    series: [
      ...[0.3, 0.6, 0.9].map((targetUtilization) =>
        brokersLine(
          `plan, ${targetUtilization * 100} % utilization`,
          RECORD_SIZES,
          (recordBytes) => ({ ...EXAMPLE_INPUTS, recordBytes, targetUtilization }),
          (inputs) => brokersOf(inputs, figures).count,
        ),
      ),
      brokersLine(
        'rule of thumb',
        RECORD_SIZES,
        (recordBytes) => ({ ...EXAMPLE_INPUTS, recordBytes }),
        (inputs) => ruleOfThumb(inputs).brokers,
        'dashed',
      ),
    ],
  };
}
