import { type Figures, measured } from '@mqlab/bench/capacity/figures.ts';
import { DAY_SECONDS, EXAMPLE_INPUTS, PLAN_INPUTS } from '@mqlab/bench/capacity/inputs.ts';
import { ruleOfThumb } from '@mqlab/bench/capacity/rule-of-thumb.ts';
import { measuredSizes, writeRecordsPerSecond } from '@mqlab/bench/capacity/write-model.ts';
import type { LoadResult } from '@mqlab/bench/load/run-load.ts';
import { expect, test } from 'vitest';
import { judgeClaims } from './conclusions.ts';
import type { SizeMeasured } from './measure.ts';
import { kneeOf } from './measured-figures.ts';
import { peakHourFactor } from './peak-hour.ts';
import { planCapacity } from './plan.ts';
import { RECORDED_FIGURES } from './recorded.ts';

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

test('the rule of thumb: 1.8 brokers at 20 MB/s, 3 only with the bracket rounded up', () => {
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

test('a broker is planned with what it keeps up with, not with its maximum', () => {
  expect(plannedValue('knee')).toBe(180e6);
  expect(plannedValue('broker-planned')).toBe(108e6);
  const slow = { ...figures, 'knee-1k': measured(50e6, 'bytes/s') };
  expect(plannedValue('broker-planned', PLAN_INPUTS, slow)).toBe(30e6);
  // Peak 23.7 MB/s × 3 / 50 + 23.7 × 3 / 500 = 1.56 fully loaded machines. At 60 % that is 3, plus one spare.
  expect(plannedValue('brokers', PLAN_INPUTS, slow)).toBe(4);
  // For another size, the interpolated maximum times the share sustained at the nearest size.
  const share = 180 / 204.8;
  expect(plannedValue('knee', { ...PLAN_INPUTS, recordBytes: 100 })).toBeCloseTo(100e6 * share, -2);
  const { 'knee-1k': _knee, ...without } = figures;
  const blind = planCapacity(PLAN_INPUTS, without).sections.flatMap(({ lines }) => lines);
  expect(blind.find(({ name }) => name === 'knee')!.figure).toMatchObject({ value: 51.2e6, label: 'derived' });
});

test('the plan is for Kafka: three replicas, controllers apart, heap and page cache, with where each number is from', () => {
  expect(PLAN_INPUTS.replicas).toBe(3);
  expect(plannedValue('brokers', PLAN_INPUTS)).toBe(3);
  expect(plannedValue('controllers', PLAN_INPUTS)).toBe(3);
  expect(plannedValue('heap', PLAN_INPUTS)).toBe(6 * 2 ** 30);
  expect(plannedValue('memory', PLAN_INPUTS)).toBeCloseTo(6 * 2 ** 30 + 23_703_703.7 * 300, -3);
  expect(plannedValue('network-in', PLAN_INPUTS)).toBeCloseTo((23_703_703.7 * 3) / 2, -1);
  expect(planCapacity({ ...PLAN_INPUTS, replicas: 2 }, figures).limits.join(' ')).toContain('min.insync.replicas=2');
  expect(planCapacity(PLAN_INPUTS, figures).limits.join(' ')).not.toContain('min.insync.replicas=2');
});

test('brokers: throughput and safety are kept apart', () => {
  expect(plannedValue('brokers-by-throughput')).toBe(1);
  expect(plannedValue('brokers')).toBe(3);
  // Twenty times the peak: 474 MB/s × 2 / 180 + 474 × 2 / 500 = 5.27 + 1.9. At 60 % that is 12, plus one spare.
  const heavy = { ...EXAMPLE_INPUTS, peakFactor: 400 };
  const peak = (1e8 * 1024 * 400) / DAY_SECONDS;
  const busy = (peak * 2) / 180e6 + (peak * 2) / 500e6;
  expect(plannedValue('busy', heavy)).toBeCloseTo(busy, 9);
  expect(plannedValue('brokers', heavy)).toBe(Math.ceil(busy / 0.6) + 1);
  expect(plannedValue('brokers', { ...EXAMPLE_INPUTS, replicas: 1 })).toBe(1);
});

test('a machine has a broker for each core, and takes as many times as much, less a tenth', () => {
  const ofCores = (cores: number, from: Figures = figures) => ({ ...from, cores: measured(cores, 'count') });
  expect(plannedValue('machine', PLAN_INPUTS, ofCores(1))).toBe(180e6);
  expect(plannedValue('machine', PLAN_INPUTS, ofCores(8))).toBeCloseTo(180e6 * 7.2, 0);
  // 948 MB/s at peak: 948 / 180 + 948 / 500 = 7.2 fully loaded cores. One eight-core machine at 60 % is not enough.
  const heavy = { ...PLAN_INPUTS, replicas: 1, peakFactor: 800 };
  const machines = (cores: number) => plannedValue('brokers', { ...heavy, cores }, ofCores(2));
  expect([machines(1), machines(8), machines(64)]).toEqual([12, 2, 1]);
  expect(plannedValue('partitions', { ...heavy, cores: 64 }, ofCores(2))).toBe(64);
  // An external cluster is measured as whole machines.
  expect(plannedValue('machine', { ...PLAN_INPUTS, cores: 8 })).toBe(180e6);
  expect(planCapacity({ ...PLAN_INPUTS, cores: 8 }, figures).limits.join(' ')).toContain('--cores has no effect');
});

test('disk, memory, partitions and consumers', () => {
  const kept = 102.4e9 * 1.01 * 2 * 3;
  expect(plannedValue('kept')).toBeCloseTo(kept, -3);
  expect(plannedValue('disk')).toBeCloseTo((kept + 3 * 2 * 2 ** 30) / 0.7, -3);
  expect(plannedValue('kept', { ...EXAMPLE_INPUTS, compression: 'zstd' })).toBeCloseTo(102.4e9 * 0.2 * 2 * 3, -3);
  expect(plannedValue('page-cache')).toBeCloseTo(((23_703_703.7 * 2) / 3) * 300, -3);
  expect(plannedValue('consumers')).toBe(1);
  // 23,148 records/s at peak. At 10 ms each, a consumer handles 100 per second, and is planned at 60 %.
  const slow = { ...EXAMPLE_INPUTS, consumerMsPerRecord: 10 };
  expect(plannedValue('consumers', slow)).toBe(Math.ceil(23_148.148 / 60));
  expect(plannedValue('partitions', slow)).toBe(386);
});

test('every number of a plan says what it is and where it came from', () => {
  const lines = planCapacity(EXAMPLE_INPUTS, figures, new Set(['users'])).sections.flatMap((section) => section.lines);
  expect(lines.length).toBeGreaterThan(30);
  for (const { name, figure, notes } of lines) {
    expect(figure, name).not.toBeNull();
    expect(['measured', 'derived', 'borrowed', 'given'], name).toContain(figure!.label);
    expect(Number.isFinite(figure!.value), name).toBe(true);
    if (figure!.label !== 'measured') expect(figure!.source, name).toBeTruthy();
    if (notes !== undefined) expect(notes.label, name).toBe('borrowed');
  }
  expect(lines.find(({ name }) => name === 'users')!.figure!.source).toBe('specified');
  expect(lines.find(({ name }) => name === 'replicas')!.figure!.source).toBe('default');
  expect(lines.find(({ name }) => name === 'broker-write')!.figure!.label).toBe('measured');
  expect(lines.find(({ name }) => name === 'generator-ceiling')!.figure!.value).toBe(400e6);
});

test('what no run took is missing and says why; nothing is made up', () => {
  const {
    'rss-peak': _peak,
    'fetch-1': _fetch,
    'fetch-records-1': _records,
    'disk-factor-none': _disk,
    ...rest
  } = figures;
  const plan = planCapacity(EXAMPLE_INPUTS, rest);
  const lines = plan.sections.flatMap((section) => section.lines);
  for (const name of ['own-process', 'broker-fetch', 'disk-factor', 'per-consumer', 'consumers']) {
    const found = lines.find((line) => line.name === name)!;
    expect(found.figure, name).toBeNull();
    expect(found.missing, name).toBeTruthy();
  }
});

test('a size that was not measured is derived by a line through two that were; never quicker when larger', () => {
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

test('figures that cannot be true are called so', () => {
  const limits = (more: Figures) => planCapacity(EXAMPLE_INPUTS, { ...figures, ...more }).limits.join(' ');
  expect(limits({})).not.toMatch(/idle machine|close to the load generator|disturbed/);
  expect(limits({ 'ceiling-ratio-1k': measured(1.3, 'ratio') })).toContain('Measure again on an idle machine');
  expect(limits({ 'ceiling-ratio-1k': measured(0.9, 'ratio') })).toContain("close to the load generator's limit");
  expect(limits({ 'p99-at-25-1k': measured(300, 'ms'), 'p99-at-90-1k': measured(20, 'ms') })).toContain('disturbed');
});

test('a plan made on a busy machine goes by a recorded run, and says so', () => {
  const slow: Figures = { ...figures, 'knee-1k': measured(5e6, 'bytes/s'), 'others-per-core': measured(0.6, 'ratio') };
  expect(plannedValue('brokers', PLAN_INPUTS, slow)).toBe(3);
  expect(plannedValue('knee', PLAN_INPUTS, slow)).toBe(RECORDED_FIGURES['knee-1k']!.value);
  const { limits, sections } = planCapacity(PLAN_INPUTS, slow);
  expect(limits.join(' ')).toContain('Other programs used 60 % of the CPUs');
  expect(sections.flatMap(({ lines }) => lines).find(({ name }) => name === 'knee')!.figure).toMatchObject({
    label: 'recorded',
    source: expect.stringContaining('recorded on'),
  });
  const quiet = { ...slow, 'others-per-core': measured(0.05, 'ratio') };
  expect(plannedValue('knee', PLAN_INPUTS, quiet)).toBe(5e6);
  // An external cluster keeps its own results, with the warning.
  const { 'rss-peak': _peak, ...elsewhere } = slow;
  expect(plannedValue('knee', PLAN_INPUTS, elsewhere)).toBe(5e6);
});

test('claims are judged by numbers: other numbers, another verdict', () => {
  const of = (claim: string, from: Figures = figures, inputs = EXAMPLE_INPUTS) =>
    judgeClaims(from, inputs).find((judged) => judged.claim === claim)!;
  expect(of('C80').verdict).toBe('conditional');
  expect(of('C80', figures, { ...EXAMPLE_INPUTS, recordBytes: 864 }).verdict).toBe('confirmed');
  expect(of('C80', figures, { ...EXAMPLE_INPUTS, users: 5e6 }).verdict).toBe('refuted');
  expect(of('C81').verdict).toBe('conditional');
  expect(of('C81').scope).toContain('The formula gives 1.95 as written');
  expect(of('C82').verdict).toBe('conditional');
  expect(of('C83').verdict).toBe('conditional');
  expect(of('C83', { ...figures, 'rss-peak': measured(12e9, 'bytes') }).verdict).toBe('confirmed');
  expect(of('C84').verdict).toBe('conditional');
  expect(of('C84', { ...figures, 'partitions-4-ratio': measured(3.9, 'ratio') }).verdict).toBe('confirmed');
  const { 'rss-peak': _peak, ...rest } = figures;
  expect(of('C83', rest)).toMatchObject({ verdict: 'not measurable here', isMeasured: false });
});

test("the fullest hour of the records' own day", () => {
  const records = Array.from({ length: 2_400 }, (_, i) => ({
    value: `{"date":"2001/01/01 ${String(i % 24).padStart(2, '0')}:30"}`,
  }));
  expect(peakHourFactor(records)).toBe(1);
  const uneven = [...records, ...Array.from({ length: 100 }, () => ({ value: '{"date":"2001-01-01T12:00"}' }))];
  expect(peakHourFactor(uneven)).toBeCloseTo(200 / (2_500 / 24), 9);
  expect(peakHourFactor([{ value: '{"a":1}' }])).toBeNull();
});

test('the knee ends where the first load was not kept up with, whatever came after', () => {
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
