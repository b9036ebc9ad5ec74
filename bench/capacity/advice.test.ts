import { inEnglish } from '@mqlab/reports/language/bilingual.ts';
import { beforeAll, expect, test, vi } from 'vitest';
import { answerOf } from './answer.ts';
import { readWorkload } from './input/workload/workload.ts';
import { capacityReport } from './output/report.ts';
import { summaryText } from './output/summary.ts';
import { dollars } from './output/text.ts';
import { capacity, file, flat, planOf } from './test/command.ts';

const textOf = async (flags: string): Promise<string> => flat(await capacity(flags));
const topOf = async (flags: string): Promise<string> =>
  flat((await capacity(flags)).split(/^(Order|Too small|Broker) /m)[0]!);
const priceOf = async (flags: string): Promise<string> => dollars((await planOf(flags)).cost.total);

const BUSY = '--ingress 35MBps --peak-factor 3 --consumer-groups 3 --retention 4d --tls --partitions 900';
const SIX = '--instance kafka.m5.2xlarge --brokers 6 --ingress 120MB/s --retention 2d --consumer-groups 2';
const sheet = (replicas: number): string =>
  file(
    `sheet-${replicas}.csv`,
    'Inventory,,,,,,,\nTopic,Owner,Ingress,Partitions,RF,Retention,retention.bytes,Codec\n' +
      `orders,a,40MB/s,48,3,7d,,zstd\nlogs,b,27MB/s,60,${replicas},7d,50GiB,lz4\nmetrics,c,8MB/s,36,${replicas},1d,,zstd`,
  );
const GCP = '--provider gcp --tls --optimize --tolerate zone';

// A workload's notes go to stderr.
beforeAll(() => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  return () => write.mockRestore();
});

test.each([
  [SIX, '--disk-size 2TB', 6],
  [SIX.replace('2d', '5d'), '--disk-size 2TB', 15],
  ['--instance m7g.4xlarge --brokers 3 --ingress 130MB/s --batch-size 1MB --retention 1h', '--disk-size 2TB', 3],
])('%s %s is too small, and leads with the disks that carry the load', async (load, disks, brokers) => {
  const found = /^[^.]*with these disks[.,].*? With (.*?), you need (\d+) brokers, for (\S+) .* present disks/.exec(
    await topOf(`${load} ${disks}`),
  )!;
  const fixed = await planOf(`${load.replace(/--brokers \d+/, `--brokers ${brokers}`)} ${found[1]}`);
  expect([fixed.order.brokers, dollars(fixed.cost.total)]).toEqual([Number(found[2]), found[3]]);
});

test('larger disks are also proposed for a custom machine, and without --brokers', async () => {
  expect(await topOf('--cores 8 --brokers 6 --disk-size 2TB --ingress 120MB/s --retention 2d')).toContain(
    'Or keep 6 brokers, with at least 15.1 TB of disk each.',
  );
  expect(await topOf(`${SIX.replace('--brokers 6', '--disk-size 2TB')}`)).toMatch(/need 48 .* you need 6 brokers/);
});

test.each(['', ' --optimize'])(
  'a CPU-bound plan%s gives its extrapolation and the cost with larger batches',
  async (how) => {
    const flags = `--ingress 200MB/s --consumer-groups 3 --retention 1h --provider azure --tls${how}`;
    const [text, { traffic }] = [await textOf(flags), await planOf(flags)];
    const cores = Number(/extrapolates from 1 core to ([\d.]+)\./.exec(text)![1]);
    expect(cores / traffic.peak.cores).toBeCloseTo(1, 1);
    expect(text).toContain(`for ${await priceOf(`${flags} --batch-size 128KiB --linger 25`)} per month.`);
    expect(text).toContain('if the CPU estimate holds');
  },
);

test('a failure that stops writes names the topics, and the plan that --optimize finds with more replicas', async () => {
  const { order, cost } = await planOf(`--workload ${sheet(3)} ${GCP}`);
  const text = await topOf(`--workload ${sheet(2)} ${GCP}`);
  expect(text).toContain('2 replicas in logs, metrics.');
  expect(text).toContain(`It needs ${order.brokers} × ${order.instanceType}`);
  expect(text).toContain(`for ${dollars(cost.total)} per month`);
});

test('a workload reports its title row, its ignored columns and the flags that it overrides', () => {
  expect(readWorkload(sheet(2), { replicas: '3', consumerGroups: '2' }).notes.map(inEnglish)).toEqual([
    'Ignored columns of the workload: "Owner".',
    'Skipped rows of the workload: line 1 ("Inventory").',
    'Topic logs (and 1 more): the workload overrides --replicas 3.',
  ]);
  expect(readWorkload(file('a.yaml', '- {name: a, ingress: 1MB/s, owner: b}'), {}).notes.map(inEnglish)).toEqual([
    'Ignored fields of the workload: "owner".',
  ]);
});

test('a crowded summary hides no assumption and no warning', async () => {
  const flags = { provider: 'gcp', tls: true, optimize: true, tolerate: 'zone', growth: '20%/year' };
  const answer = await answerOf({ ...flags, workload: sheet(2) });
  const text = flat(summaryText(answer));
  for (const note of answer.remarks.filter((each) => !answer.reported.includes(each)))
    expect(text).toContain(flat(note.en));
  expect(text).toMatch(/generated JSON.*zstd 5\.7:1.*us-central1, \d{4}-/);
  // 60 × 50 GiB / (27 MB/s × 0.302).
  expect(text).toMatch(/retention\.bytes cuts the retention of logs from 7 days to 4\.5\d days/);
  expect(summaryText(answer, Infinity)).not.toContain('--explain');
});

test('a size limit below the outage and a volume near the largest size get a warning', async () => {
  expect(await textOf('--ingress 10MB/s --partitions 6 --retention-bytes 1GB')).toContain('consumers lose records');
  expect(await textOf(`${SIX} --disk-size 15TB`)).toContain("85 % of the provider's largest size");
  expect(await textOf(`${SIX} --disk-size 12TB`)).not.toContain('largest size');
});

test('the order names the settings on which its cost depends', async () => {
  expect(await textOf(`${BUSY} --fetch-from-follower --local-retention 1d`)).toMatch(
    /Order .*Enable TLS, and tiered storage .* follower fetching \(client\.rack.*replica\.selector\.class\) Broker/,
  );
});

test('growth without a horizon warns above the order, and a horizon says which traffic is priced', async () => {
  const flags = `${BUSY} --growth 30%/year --optimize`;
  const later = await priceOf(`${flags} --horizon 1y`);
  expect(await topOf(flags)).toMatch(/limit within a day\. With --horizon 1y, you need/);
  expect(await topOf(flags)).toContain(later);
  const { cost } = await planOf(`${flags} --horizon 1y`);
  const today = dollars(cost.total - cost.crossZone * (1 - 1 / 1.3));
  expect(await textOf(`${flags} --horizon 1y`)).toContain(
    `${later} per month at the traffic in 1 year (${today} today)`,
  );
});

test('a safer plan of the same cost is recommended beside the order', async () => {
  const flags = `--ingress 40MB/s --retention 7d ${GCP}`;
  const { brokers, cost, safer } = await planOf(flags);
  const other = await planOf(`${flags} ${safer.join(' ')}`);
  expect([brokers, other.brokers > 3, other.cost.total / cost.total < 1.01]).toEqual([3, true, true]);
  expect(await textOf(flags)).toContain(`Safer Prefer ${safer.join(' ')}`);
  expect((await planOf('--ingress 1MB/s --optimize')).safer).toBeNull();
});

test('savings are combined', async () => {
  const { alternatives } = await planOf(`${BUSY} --optimize`);
  const costs = alternatives.map((each: { cost: { total: number } }) => each.cost.total);
  expect(costs.at(-1)).toBe(Math.min(...costs));
  expect(alternatives.at(-1).changes).toHaveLength(2);
});

test('rejected tiering leads with the rejection, and names the retention that allows it', async () => {
  const flags = `${SIX} --local-retention 6h`;
  expect(await topOf(flags)).toMatch(/^This cluster cannot be ordered\..*Raise the retention to 3 days/);
  await expect(capacity(`${flags} --optimize`)).rejects.toThrow('Raise the retention to 3 days');
});

test('a cluster at its limit has no headroom, and its partitions are counted as replicas', async () => {
  expect(await textOf(`${SIX} --optimize`)).toMatch(/sustain this load, with no headroom.*partitions \d+ replicas/);
  expect(await textOf('--ingress 100MB/s --retention 7d --optimize')).toContain('Headroom none');
});

test('the report leads with the order and its cost, and its numbers can be checked', async () => {
  const answer = await answerOf({ provider: 'gcp', tls: true, optimize: true, workload: sheet(2) });
  const report = capacityReport(answer).get('capacity-plan.md')!;
  expect(report).toMatch(/\*\*\n\nThe assumed [^\n]*\n\n- \*\*Order:.*\*\*Cost:.*\*\*Cost per year:.*least certain/s);
  expect(report).toContain(dollars(Math.round(answer.plan.cost.total!) * 12));
  expect(report).toContain('2 × ⌈75 MB/s at peak × 3 replicas / 100 MB/s⌉ + 1 gives 7 brokers');
  expect(report).toMatch(/disk size per broker \|.*\| derived \|/);
  for (const { question, plan } of [answer, ...answer.alternatives!.filter(({ changes }) => changes.length === 0)])
    expect(report.split('\n').findLast((line) => line.startsWith(`| ${question.hardware.name} |`))).toContain(
      dollars(plan.cost.total!),
    );
  expect(report).not.toMatch(/\d\\\.\d|\\--/);
});
