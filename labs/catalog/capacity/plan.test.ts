import { type Figures, measured } from '@mqlab/bench/capacity/estimate/figures.ts';
import { EXAMPLE_INPUTS, PLAN_INPUTS } from '@mqlab/bench/capacity/estimate/inputs.ts';
import { ruleOfThumb } from '@mqlab/bench/capacity/estimate/rule-of-thumb.ts';
import { measuredSizes, writeRecordsPerSecond } from '@mqlab/bench/capacity/estimate/write-model.ts';
import type { SizeMeasured } from '@mqlab/bench/capacity/measurement/measure.ts';
import { kneeOf } from '@mqlab/bench/capacity/measurement/measured-figures.ts';
import { RECORDED_FIGURES } from '@mqlab/bench/capacity/measurement/recorded.ts';
import type { LoadResult } from '@mqlab/bench/internal/load/run-load.ts';
import { DAY_SECONDS } from '@mqlab/core/support/units.ts';
import { expect, test } from 'vitest';
import { judgeClaims } from './conclusions.ts';
import { peakHourFactor } from './peak-hour.ts';
import { planCapacity } from './plan.ts';

/** Invented results for a broker that accepts 200,000 records/s of 1 KiB and 1,000,000 of 100 B. */
const figures: Figures = {
  'record-bytes-1k': { value: 1024, unit: 'bytes', label: 'given' },
  'max-records-1k': measured(200_000, 'records/s'),
  'max-1k': measured(204.8e6, 'bytes/s'),
  'ceiling-1k': measured(400e6, 'bytes/s'),
  'knee-1k': measured(180e6, 'bytes/s'),
  'ceiling-ratio-1k': measured(0.512, 'ratio'),
  'record-bytes-100b': { value: 100, unit: 'bytes', label: 'given' },
  'max-records-100b': measured(1_000_000, 'records/s'),
  'max-100b': measured(100e6, 'bytes/s'),
  'ceiling-100b': measured(150e6, 'bytes/s'),
  'fetch-1': measured(500e6, 'bytes/s'),
  'fetch-records-1': measured(488_000, 'records/s'),
  'partitions-4-ratio': measured(1.1, 'ratio'),
  'disk-factor-none': measured(1.01, 'ratio'),
  'disk-factor-zstd': measured(0.2, 'ratio'),
  'rss-idle': measured(80e6, 'bytes'),
  'rss-peak': measured(180e6, 'bytes'),
};

function plannedValue(name: string, inputs = EXAMPLE_INPUTS, from: Figures = figures): number {
  const found = planCapacity(inputs, from)
    .sections.flatMap(({ lines }) => lines)
    .find((line) => line.name === name);
  expect(found, name).toBeDefined();
  return found!.figure!.value;
}

test('the rule-of-thumb formula gives 1.8 brokers for a 20 MB/s peak, and 3 only if its inner term is rounded up', () => {
  const exact = ruleOfThumb({ ...EXAMPLE_INPUTS, recordBytes: 1000 });
  expect(exact.recordsPerSecond).toBeCloseTo(1157.407, 3);
  expect(exact.bytesPerSecond).toBeCloseTo(1_157_407, 0);
  expect(exact.peakBytesPerSecond).toBeCloseTo(23_148_148, 0);
  expect(exact.diskBytes).toBeCloseTo(857.142857e9, -6);
  expect(exact.brokersBracketUp).toBe(3);
  // With the usual rounding to 20 MB/s.
  const rounded = ruleOfThumb({ ...EXAMPLE_INPUTS, recordBytes: 864 });
  expect(rounded.peakBytesPerSecond).toBeCloseTo(20e6, 0);
  expect(rounded.brokers).toBeCloseTo(1.8, 6);
});

test('planCapacity() sizes the example workload at three brokers and 1.36 TB of disk, with or without load test results', () => {
  for (const from of [{}, figures]) {
    expect(plannedValue('brokers', PLAN_INPUTS, from)).toBe(3);
    expect(plannedValue('disk', PLAN_INPUTS, from) / 1e12).toBeCloseTo(1.36, 2);
  }
  expect(planCapacity({ ...PLAN_INPUTS, replicas: 2 }, figures).limits.join(' ')).toContain('min.insync.replicas=2');
  expect(planCapacity(PLAN_INPUTS, figures).limits.join(' ')).not.toContain('min.insync.replicas=2');
});

test('with a week of retention for 100 million users, disk size rather than throughput determines the broker count', () => {
  const inputs = { ...PLAN_INPUTS, users: 1e8, peakFactor: 3, retentionSeconds: 7 * DAY_SECONDS, cores: 16 };
  const { brokers } = planCapacity(inputs, RECORDED_FIGURES);
  expect(brokers).toBe(plannedValue('brokers-by-disk-size', inputs, RECORDED_FIGURES));
  expect(plannedValue('disk-per-broker', inputs)).toBeLessThanOrEqual(plannedValue('diskBytes', inputs));
  expect(plannedValue('brokers-by-safety', inputs, RECORDED_FIGURES)).toBe(3);
});

test('per-broker produce capacity is derived from the sustained rate of a load test, not from its maximum rate', () => {
  const machine = (inputs: object, from: Figures) => plannedValue('machine', { ...PLAN_INPUTS, ...inputs }, from) / 1e6;
  // An external cluster is measured as whole brokers, and a local broker per core.
  expect(machine({ cores: 4 }, figures)).toBeCloseTo(180, 0);
  expect(machine({ cores: 4 }, { ...figures, cores: measured(2, 'count') })).toBeCloseTo(720, 0);
  // For another size, the interpolated maximum times the share that was sustained at the nearest size.
  expect(machine({ recordBytes: 100 }, figures)).toBeCloseTo((100 * 180) / 204.8, 0);
  const { 'knee-1k': _knee, ...without } = figures;
  expect(machine({}, without)).toBeCloseTo(51.2, 0);
  // Peak 23.7 MB/s × (3 writes / 20 + 3 reads / 500) = 3.7 busy brokers with 64 KiB batches, which would need 9.
  // The default batches of 16 KiB cost more.
  expect(plannedValue('brokers', PLAN_INPUTS, { ...figures, 'knee-1k': measured(20e6, 'bytes/s') })).toBe(12);
  expect(plannedValue('kept', { ...EXAMPLE_INPUTS, compression: 'zstd' })).toBeCloseTo(102.4e9 * 0.2 * 2 * 3, -3);
});

test('every number in a capacity plan is finite, and names its source unless it was measured', () => {
  const lines = planCapacity(EXAMPLE_INPUTS, figures, new Set(['users'])).sections.flatMap((section) => section.lines);
  const figureOf = (name: string) => lines.find((line) => line.name === name)!.figure;
  for (const { name, figure } of lines) {
    expect(Number.isFinite(figure?.value), name).toBe(true);
    if (figure!.label !== 'measured') expect(figure!.source, name).toBeTruthy();
  }
  expect([figureOf('users')!.source, figureOf('replicas')!.source]).toEqual(['specified', 'default']);
  expect([figureOf('generator-ceiling')!.value, figureOf('own-process')!.value]).toEqual([400e6, 180e6]);
});

test('throughput for an unmeasured record size is interpolated from two measured ones, and never rises with size', () => {
  const sizes = measuredSizes(figures);
  expect(sizes.map((size) => size.recordBytes)).toEqual([100, 1024]);
  expect(writeRecordsPerSecond(sizes, 1024).label).toBe('measured');
  const between = writeRecordsPerSecond(sizes, 562);
  expect(between.label).toBe('derived');
  expect(between.value).toBeCloseTo(1 / ((1e-6 + 5e-6) / 2), 0);
  const noisy = { ...figures, 'max-records-1k': measured(2_000_000, 'records/s') };
  expect(writeRecordsPerSecond(measuredSizes(noisy), 5000).value).toBe(1_000_000);
  const one = measuredSizes(figures).slice(1);
  expect(writeRecordsPerSecond(one, 2048).value).toBe(100_000);
});

test('a capacity plan warns if the load test came near or exceeded the load generator’s limit, or had higher latency at lower load', () => {
  const limits = (more: Figures) => planCapacity(EXAMPLE_INPUTS, { ...figures, ...more }).limits.join(' ');
  expect(limits({})).not.toMatch(/idle machine|close to the load generator|disturbed/);
  expect(limits({ 'ceiling-ratio-1k': measured(1.3, 'ratio') })).toContain('Measure again on an idle machine');
  expect(limits({ 'ceiling-ratio-1k': measured(0.9, 'ratio') })).toContain("close to the load generator's limit");
  expect(limits({ 'p99-at-25-1k': measured(300, 'ms'), 'p99-at-90-1k': measured(20, 'ms') })).toContain('disturbed');
});

test('if other programs used the CPUs during a local load test, the capacity plan uses the bundled results and says so', () => {
  const local = { ...figures, cores: measured(2, 'count'), 'knee-1k': measured(5e6, 'bytes/s') };
  const busy: Figures = { ...local, 'others-per-core': measured(0.6, 'ratio') };
  expect(plannedValue('knee', PLAN_INPUTS, busy) / RECORDED_FIGURES['knee-1k']!.value).toBeCloseTo(1, 2);
  expect(plannedValue('knee', PLAN_INPUTS, local)).toBe(5e6);
  const { limits, sections } = planCapacity(PLAN_INPUTS, busy);
  expect(limits.join(' ')).toContain('Other programs used 60 % of the CPUs');
  expect(sections.flatMap(({ lines }) => lines).find(({ name }) => name === 'cpu-produce')!.figure!.label).toBe(
    'recorded',
  );
  // An external cluster keeps its own results.
  const { 'rss-peak': _peak, cores: _cores, ...external } = busy;
  expect(plannedValue('machine', PLAN_INPUTS, external)).toBe(5e6);
});

test('the verdicts on the common sizing rules change to confirmed or refuted with the workload and the measured throughput', () => {
  const of = (claim: string, inputs = {}, from: Figures = {}) =>
    judgeClaims(from, { ...EXAMPLE_INPUTS, ...inputs }).find((judged) => judged.claim === claim)!;
  expect(judgeClaims({}).map(({ verdict }) => verdict)).toEqual(Array(5).fill('conditional'));
  expect(of('C80', { recordBytes: 864 }).verdict).toBe('confirmed');
  expect(of('C81').scope).toContain('The formula gives 1.95 as written');
  expect(of('C81', {}, { ...figures, 'knee-1k': measured(20e6, 'bytes/s') }).verdict).toBe('refuted');
  expect(of('C84', { consumerMsPerRecord: 0.01 }).verdict).toBe('confirmed');
  expect(of('C84', {}, { 'partitions-4-ratio': measured(3.9, 'ratio') }).verdict).toBe('confirmed');
});

test("peakHourFactor() returns the ratio of the busiest hour to the average from the records' dates, or null without dates", () => {
  const records = Array.from({ length: 2_400 }, (_, i) => ({
    value: `{"date":"2001/01/01 ${String(i % 24).padStart(2, '0')}:30"}`,
  }));
  expect(peakHourFactor(records)).toBe(1);
  const uneven = [...records, ...Array.from({ length: 100 }, () => ({ value: '{"date":"2001-01-01T12:00"}' }))];
  expect(peakHourFactor(uneven)).toBeCloseTo(200 / (2_500 / 24), 9);
  expect(peakHourFactor([{ value: '{"a":1}' }])).toBeNull();
});

test('kneeOf() returns the highest load before the first step with high p99 latency or a missed target rate', () => {
  const at = (fraction: number, p99Ms: number, share = 1): SizeMeasured['open'][number] => ({
    fraction,
    result: {
      workload: { recordsPerSecond: 1000 * fraction },
      recordsPerSecond: 1000 * fraction * share,
      failed: 0,
      latency: { p99Ms },
    } as LoadResult,
  });
  const knee = (...open: SizeMeasured['open'][number][]) => kneeOf({ recordBytes: 1024, pairs: [], open })?.fraction;
  expect(knee(at(0.25, 5), at(0.5, 8), at(0.75, 30))).toBe(0.75);
  expect(knee(at(0.25, 5), at(0.5, 90), at(0.75, 30))).toBe(0.25);
  expect(knee(at(0.25, 5), at(0.5, 8, 0.9))).toBe(0.25);
  expect(knee(at(0.25, 500))).toBeUndefined();
});
