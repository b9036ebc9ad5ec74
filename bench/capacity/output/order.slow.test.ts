import { expect, test } from 'vitest';
import { answerOf } from '../answer.ts';
import { capacity, file, flat, planOf } from '../test/command.ts';
import { capacityReport } from './report.ts';

const WEEK = '--ingress 100MB/s --retention 7d --no-tls';

test('an MSK volume gives 250 MiB/s unless more is provisioned and paid for', async () => {
  const cluster = '--brokers 3 --zones 3 --retention 1h --instance kafka.m7g.8xlarge';
  for (const flags of [cluster, `${cluster} --disk-throughput 250MiB/s`]) {
    expect(flat(await capacity(flags))).toMatch(/^3 brokers in 3 zones sustain 104 MB\/s.*Amazon MSK.*not billed/);
    expect((await planOf(flags)).cost.provisionedThroughput).toBe(0);
  }
  const faster = await planOf(`${cluster} --disk-throughput 500MiB/s`);
  expect([faster.order.volume.provisionedThroughput, faster.cost.provisionedThroughput]).toEqual([500, 3 * 500 * 0.08]);
  expect(
    (await planOf('--provider ec2 --instance m7g.2xlarge --disk-throughput 225MiB/s')).cost.provisionedThroughput,
  ).toBe(3 * 100 * 0.04);
});

test.each([
  ['--disk-size 100TB', 'disk-size', 'allows a disk of 16,384 GiB per broker'],
  ['--zones 5', 'zones', 'needs 2 or 3 zones, not 5'],
  ['--zones 1', 'zones', 'needs 2 or 3 zones, not 1'],
  ['--brokers 5', 'brokers-per-zone', 'needs a multiple of 3 brokers'],
  ['--instance m7g.large --disk-throughput 500MiB/s', 'disk-throughput', 'at most 78 MiB/s'],
  ['--retention 2d --local-retention 1h', 'tiered-storage', 'at least 3 days'],
  ['--provider express --replicas 2', 'replicas', 'fixed replication factor of 3'],
  ['--instance i3en.2xlarge --disk-size 8TB', 'disk-size', 'of local disks'],
])(
  '%s violates a limit of the cloud provider, so the summary says "cannot be ordered" and shows no cost',
  async (flags, limit, message) => {
    expect(await planOf(flags)).toMatchObject({ order: null, violations: [{ limit, isQuota: false }] });
    const text = flat(await capacity(flags));
    expect(text).toContain(message);
    expect(text).toMatch(/cannot be ordered.*Cost none/);
  },
);

test('a plan for a given machine uses three zones, warns about the MSK quota of 60 brokers, and shows how much --optimize would save', async () => {
  const text = flat(await capacity(`${WEEK} --instance m7g.2xlarge --disk-size 4TB`));
  expect(text).toMatch(/default quota of 60 brokers.*cross-zone traffic \$6,589/);
  expect(
    await capacity(
      '--ingress 150MB/s --retention 1h --batch-size 1MB --instance m7g.8xlarge --disk-size 1TB --tolerate zone',
    ),
  ).toMatch(/Cheaper .* with --optimize: 3 × kafka.m7g.8xlarge, which saves/);
  expect((await planOf('--brokers 4')).policy.zones).toBe(2);
});

test('--optimize keeps a given --disk-size or --brokers, and offers tiered storage and follower fetching only as alternatives', async () => {
  const fixed = await planOf(`${WEEK} --optimize --disk-size 16TB`);
  expect([fixed.brokers, fixed.hardware.name, Math.round(fixed.cost.total)]).toEqual([18, 'kafka.m7g.large', 36_092]);
  expect((await planOf(`${WEEK} --optimize --brokers 30`)).brokers).toBe(30);
  const { cost, policy, alternatives } = await planOf(`${WEEK} --optimize`);
  expect([cost.tieredStorage, policy.fetchFromFollower]).toEqual([0, false]);
  const changes = alternatives.map((each: { changes: string[] }) => each.changes.join());
  expect(changes).toEqual([
    '',
    '',
    'tiered-storage',
    'provider',
    'follower-fetching',
    'tiered-storage,follower-fetching',
  ]);
});

test('with --partitions, --optimize keeps the disk of the broker with the most replicas below 70 %', async () => {
  const { brokers, hardware, topics } = await planOf(`${WEEK} --optimize --partitions 12`);
  const partitionBytes = (100e6 * topics[0].diskRatio * 7 * 86_400) / 12;
  expect(Math.ceil(36 / brokers) * partitionBytes).toBeLessThan(hardware.diskBytes * 0.7);
});

const MIXED = file('mixed.csv', 'topic,ingress,retention,keys\na,60MB/s,14d,\nb,20MB/s,6h,\nc,1MB/s,,50M\n');

test.each([WEEK, `--workload ${MIXED} --peak 3x`, '--ingress 400MB/s --retention 2d --provider gcp'])(
  'rerunning with the flags printed for the cheapest cluster or an alternative gives the same cluster and cost: %s',
  async (load) => {
    const { cheapest } = await planOf(load);
    const best = await planOf(`${load} --optimize`);
    const ordered = await planOf(`${load.replace(' --provider gcp', '')} ${cheapest.flags.join(' ')}`);
    expect([ordered.order, ordered.cost, ordered.violations]).toEqual([best.order, best.cost, []]);
    for (const { flags, order, cost } of best.alternatives)
      expect(await planOf(`${load} --optimize ${flags.join(' ')}`)).toMatchObject({ order, cost });
  },
);

test.each(['msk', 'msk-express', 'ec2', 'gcp', 'azure'])(
  'with --provider %s, the summary fits in 40 lines of 100 columns, and neither it nor the report has NaN or undefined',
  async (provider) => {
    const lines = (await capacity(`${WEEK} --provider ${provider} --optimize --growth 3%/month`)).split('\n');
    expect([lines.length <= 40, Math.max(...lines.map(({ length }) => length)) <= 100]).toEqual([true, true]);
    const report = capacityReport(await answerOf({ ingress: '100MB/s', provider, optimize: true })).get(
      'capacity-plan.md',
    )!;
    expect(report).toMatch(/\*\*Order:\*\*.*## Alternatives/s);
    expect(report + lines.join()).not.toMatch(/NaN|Infinity|∞|undefined/);
  },
);

test('MSK Express is billed for one copy of the data and for ingress, and EC2 also for controllers and cross-zone replication', async () => {
  const cost = async (provider: string) =>
    (await planOf(`--ingress 10MiB/s --retention 1d --provider ${provider}`)).cost;
  const gibPerHour = (10 * 1.0096 * 3600) / 1024;
  const [express, ec2, azure] = [await cost('express'), await cost('ec2'), await cost('azure')];
  expect(express.disks).toBeCloseTo(gibPerHour * 24 * 0.1, 1);
  expect(express.ingress).toBeCloseTo(gibPerHour * 730 * 0.01, 1);
  expect(ec2.crossZone / express.crossZone).toBeCloseTo(2.5);
  expect([express.controllers, ec2.controllers, azure.crossZone]).toEqual([0, 3 * 0.0816 * 730, 0]);
});

test('--growth says when a cluster runs out, and --horizon sizes for that time', async () => {
  const { headroom, growth } = await planOf('--brokers 6 --ingress 10MB/s --growth 2x/year');
  expect(growth.exhaustion.limitedBy).toBe(headroom.limitedBy);
  expect(growth.exhaustion.seconds / (365 * 86_400)).toBeCloseTo(Math.log2(headroom.factor), 3);
  const later = await planOf('--ingress 10MB/s --growth 2x/year --horizon 2y --optimize');
  expect(later.order).toEqual((await planOf('--ingress 40MB/s --optimize')).order);
  expect(flat(await capacity('--ingress 1MB/s --retention -1 --optimize'))).toMatch(
    /retention unlimited.*limit, in 1 year/,
  );
});

test.each([
  ['--ingress 10MB/s --peak 30MB/s --egress 25MB/s', { peakFactor: 3, consumerGroups: 2.5 }],
  ['--messages-per-day 86.4M --message-size 1KB --peak 5000msg/s', { bytesPerSecond: 1e6, peakFactor: 5 }],
  ['--messages-per-day 864M --peak 80k/s', { peakFactor: 8 }],
  ['--messages-per-second 1e4 --peak 80k', { peakFactor: 8 }],
  ['--peak 30MB/s --peak-factor 3x', { bytesPerSecond: 10e6 }],
  ['--replication-factor 2 --compression ZSTD --partitions 12', { replicas: 2, compression: 'zstd', partitions: 12 }],
  ['--producers 200 --batch-size 64KiB --linger 20 --keyed', { producers: 200, batchBytes: 65_536, lingerMs: 20 }],
  ['--retention -1 --retention-bytes 50GB --partitions 6', { isUnlimited: true, retentionBytes: 50e9 }],
  ['--cleanup-policy compact --keys 1B --bytes 200', { compactedBytes: 200e9, isKeyed: true }],
])('the flags %s are parsed into the matching topic properties', async (flags, topic) =>
  expect((await planOf(flags)).topics).toMatchObject([topic]),
);

test.each([
  ['--ingress 10MB/s --peak 5MB/s', 'expected at least the average'],
  ['--retention-bytes 1TB', 'give --partitions'],
  ['--cleanup-policy compact', 'needs --keys'],
  ['--horizon 1y', '--horizon needs --growth'],
  ['--provider aws', 'msk or ec2'],
  ['--optimize --zones 1', 'needs 2 or 3 zones'],
  ['--optimize --cores 4', '--optimize needs prices'],
  ['--optimize --ingress 1GB/s --retention 30d', 'no cluster within the quota of 60 brokers'],
  ['--optimize --brokers 6', 'needs a load'],
  ['--provider express --disk-size 1TB', 'manages the hardware'],
])('%s is rejected with an error that says what is missing or in conflict', (flags, message) =>
  expect(capacity(flags)).rejects.toThrow(message),
);

test('sizing 10,000 topics takes under 15 times the CPU time of 1,000, and --optimize multiplies it by less than 5', async () => {
  const workload = (count: number): string => {
    const rows = Array.from(
      { length: count },
      (_, i) => `t${i},${1e8 / count / (1 + (i % 7))}B/s,${1 + (i % 9)}d,${i % 2}`,
    );
    return file(`${count}.csv`, ['topic,ingress,retention,keyed', ...rows].join('\n'));
  };
  const cpuOf = async (flags: string): Promise<number> => {
    const before = process.cpuUsage();
    await capacity(flags);
    const { user, system } = process.cpuUsage(before);
    return user + system;
  };
  const [few, many] = [`--workload ${workload(1000)}`, `--workload ${workload(10_000)}`];
  const [small, large] = [await cpuOf(few), await cpuOf(many)];
  expect(large / small).toBeLessThan(15);
  expect((await cpuOf(`${many} --optimize`)) / large).toBeLessThan(5);
}, 360_000);
