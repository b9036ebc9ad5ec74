import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { durationSeconds } from '@mqlab/core/support/units.ts';
import { planCapacity } from '@mqlab/labs/catalog/capacity/plan.ts';
import type { LineChart } from '@mqlab/reports/chart-spec.ts';
import { expect, test } from 'vitest';
import { answerOf } from '../answer.ts';
import { measured } from '../estimate/figures.ts';
import { EXAMPLE_INPUTS } from '../estimate/inputs.ts';
import type { PlanLine } from '../estimate/plan-line.ts';
import { parseCapacityFlags } from '../input/inputs.ts';
import type { MeasuredBy } from '../measurement/measured-figures.ts';
import { planText } from '../output/print.ts';
import { growthCharts } from '../output/report.ts';
import { file, planOf } from './command.ts';

test('capacity flags accept numbers such as 1e6 and 1,000,000, and durations such as 3d, 72h and 1.5m', () => {
  expect(parseCapacityFlags({ users: '1e6', retention: '3d', bytes: '1024' }).inputs).toEqual({
    users: 1_000_000,
    retentionSeconds: 259_200,
    recordBytes: 1024,
  });
  expect(parseCapacityFlags({ users: '1,000,000', targetUtilization: '0.5' }).inputs).toEqual({
    users: 1_000_000,
    targetUtilization: 0.5,
  });
  expect(durationSeconds('--retention', '72h')).toBe(durationSeconds('--retention', '3d'));
  expect(durationSeconds('--lag', '1.5m')).toBe(90);
  expect(parseCapacityFlags({}).inputs).toEqual({});
});

test.each([
  [{ users: '1M' }, { users: 1_000_000 }],
  [{ users: '2.3m' }, { users: 2_300_000 }],
  [{ users: '1.1 G' }, { users: 1_100_000_000 }],
  [{ bytes: '100KB' }, { recordBytes: 100_000 }],
  [{ bytes: '64 KiB' }, { recordBytes: 65_536 }],
  [{ bytes: '512B' }, { recordBytes: 512 }],
  [{ targetUtilization: '60%' }, { targetUtilization: 0.6 }],
  [{ retention: '3 days' }, { retentionSeconds: 259_200 }],
  [
    { retention: '36 Hours', lag: '5 min' },
    { retentionSeconds: 129_600, lagSeconds: 300 },
  ],
])('the capacity flags %o are converted from their unit suffixes to plain numbers', (flags, inputs) => {
  expect(parseCapacityFlags(flags).inputs).toEqual(inputs);
});

test.each([
  [{ users: '-5' }, '--users -5'],
  [{ users: 'many' }, '--users many: expected an integer from 1'],
  [{ users: '' }, '--users'],
  [{ users: '1.5' }, 'an integer'],
  [{ users: '0x10' }, '--users 0x10'],
  [{ users: 'Infinity' }, '--users'],
  [{ bytes: '0' }, '--bytes 0'],
  [{ bytes: '100KX' }, 'such as 1024, 100KB or 64KiB'],
  [{ users: '5 %' }, '--users 5 %'],
  [{ users: '1KB' }, '--users 1KB'],
  [{ users: '1,5' }, '--users 1,5'],
  [{ retention: '3 moons' }, '--retention 3 moons'],
  [{ peakFactor: '0.5' }, '--peak-factor 0.5: expected a number from 1'],
  [{ targetUtilization: '60' }, '--target-utilization 60: expected a number from 0.01 to 1'],
  [{ retention: '3' }, 's, m, h, d or w'],
  [{ retention: '0d' }, '--retention 0d'],
  [{ retention: '-3d' }, '--retention -3d'],
  [{ compression: 'zip' }, 'none, gzip, snappy, lz4, zstd'],
])('the capacity flags %o are rejected with an error that names the flag or the allowed values', (flags, message) => {
  expect(() => parseCapacityFlags(flags)).toThrow(message);
});

const by: MeasuredBy = {
  figures: {
    'record-bytes-1k': { value: 1024, unit: 'bytes', label: 'given' },
    'max-records-1k': measured(200_000, 'records/s'),
    'max-1k': measured(204.8e6, 'bytes/s'),
    'ceiling-1k': measured(400e6, 'bytes/s'),
  },
  machine: { cpu: 'An invented processor', cores: 2, memoryBytes: 2 ** 34, kernel: 'Linux 6', node: 'v26' },
  at: '2026-01-02T03:04:05.000Z',
  command: 'npx mqlab lab run capacity',
};

test.each([80, 100, 120, 200])(
  'the capacity plan text fits in %i columns, and labels values as measured, derived, borrowed or given',
  (columns) => {
    const text = planText(planCapacity(EXAMPLE_INPUTS, by.figures), by, { columns, color: false });
    const lines = text.split('\n');
    expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(Math.min(140, columns));
    expect(text).toContain('load generator limit');
    expect(text.replaceAll(/\s+/g, ' ')).toContain('2026-01-02 at 03:04 UTC');
    for (const words of ['brokers for the load alone', 'CPU limit of produce per broker']) {
      expect(lines.find((line) => line.includes(words))).toMatch(/(measured|derived|borrowed|given)/);
    }
    expect(text).toContain('missing');
  },
);

const MQLAB = fileURLToPath(new URL('../../../core/cli/mqlab.js', import.meta.url));

function mqlab(...args: string[]) {
  return spawnSync(process.execPath, [MQLAB, 'capacity', ...args], { encoding: 'utf8' });
}

test('mqlab capacity exits with code 2 and an error for an unknown flag or a missing --measured file', () => {
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-capacity-'));
  try {
    const unknown = mqlab('--speed', '5');
    expect([unknown.status, unknown.stderr]).toEqual([2, expect.stringContaining("unknown option '--speed'")]);
    const absent = mqlab('--measured', join(directory, 'no.json'));
    expect([absent.status, absent.stderr]).toEqual([2, expect.stringContaining('no.json: no such file')]);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
});

test('only the inputs that the user gave are labeled as given', async () => {
  const { sections } = await planOf('--ingress 50MB/s --replicas 2');
  const lines: PlanLine[] = sections.flatMap(({ lines }: { lines: PlanLine[] }) => lines);
  expect(lines.filter(({ figure }) => figure?.label === 'given').map(({ name }) => name)).toEqual(['replicas']);
});

test('the chart of brokers by load shows the plans for those loads', async () => {
  const chartOf = async (ingress: string) => growthCharts(await answerOf({ ingress })).brokers as LineChart;
  const { points } = (await chartOf('50MB/s')).series[0]!;
  for (const load of [5, 100]) expect(points).toContainEqual([load, (await planOf(`--ingress ${load}MB/s`)).brokers]);
});

test('--measure rejects a sample that would repeat within a batch', async () => {
  await expect(planOf(`--measure --input ${file('one.ndjson', '{"a":1}')}`)).rejects.toThrow('at least 128 KiB');
});
