import { expect, test } from 'vitest';
import { capacity, file, flat, planOf } from '../test/command.ts';

const rack = { cores: '1500m', memory: '64Gi', diskSize: '6x4TB', diskThroughput: '6x200MB/s', network: '25G' };
const RACK = `--instances ${file('rack.json', { instances: { rack } })} --instance rack`;

test.each([
  ['--cores 8 --disk-size 11x7TB', { disks: 11, diskBytes: 77e12, diskBytesPerSecond: 11 * 150e6 }],
  ['--cores 8 --disk-throughput 11x200MB/s', { disks: 11, diskBytes: 11 * 4e12, diskBytesPerSecond: 2.2e9 }],
  ['--instance m6i.8xlarge --disk-size 4x1TB', { disks: 4, diskBytesPerSecond: 4 * 125 * 2 ** 20 }],
  ['--cores 2000m --memory 8Gi', { cores: 2, memoryBytes: 2 ** 33 }],
  ['--cores 0.5 --memory 8589934592', { cores: 0.5, memoryBytes: 2 ** 33 }],
  ['--cores 8核 --memory 1288490188800m', { cores: 8, memoryBytes: expect.closeTo(1.2 * 2 ** 30) }],
])('%s describes the broker', async (flags, hardware) => {
  expect((await planOf(flags)).hardware).toMatchObject(hardware);
});

test("more disks of the user's own instance type keep their throughput per disk", async () => {
  expect((await planOf(`${RACK} --disk-size 12x4TB`)).hardware).toMatchObject({
    cores: 1.5,
    diskBytesPerSecond: 2.4e9,
  });
});

test('every disk gets a replica, and a partition must fit one disk', async () => {
  const flags = '--ingress 5MB/s --cores 8 --disk-size 10x7TB';
  expect(await planOf(flags)).toMatchObject({ brokers: 3, partitions: 12 });
  expect(flat(await capacity(`${flags} --partitions 3`))).toContain('only 9 of the 30 disks. Use 12 partitions');
  expect((await planOf(`${flags} --partitions 3 --retention 60d`)).unmet).toEqual(['partition-size']);
});

test.each([
  ['--provider ec2 --disk-size 11x7TB', 'each with 11 × 6,520 GiB of gp3'],
  ['--disk-size 4x1TB', 'Amazon MSK has one volume per broker'],
  ['--cores 8 --disk-size 10x7TB --disk-throughput 150MB/s', '15 MB/s each. If it is per disk, write 10x150MB/s'],
])('the summary says how it reads %s', async (flags, text) => {
  expect(flat(await capacity(flags))).toContain(text);
});

test.each([
  ['--peak 5.5万', /100MB\/s.*5\.5万条\/s.*3x/],
  ['--ingress 5000', /100MB\/s.*'5000 msg\/s'$/],
  ['--instance i3.2xlarge', /closest types are i3en\.2xlarge \(--provider ec2\)/],
  ['--provider gcp --instance i4i.large', /closest types are i4i\.large \(--provider ec2\)/],
  ['--instance n1-standard-8', /closest types are .*n2-standard-8 \(--provider gcp\)/],
  ['--instance big', /kafka\.m7g\.large.*--provider ec2.*--provider azure/],
  ['--cores 2000M', /such as 8, 1\.5 or 2000m/],
])('the error for %s suggests what is accepted', async (flags, message) => {
  await expect(capacity(flags)).rejects.toThrow(message);
});

test.each(['--ingress 1MB/s --peak 5.5万条/s', '--messages-per-second 1万 --peak 5.5万/秒'])(
  '%s is a peak of 55,000 messages per second',
  async (flags) => {
    const [{ bytesPerSecond, peakFactor }] = (await planOf(flags)).topics;
    expect((bytesPerSecond * peakFactor) / 1024).toBeCloseTo(55_000);
  },
);
