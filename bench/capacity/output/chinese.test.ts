import { widthOf } from '@mqlab/core/support/wrap.ts';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { anyFlags } from '../test/any-flags.ts';
import { capacity, file, planOf } from '../test/command.ts';

const TOPICS = file(
  'topics.csv',
  'topic,ingress,partitions,retention,keys,owner\nt1,30MB/s,4,7d,,a\nt2,25MB/s,50,,,b\nt3,1MB/s,,,20M,c',
);
const ROWS = file('rows.csv', '标题\ntopic,ingress,consumers\nt1,10MB/s,2\nt2,10MB/s,1\nt3,20MB/s,1');
const FEATURES = [
  `--workload ${ROWS}`,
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
  /--[\w-]+( zone| msk-express)?|[\w.-]*[\d.][\w./%-]*|pd-balanced|mqlab\s+backlog|\b(broker|follower|controller|custom|zstd|none|key|fetch|compact|owner|ms)\b|\w+ 为空|“consumers”/g;

test('with --lang zh, a summary has no English words and fits 100 columns', async () => {
  const english = new Set<string>();
  for (const flags of [...FEATURES, ...fc.sample(anyFlags, { seed: 81, numRuns: 20 })]) {
    const summary = await capacity(`${flags} --lang zh`);
    for (const line of summary.replace(KEPT, '').split('\n')) if (/\b(Topic|[a-z]{2,})/.test(line)) english.add(line);
    expect(Math.max(...summary.split('\n').map(widthOf))).toBeLessThanOrEqual(100);
  }
  expect([...english]).toEqual([]);
});

test('a topic that is named like a constraint keeps its name', async () => {
  const workload = file('named.csv', 'topic,ingress,partitions\nnetwork,90MB/s,2\ncpu,1MB/s,');
  expect(await capacity(`--workload ${workload} --lang zh`)).toMatch(/^主题 network 的分区不够/);
});

test('a calibration that a saved plan describes in English is reported in Chinese', async () => {
  const { constants } = await planOf('--ingress 1MB/s');
  const calibration = { scale: 2, cores: 1, source: 'the load test of kafka:9092' };
  const flags = `--ingress 1MB/s --measured ${file('saved.json', { constants: { ...constants, calibration } })}`;
  expect(await capacity(flags)).toContain('CPU costs are scaled by 2, from the load test of kafka:9092.');
  expect(await capacity(`${flags} --lang zh`)).toContain('CPU 开销已按 2 倍校准，依据是 --measured 文件中保存的结果。');
});

test('an unknown language is rejected', async () => {
  await expect(capacity('--lang fr')).rejects.toThrow(/en.*zh/);
});
