import { expect, test } from 'vitest';
import { dollars } from '../output/text.ts';
import { capacity, file, flat, planOf } from './command.ts';

const textOf = async (flags: string): Promise<string> => flat(await capacity(flags));
const usageOf = async (name: string, flags: string): Promise<{ utilization: number; holds: boolean }> =>
  (await planOf(flags)).constraints.find((each: { name: string }) => each.name === name);

const SMALL = '--instance kafka.m7g.large --brokers 3 --disk-size 1000GiB --ingress 15MB/s --retention 3d';
const BUSY = `${SMALL} --consumer-groups 3`;
const PLAIN = `${SMALL} --no-tls`;
const STORED = '--provider azure --ingress 48MB/s --compression lz4 --peak 4x --consumer-groups 2 --retention 5d --tls';
const TOPICS = `--workload ${file(
  'topics.csv',
  'topic,ingress,partitions,retention,keys\npayments,3MB/s,12,7d,\nclicks,25MB/s,48,3d,\nlogs,12MB/s,32,1d,\nusers,0.3MB/s,6,,20M',
)} --compression lz4 --peak 2x --tls`;

test('if an extrapolated CPU estimate sets the price, the summary also gives the cheapest plan without a CPU limit', async () => {
  const [, brokers, type, gib, price] =
    /Without a CPU limit, you need (\d+) × (\S+), (\S+) GiB, for (\S+) per month/.exec(
      await textOf(`${TOPICS} --keyed --optimize`),
    )!;
  const bound = await planOf(`${TOPICS} --keyed --brokers ${brokers} --instance ${type} --disk-size ${gib}GiB`);
  expect(bound.constraints.filter(({ holds }: { holds: boolean }) => !holds)).toMatchObject([{ name: 'cpu' }]);
  expect(dollars(bound.cost.total)).toBe(price);
});

test('a partly keyed workload keeps the assumption of no keys, and a long summary keeps its blank lines', async () => {
  const text = await capacity(`${TOPICS} --optimize --growth 25%/year --horizon 1y`);
  expect(flat(text)).toContain('no keys in 3 of 4 topics (overloaded with --keyed)');
  expect(text).toMatch(/\n\nOrder.*\n\nAt peak.*\n\nCost/s);
  expect(await textOf(`${TOPICS} --keyed`)).not.toContain('no keys');
});

test('the assumption of no TLS says so if the plan would fail with TLS', async () => {
  const { utilization } = await usageOf('cpu', `${BUSY} --tls`);
  expect(await textOf(`${BUSY} --no-tls`)).toContain(`fails with TLS: cpu at ${Math.round(utilization * 100)} %`);
  expect(await textOf('--ingress 1MB/s')).not.toMatch(/(fails|overloaded) with/);
});

test('a cluster that lacks disk and CPU names both, and the instance type that keeps the number of brokers', async () => {
  const text = await textOf(`${SMALL} --consumer-groups 5`);
  const [, flags, price] =
    /not enough\. Bottleneck: disk-size, then cpu\. .*?With (.*?), you need 3 brokers, for (\S+)/.exec(text)!;
  const { order, cost } = await planOf(`--brokers 3 --ingress 15MB/s --retention 3d --consumer-groups 5 ${flags}`);
  expect([order.instanceType, dollars(cost.total)]).toEqual(['kafka.m7g.xlarge', price]);
  await expect(capacity(`${SMALL} --consumer-groups 5 --optimize`)).rejects.toThrow(
    /load\. Without --instance and --disk-size: 3 × kafka\.m7g\.xlarge.*Without --brokers: 18/,
  );
});

test('full disks get the local retention and the longest retention that fit, and only one disk size', async () => {
  const text = await textOf(PLAIN);
  const { order, cost } = await planOf(`${PLAIN} --local-retention 12h`);
  expect(order).not.toBeNull();
  expect(text).toContain(`--local-retention 12h (tiered storage, ${dollars(cost.total)} per month)`);
  const hours = Number(/retention of at most (\d+) h/.exec(text)![1]);
  const fits = async (hours: number) => (await usageOf('disk-size', SMALL.replace('3d', `${hours}h`))).holds;
  expect([await fits(hours), await fits(hours + 1)]).toEqual([true, false]);
  expect(text).not.toContain('of disk each');
  expect(await textOf(SMALL.replace('3d', '2d'))).not.toContain('--local-retention');
  await expect(capacity(`${PLAIN} --optimize`)).rejects.toThrow('load. With --local-retention 12h: 3 ×');
});

test('if storage is most of the cost, the summary leads with the compression ratio at which the disks fill up', async () => {
  const flags = `${STORED} --tolerate zone --optimize`;
  const [text, { order }] = [await textOf(flags), await planOf(flags)];
  const ratio = /Storage is \d+ % of the cost.*fill up at lz4 (\S+:1)\..*brokers are only \d+ %.* Order/.exec(text)![1];
  const cluster = `--brokers ${order.brokers} --disk-size ${order.volume.gib}GiB --compression-ratio ${ratio}`;
  expect((await usageOf('disk-size', `${STORED} ${cluster}`)).utilization).toBeCloseTo(1, 1);
  expect(text.match(/compression ratio is/g)).toHaveLength(1);
  expect(text).not.toContain('extrapolates');
  expect(text).toContain('Headroom none on the disks, which are sized to fit');
});

test('the summary names the tiered topics, and every large topic with uneven partitions', async () => {
  const text = await textOf(`${TOPICS} --brokers 9 --local-retention 1d`);
  expect(text).toMatch(/local retention of 24 h on payments, clicks\b/);
  expect(text).toContain('Topics clicks (48), logs (32), payments (12) cannot load 9 brokers evenly');
});

test('only a self-managed plan says that boot disks are not priced', async () => {
  for (const provider of ['ec2', 'gcp', 'azure'])
    expect(await textOf(`--provider ${provider}`)).toContain("Boot disks and the controllers' disks are not priced");
  expect(await textOf('--provider msk')).not.toContain('Boot disks');
});
