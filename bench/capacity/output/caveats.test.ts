import { expect, test } from 'vitest';
import { capacity, file, flat, planOf } from '../test/command.ts';

const textOf = async (flags: string): Promise<string> => flat(await capacity(flags));
const SIX = '--brokers 6 --instance kafka.m5.xlarge --disk-size 2TB --retention 3d --tolerate zone';

test('an undersized cluster is reported as "Too small", with no cluster to order and no time left for growth', async () => {
  const flags = `${SIX} --ingress 40MB/s --growth 30%/year`;
  const text = await textOf(flags);
  expect(text).toMatch(/Too small Amazon MSK: 6 ×.*Growth disk-size already exceeds its limit/);
  expect(text).not.toContain('Order');
  expect(await planOf(flags)).toMatchObject({ order: null, growth: { exhaustion: { seconds: 0 } } });
});

test.each([
  [`${SIX} --ingress 5MB/s`, 'survived: the peak fits on the remaining 4 brokers'],
  [`${SIX} --ingress 40MB/s`, 'not survived: disk-size is at 263 % even with all zones up'],
  ['--brokers 3 --ingress 110MB/s --batch-size 1MB --retention 1h --tolerate zone', 'survived, but beyond the limits'],
  ['--ingress 5MB/s --zones 2 --tolerate zone', 'not survived: writes stop'],
  ['--ingress 5MB/s --replicas 1 --tolerate zone', 'not survived: a topic with one replica'],
])('with %s, the summary says whether the cluster survives the loss of a zone', async (flags, verdict) =>
  expect(await textOf(flags)).toContain(`Zone loss ${verdict}`),
);

test('if no cluster fits the given flags, --optimize names those flags and the cheapest cluster without each', async () => {
  const flags = `${SIX} --ingress 40MB/s --optimize`;
  const { order, cost } = await planOf(flags.replace('--disk-size 2TB ', ''));
  const [gib, price] = [order.volume.gib, Math.round(cost.total)].map((each) => each.toLocaleString('en-US'));
  const message = await capacity(flags).catch(String);
  expect(message).toMatch(
    /no cluster with --brokers 6 and .*--disk-size 2TB carries this load.*Without --brokers: 24 ×/,
  );
  expect(message).toContain(`Without --disk-size: 6 × kafka.m5.xlarge, ${gib} GiB, for $${price} per month`);
  await expect(
    capacity('--ingress 100MB/s --retention 7d --brokers 3 --disk-size 1TB --no-tls --optimize'),
  ).rejects.toThrow('Without --brokers and --disk-size: 15 ×');
  await expect(capacity('--ingress 100MB/s --partitions 1 --optimize')).rejects.toThrow('Without --partitions: ');
});

test('the summary names the tolerated failure and the default for TLS, unless both are given', async () => {
  expect(await capacity('--ingress 5MB/s')).toMatch(
    /^Assumes .*1 broker down.*add --tolerate zone.*MSK.*add --no-tls\)$/m,
  );
  expect(await capacity('--ingress 5MB/s --provider ec2')).toMatch(/^Assumes .*no TLS .*--tls/m);
  expect(await capacity('--ingress 5MB/s --tls --tolerate zone')).not.toContain('Assumes');
  expect(await capacity('--ingress 5MB/s --provider express')).not.toMatch(/Assumes|rule of thumb/);
});

test.each(['--ingress 100MB/s --retention 7d', '--ingress 60MB/s --retention 1d --tls --linger 0'])(
  '%s --optimize names one bottleneck, the constraint that sets the broker count',
  async (flags) => {
    const { bottleneck, headroom, sizedBy } = await planOf(`${flags} --optimize`);
    expect(bottleneck).toBe(sizedBy);
    const text = await capacity(`${flags} --optimize`);
    expect(text).toContain(`Bottleneck: ${sizedBy}.`);
    expect(text.includes('The disks are sized to fit.')).toBe(sizedBy !== headroom.limitedBy);
    expect(text).toMatch(new RegExp(`^${sizedBy} .*<- bottleneck$`, 'm'));
  },
);

test('if CPU is the bottleneck, the summary warns that the estimate is uncertain and suggests --load-test and --batch-size', async () => {
  const busy = '--ingress 200MB/s --consumer-groups 3 --retention 1h --tls --provider azure';
  for (const flags of [busy, `${busy} --optimize`, '--brokers 3 --cores 2 --retention 1h'])
    expect(await textOf(flags)).toMatch(/CPU is the least certain estimate.*--load-test.*--batch-size/);
  const [, batching, brokers] = /With (--batch-size .*?), you need (\d+) /.exec(await textOf(busy))!;
  expect((await planOf(`${busy} ${batching}`)).brokers).toBe(Number(brokers));
  expect(await textOf('--ingress 100MB/s --retention 7d')).not.toContain('least certain');
});

test('a CPU estimate outside its validated range gives a range in the first line, also in the JSON', async () => {
  const busy = '--ingress 60MB/s --retention 1h --keyed --producers 500 --instance m7g.large';
  const { brokers, cpu } = await planOf(busy);
  expect(cpu).toMatchObject({ p99Ms: 500, isValidated: false });
  expect(cpu.lowerBound.brokers).toBeLessThan(brokers);
  expect(await textOf(busy)).toMatch(
    `You need ${brokers} brokers in 3 zones, or as few as ${cpu.lowerBound.brokers} if a load test`,
  );
});

test('the expected CPU use is a range above the constraint, and a stricter --p99 needs more CPU', async () => {
  const small = '--brokers 3 --instance m7g.large --ingress 1.5MB/s --retention 1h';
  const [{ cpu, constraints }, strict] = [await planOf(small), await planOf(`${small} --p99 20ms`)];
  expect(constraints[3]).toMatchObject({ name: 'cpu', holds: true, utilization: cpu.utilization.min });
  expect(cpu.utilization.max).toBeGreaterThan(2 * cpu.utilization.min);
  expect(strict.cpu.utilization.min).toBeGreaterThan(cpu.utilization.min);
  expect(await textOf(small)).toMatch(/CPU use \d+ to \d+ % at peak/);
});

test('many consumers of small topics get a warning that their empty fetches are not in the estimate', async () => {
  const flags = '--brokers 3 --instance m7g.large --ingress 10KB/s --partitions 3 --consumer-groups';
  expect(await textOf(`${flags} 200`)).toContain('the consumers send 800 fetches per second');
  expect(await textOf(`${flags} 2`)).not.toContain('Even without traffic');
});

test.each([
  ['--ingress 6 TB/day --retention 5d', "as in --ingress '6 TB/day'"],
  ['--tls --retention=5 days', "as in --retention '5 days'"],
  ['--ingress 500 GB per day', "as in --ingress '500 GB per day'"],
  ['--tls topics.csv', 'accepts only flags'],
])('the unquoted or stray argument in %s is rejected with a hint', (flags, hint) =>
  expect(capacity(flags)).rejects.toThrow(hint),
);

test('the summary echoes the --growth rate, and with --horizon shows the future load next to today’s', async () => {
  expect(await textOf('--ingress 5MB/s --growth 5%/month')).toContain('At 5%/month (+80 % per year), ');
  expect(await textOf('--ingress 5MB/s --growth 2x/year --horizon 2y')).toMatch(
    /Load 5 MB\/s today\. In 2 years: 20 MB\/s on average.*At 2x\/year, /,
  );
});

test('with tiered storage, the summary names the local retention, and mentions the required plugin only for self-managed Kafka', async () => {
  const week = '--ingress 100MB/s --retention 7d';
  const managed = await textOf(`${week} --local-retention 6h`);
  expect(managed).toMatch(/Order .* tiered storage with a local retention of 6 h/);
  expect(managed).not.toContain('plugin');
  for (const flags of [
    '--local-retention 6h --provider ec2',
    '--local-retention 6h --cores 8',
    '--provider gcp --optimize',
  ])
    expect(await textOf(`${week} ${flags}`)).toContain('plugin');
});

test('a workload that gives only peaks says that they count as the average', async () => {
  const only = file('peaks.csv', 'topic,Peak msgs/sec\na,100');
  expect(await textOf(`--workload ${only}`)).toContain('the average rate is not given');
  const both = file('both.csv', 'topic,msgs/sec,Peak msgs/sec\na,50,100');
  expect(await textOf(`--workload ${both}`)).not.toContain('the average rate is not given');
});
