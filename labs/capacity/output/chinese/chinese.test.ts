import { widthOf } from '@mqlab/core/cli/kit/visible.ts';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { anyFlags } from '../../test/any-flags.ts';
import { capacity, file } from '../../test/command.ts';
import { inChinese } from './chinese.ts';

const TOPICS = file(
  'topics.csv',
  'topic,ingress,partitions,retention,keys,owner\nt1,30MB/s,4,7d,,a\nt2,25MB/s,50,,,b\nt3,1MB/s,,,20M,c',
);
const FEATURES = [
  `--workload ${TOPICS} --brokers 3`,
  '--ingress 100MB/s --retention 7d --optimize',
  '--ingress 300MB/s --provider ec2 --optimize --growth 5%/month',
  '--provider azure --retention -1 --growth 40%/year --keyed --replicas 1',
  '--instance t3.small --zones 4 --disk-size 4x9TB --local-retention 1h --retention 1d',
  '--brokers 3 --partitions 6 --cores 8 --broker-price 1 --disk-size 4x9TB --disk-throughput 1GB/s',
  '--peak 9MB/s --compression-ratio 3 --retention 10m --fetch-from-follower',
  `--workload ${TOPICS} --local-retention 1d --fetch-from-follower --consumer-ms-per-record 1`,
  `--workload ${TOPICS} --brokers 3 --compression zstd --growth 5%/month --horizon 2y`,
];
/** Flags, settings, product names, and the terms that Chinese engineers leave in English. */
const KEPT =
  /--[\w-]+( zone| msk-express)?|[\w.-]*[\d.][\w./%-]*|pd-balanced|mqlab\s+backlog|\b(broker|follower|controller|custom|zstd|none|key|fetch|compact|owner|ms)\b|\w+ 为空/g;

test('with --lang zh, a summary has no English words and fits 100 columns', async () => {
  const english = new Set<string>();
  for (const flags of [...FEATURES, ...fc.sample(anyFlags, { seed: 81, numRuns: 20 })]) {
    const summary = await capacity(`${flags} --lang zh`);
    for (const line of summary.replace(KEPT, '').split('\n')) if (/\b(Topic|[a-z]{2,})/.test(line)) english.add(line);
    expect(Math.max(...summary.split('\n').map(widthOf))).toBeLessThanOrEqual(100);
  }
  expect([...english]).toEqual([]);
});

test.each([
  ['9 partitions are not enough. Bottleneck: consumers.', '9 个分区不够。瓶颈：消费能力。'],
  ['Topic network uses only 9 of the 30 disks.', '主题 network 只用到 30 块盘中的 9 块。'],
  ['A new warning, 3 brokers. Run --load-test.', 'A new warning, 3 brokers. 请用 --load-test 压测。'],
])('a translation keeps values, names and unknown sentences: %s', (english, chinese) => {
  expect(inChinese(english)).toBe(chinese);
});

test('an unknown language is rejected', async () => {
  await expect(capacity('--lang fr')).rejects.toThrow(/en.*zh/);
});
