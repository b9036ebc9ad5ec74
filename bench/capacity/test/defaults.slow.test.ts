import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { dollars } from '../output/text.ts';
import { capacity, directory, file, flat, planOf } from './command.ts';

/** Large batches keep CPU from deciding a plan. */
const BATCHED = '--batch-size 1MB --linger 100';
const MONTH = `--ingress 10MB/s --retention 30d ${BATCHED}`;
const firstLine = async (flags: string): Promise<string> => (await capacity(flags)).split('\n')[0]!;

test('without hardware flags, 10 MB/s for 30 days gets the cheapest cluster: 9 brokers for $12,456', async () => {
  const text = await capacity(MONTH);
  expect(text).toMatch(/^You need 9 brokers in 3 zones\. Bottleneck: disk-size\.\n.*9 × kafka\.m7g\.large.*\$12,456/s);
  expect(text).not.toMatch(/Cheaper|The cheapest instance types/);
  expect(await planOf(MONTH)).not.toHaveProperty('alternatives');
});

test.each([
  '',
  '--provider express',
  '--provider ec2',
  '--provider gcp',
  '--provider azure',
  '--disk-size 8TB',
  '--instance m5.xlarge',
])('with "%s", the plan is the same with and without --optimize', async (hardware) => {
  const flags = `${MONTH} ${hardware}`.trim();
  const { order, cost, sizedBy, alternatives } = await planOf(`${flags} --optimize`);
  expect(await planOf(flags)).toMatchObject({ order, cost, sizedBy });
  expect(alternatives.length).toBeGreaterThan(0);
});

test('with only an instance type, the disks grow before the number of brokers does', async () => {
  expect((await planOf(`${MONTH} --instance kafka.m7g.2xlarge`)).brokers).toBe(9);
  expect((await planOf(`${MONTH} --instance kafka.m7g.2xlarge --disk-size 4TB`)).brokers).toBe(30);
});

test.each([MONTH, `${MONTH} --partitions 4`, `--ingress 400MB/s --retention 1h ${BATCHED}`])(
  'the flags in the JSON field cheapest reproduce the plan for %s',
  async (load) => {
    const { cheapest, order, cost } = await planOf(load);
    expect(await planOf(`${load} ${cheapest.flags.join(' ')}`)).toMatchObject({ order, cost });
  },
);

test('the larger disks that a plan suggests reproduce its cost', async () => {
  const [, flags, price] = /With (--instance .*?), you need 9 brokers, for (\S+)/.exec(
    flat(await capacity(`${MONTH} --disk-size 4TB`)),
  )!;
  expect(dollars((await planOf(`${MONTH} ${flags}`)).cost.total)).toBe(price);
});

test('a load beyond the broker quota gets the largest disks, the quota, and the local retention that fits', async () => {
  const flags = `--ingress 200MB/s --retention 30d ${BATCHED}`;
  const { brokers, violations, cheapest } = await planOf(flags);
  // 200 MB/s × 1.01 × 30 days × 3 replicas / 0.7 / 16 TiB = 127.5.
  expect([brokers, violations, cheapest]).toMatchObject([129, [{ limit: 'broker-quota' }], null]);
  const [, price] = /quota increase.*With --local-retention 24h, you need .*? for (\S+)/.exec(
    flat(await capacity(flags)),
  )!;
  expect(dollars((await planOf(`${flags} --local-retention 24h`)).cost.total)).toBe(price);
});

test.each([
  ['--zones 5', /cannot be ordered.*you need 10 brokers/],
  ['--disk-size 100TB', /cannot be ordered.*you need 3 brokers/],
  ['--partitions 1', /^1 partition is not enough. You need 27 partitions and 9 brokers.*do not fit a disk/],
])('with %s, no cluster fits, and the plan says why', async (flags, text) =>
  expect(flat(await capacity(`${MONTH} ${flags}`))).toMatch(text),
);

test.each([
  ['--ingress 300MB/s --retention 1d --cores 64 --disk-size 77TB', 'a disk throughput of 328 MB/s'],
  ['--ingress 10MB/s --retention 30d --cores 16', 'a disk size of 4 TB'],
  ['--ingress 300MB/s --retention 1h --cores 64 --disk-throughput 2GB/s', 'a network of 3.93 Gbit/s'],
  ['--ingress 1MB/s --partitions 9000 --cores 64', '2,000 partition replicas per broker'],
  ['--ingress 1MB/s --retention 30d --brokers 6 --instance m7g.xlarge', 'a disk size'],
  ['--ingress 1MB/s --retention 1h --partitions 9000 --brokers 6', 'kafka.m7g.2xlarge'],
  ['--ingress 40MB/s', 'a retention of 3 days'],
])('with %s, the first line names the assumed bottleneck', async (flags, value) =>
  expect(await firstLine(`${flags} ${BATCHED}`)).toContain(`assuming ${value}`),
);

test('an assumed disk throughput comes with its flag and the brokers needed without it', async () => {
  const flags = `--ingress 300MB/s --retention 1d --cores 64 --disk-size 77TB --network 25G ${BATCHED}`;
  expect(await capacity(flags)).toContain('with --disk-throughput 1GB/s.\nThe other constraints need 3 brokers.');
  expect(await firstLine(`${flags} --disk-throughput 300MB/s`)).not.toContain('assuming');
});

test.each([
  ['', true],
  ['--provider express', true],
  ['--instance kafka.m5.large --brokers 3', true],
  ['--no-tls', false],
  ['--provider ec2', false],
  ['--provider ec2 --tls', true],
  ['--cores 8', false],
])('with "%s", TLS is %s', async (flags, tls) =>
  expect((await planOf(`--ingress 1MB/s ${flags}`.trim())).policy.tls).toBe(tls),
);

test('the command in the report keeps --no-tls, which conflicts with --tls', async () => {
  const flags = `--ingress 1MB/s --no-tls --out ${join(directory, 'plain')}`;
  expect(await capacity(flags)).not.toContain('--tls');
  expect(readFileSync(join(directory, 'plain', 'capacity-plan.md'), 'utf8')).toContain(`npx mqlab capacity ${flags}\n`);
  await expect(capacity('--tls --no-tls')).rejects.toThrow('--no-tls cannot be used with --tls');
});

test.each([
  '--ingress 10MB/s --messages-per-second 20k',
  '--ingress 10MB/s --messages-per-day 1728M',
  '--ingress 10MB/s --bytes 500',
  '--messages-per-second 20k --bytes 500',
  '--ingress 10MB/s --messages-per-second 20k --bytes 500',
])('%s is 10 MB/s in messages of 500 bytes', async (flags) =>
  expect(await planOf(flags)).toMatchObject({
    topics: [{ bytesPerSecond: 10e6, recordBytes: 500 }],
    inputs: { recordBytes: 500 },
  }),
);

test.each([
  ['--ingress 10MB/s --messages-per-second 20k --bytes 2KB', 'are different loads with --bytes 2KB'],
  ['--ingress 5000msg/s --messages-per-second 20k', 'are different loads'],
  ['--ingress 1KB/s --messages-per-second 20k', 'give a message size outside'],
])('the contradiction in %s is rejected', (flags, message) => expect(capacity(flags)).rejects.toThrow(message));

test.each([
  ['--cores 16 --disk-size 11x7TB', { diskBytes: 77e12 }],
  ['--network 万兆', { networkBytesPerSecond: 1.25e9 }],
  ['--memory 64G', { memoryBytes: 64 * 2 ** 30 }],
  ['--instance kafka.t3.small', { provider: 'msk', partitionsMax: 300, dollarsPerHour: 0.0456 }],
  ['--instance im4gn.4xlarge', { provider: 'ec2', cores: 16, diskBytes: 7500e9, hasLocalDisk: true }],
  ['--instance i4i.2xlarge', { provider: 'ec2', diskBytes: 1875e9 }],
  ['--instance r5.xlarge', { provider: 'ec2', memoryBytes: 32 * 2 ** 30 }],
  ['--provider ec2 --instance m5.large', { name: 'm5.large' }],
  ['--provider ec2 --disk-size 32TiB', { diskBytes: 32 * 2 ** 40 }],
])('%s describes a broker that can be used', async (flags, hardware) =>
  expect(await planOf(`--ingress 100KB/s ${flags}`)).toMatchObject({ hardware, violations: [] }),
);

test('a gp3 volume has at most 64 TiB', async () =>
  expect(await capacity('--provider ec2 --disk-size 65TiB')).toContain('allows a disk of 65,536 GiB'));

test('kafka.t3.small is used only if it is named, is called burstable, and has no tiered storage', async () => {
  const small = '--ingress 10KB/s --retention 7d';
  expect((await planOf(small)).hardware.name).toBe('kafka.m7g.large');
  expect(await capacity(`${small} --instance t3.small`)).toContain('burstable');
  expect((await planOf(`${small} --instance t3.small --local-retention 1d`)).violations).toMatchObject([
    { limit: 'tiered-storage' },
  ]);
});

test.each(['--region us-east-1', '--provider gcp --region us-central1', '--provider azure --region eastus'])(
  '%s is the region of the built-in prices',
  async (flags) => expect((await planOf(flags)).cost.total).toBeGreaterThan(0),
);

test('another region needs prices, and the file that the error describes supplies them', async () => {
  const flags = `${MONTH} --region eu-west-1`;
  const message = await capacity(flags).catch(String);
  expect(message).toMatch(/those of us-east-1.*--instances FILE/);
  const prices = file('ireland.json', /\{.*\}/.exec(message)![0].replaceAll(': N', ': 1'));
  const { order, cost, limits } = await planOf(`${flags} --instances ${prices}`);
  expect([order.provider, cost.brokers, cost.disks]).toEqual(['msk', 9 * 730, 9 * order.volume.gib]);
  expect(limits.join()).toContain('provisioned throughput is that of us-east-1');
  const partial = file('partial.json', { brokerPrices: { 'kafka.m7g.large': 1 } });
  await expect(capacity(`${flags} --instances ${partial}`)).rejects.toThrow('--instances FILE');
  await expect(capacity(`--provider ec2 --instances ${partial}`)).rejects.toThrow('unknown instance type');
});
