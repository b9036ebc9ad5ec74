import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { capacity, directory, file, flat, planOf } from './test/command.ts';

const PLAIN = '--ingress 100MB/s --compression none';
const rows = Array.from({ length: 100 }, (_, i) => `t${i},${20_000 / (i + 1)}KB/s,none,${i % 3 === 0 ? '' : '6h'}`);
const MANY = file('many.csv', ['topic,ingress,compression,retention', ...rows].join('\n'));

test.each([
  [PLAIN, '--peak-factor'],
  [`${PLAIN} --peak 1x --disk-size 2TB`, '--retention'],
  ['--ingress 100MB/s --retention 7d --optimize', '--compression'],
  ['--ingress 100MB/s --retention 7d --compression lz4', '--compression-ratio'],
  ['--messages-per-second 50k --retention 7d --growth 50%/year --horizon 1y', '--bytes'],
  ['--ingress 100MB/s --retention 1d --cores 16', '--disk-size'],
  [`--workload ${MANY} --cores 64 --disk-size 1TB --disk-throughput 1GB/s --network 25G`, '--retention'],
])('the flags of both ends reproduce their results (%#)', async (flags, flag) => {
  const { sensitivity } = await planOf(flags);
  expect(sensitivity.flag).toBe(flag);
  for (const end of sensitivity.ends) {
    const { brokers, cost } = await planOf([flags, ...end.flags].join(' '));
    expect([end.brokers, end.dollarsPerMonth]).toEqual([brokers, cost.total]);
  }
});

test('the input follows the headline in the summary and the report, and is translated', async () => {
  const out = join(directory, 'plan');
  const flags = `--ingress 100MB/s --retention 1d --cores 16 --out ${out}`;
  const text =
    'The assumed disk size matters most: 38 brokers with --disk-size 1TB, or 3 brokers with --disk-size 16TB.';
  expect(flat(await capacity(flags))).toContain(`Bottleneck: disk-size. ${text}`);
  expect(readFileSync(join(out, 'capacity-plan.md'), 'utf8')).toContain(`**\n\n${text}`);
  expect((await capacity(`${flags} --lang zh`)).replace(/\s/g, '')).toContain(
    '对结果影响最大的假设是磁盘容量：加--disk-size1TB时为38台broker，加--disk-size16TB时为3台broker。',
  );
});

test('if no input changes the broker count, the cost decides', async () =>
  expect(flat(await capacity('--ingress 1MB/s'))).toMatch(
    /matters most: \$\d+ per month with --\S+ \S+, or \$\d+ per month/,
  ));

test('if no input changes the result, none is named', async () => {
  expect((await planOf('--ingress 1KB/s --cores 8')).sensitivity).toBeNull();
  expect(await capacity('--ingress 1KB/s --cores 8')).not.toContain('matters most');
});

test('for given brokers, the ends are the headroom', async () => {
  const flags = '--brokers 6 --ingress 5MB/s';
  for (const end of (await planOf(flags)).sensitivity.ends)
    expect(end.headroom / (await planOf([flags, ...end.flags].join(' '))).headroom.factor).toBeCloseTo(1, 2);
});

test('an input under "defaults" of a workload is not assumed', async () => {
  const flagWith = async (defaults: object): Promise<string> => {
    const workload = file('one.json', { defaults, topics: [{ name: 'a', ingress: '50MB/s' }] });
    return (await planOf(`--workload ${workload} --disk-size 1TB --compression none`)).sensitivity.flag;
  };
  expect(await flagWith({})).toBe('--retention');
  expect(await flagWith({ retention: '3d' })).not.toBe('--retention');
});
