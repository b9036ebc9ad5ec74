import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { startBroker } from '@mqlab/core/testing/test-cluster.ts';
import labRun from '@mqlab/labs/study/questions/recorded/capacity.json' with { type: 'json' };
import { expect, test } from 'vitest';
import { entryOf, type Recording } from '../../common/measure/recording.ts';
import { answerOf } from '../answer.ts';
import { RECORDED_CONSTANTS } from '../measurement/kafka/recorded.ts';
import throughput from '../measurement/recorded.json' with { type: 'json' };
import { jsonOf } from '../output/json.ts';
import { capacityReport, writeCapacityReport } from '../output/report.ts';
import { summaryText } from '../output/summary.ts';
import { inputTablesText, shownSections } from '../output/topics.ts';
import { capacity, directory, file, flat } from './command.ts';

const MACHINE = { instance: 'kafka.m7g.2xlarge', diskSize: '4TB' };

test('1 million users with 100 messages each need three brokers, and the summary also shows the rule-of-thumb result', async () => {
  const text = await capacity('--users 1e6 --messages-per-user 100 --no-tls --instance m7g.2xlarge --disk-size 4TB');
  expect(text.split('\n')[0]).toBe('You need 3 brokers in 3 zones. That is the minimum for 3 zones and 3 replicas.');
  expect(text).toMatch(/rule of thumb .* gives 3 brokers/);
  expect(await capacity('--brokers 3')).toContain('Assumed machine: kafka.m7g.2xlarge');
  expect(await capacity('--replicas 2 --bytes 1KB --no-tls --explain')).toMatch(
    /^You need 3 brokers.*rule of thumb .* gives 3 brokers/s,
  );
});

test('100 MB/s with 7 days of retention needs 17 brokers of 16 TB, and the bottleneck is disk size', async () => {
  const plan = JSON.parse(await capacity('--ingress 100MB/s --retention 7d --disk-size 16TB --cores 64 --json'));
  expect([plan.brokers, plan.bottleneck, plan.inputs.peakFactor]).toEqual([17, 'disk-size', 1]);
  expect(plan.constraints.map(({ holds }: { holds: boolean }) => holds)).toEqual(Array(6).fill(true));
});

test('100 million users with 7 days of retention get disks of at most 16 TiB, in a summary of at most 40 lines', async () => {
  const flags = '--users 1e8 --messages-per-user 100 --peak-factor 3 --retention 7d --cores 16';
  const lines = (await capacity(flags)).split('\n');
  const { brokers, hardware } = JSON.parse(await capacity(`${flags} --json`));
  // 10.24 TB per day × 7 days × 3 replicas × 1.01 / 0.7, and the segments that await deletion.
  expect(brokers).toBe(Math.ceil(310.4e12 / hardware.diskBytes));
  expect(hardware.diskBytes).toBeLessThanOrEqual(16 * 2 ** 40);
  expect(lines[0]).toBe(`You need ${brokers} brokers, assuming a disk size of 4 TB. Bottleneck: disk-size.`);
  expect(lines.length).toBeLessThanOrEqual(40);
  expect(lines).toContain(
    'Smaller     20 brokers with --disk-size 16TB, or 12 with tiered storage (--local-retention 1d)',
  );
});

test.each([
  ['--ingress 100KB/s --network 16Mbit/s', /is within the validated range/],
  ['--ingress 1MB/s --no-tls --instance m7g.2xlarge', /is outside the validated range .*\): faster links, zones\./],
  [
    '--ingress 1GB/s --retention 1h --cores 1 --tls',
    /outside .*more brokers, faster links, cpu as the bottleneck, TLS/,
  ],
])(
  'with %s, the summary says whether the cluster is within the range in which the sizing model was validated',
  async (flags, note) => {
    expect((await capacity(flags)).replace(/\s+/g, ' ')).toMatch(note);
  },
);

test('with every warning, the summary has at most 40 lines of 100 columns', async () => {
  const load = '--ingress 20GB/s --bytes 100 --compression lz4 --replicas 2 --retention 30m --local-retention 10m';
  const lines = (await capacity(`${load} --zones 3 --tolerate zone --tls --cores 2`)).split('\n');
  expect(lines.length).toBeLessThanOrEqual(40);
  expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(100);
  expect(lines.join(' ').replace(/ +/g, ' ')).toMatch(/writes to it stop.*validated/);
});

test('with the longest results, the summary still has at most 40 lines', async () => {
  const load = '--ingress 2.1GB/s --bytes 100 --compression lz4 --compression-ratio 3:1 --consumer-ms-per-record 1';
  const cluster = '--retention 30d --local-retention 10d --zones 3 --tolerate 2 --cores 16 --broker-price 1 --lag 2h';
  expect((await capacity(`${load} ${cluster}`)).split('\n').length).toBeLessThanOrEqual(40);
});

test('the flags, JSON fields and line names of release 3dd8182 still work', async () => {
  const flags =
    '--users 2e6 --messages-per-user 50 --bytes 500 --peak-factor 4 --replicas 3 --cores 4 --retention 72h ' +
    '--target-utilization 0.5 --consumer-groups 2 --consumer-ms-per-record 2 --lag 1m --compression zstd --json';
  const plan = JSON.parse(await capacity(flags));
  expect(plan).toMatchObject({
    inputs: {
      ...{ users: 2e6, messagesPerUser: 50, recordBytes: 500, peakFactor: 4, replicas: 3, cores: 4, lagSeconds: 60 },
      ...{ retentionSeconds: 259_200, targetUtilization: 0.5, consumerGroups: 2, consumerMsPerRecord: 2 },
      compression: 'zstd',
    },
    measured: { machine: { cores: expect.any(Number) }, at: expect.any(String), command: expect.any(String) },
    brokers: 3,
    brokersByThroughput: 1,
    limits: expect.arrayContaining([expect.any(String)]),
  });
  const names = `users messagesPerUser recordBytes peakFactor replicas cores retentionSeconds targetUtilization
    consumerGroups consumerMsPerRecord lagSeconds records-per-day records-per-second bytes-per-second
    peak-records-per-second peak-bytes-per-second knee machine broker-planned broker-write machine-write
    generator-ceiling broker-fetch busy brokers-by-throughput brokers-by-safety brokers utilization utilization-one-down
    network-in network-out controllers controller-memory controller-disk bytes-per-day disk-factor stored-per-day kept
    unrolled disk-fill disk disk-per-broker heap kafka-heap own-process page-cache memory per-partition per-consumer
    partitions-by-writes consumers partitions`.split(/\s+/);
  const lines: { name: string; figure: { value: number } | null }[] = plan.sections.flatMap(
    (section: { lines: unknown }) => section.lines,
  );
  const withValue = lines.filter(({ figure }) => Number.isFinite(figure?.value));
  expect(withValue.map(({ name }) => name)).toEqual(expect.arrayContaining(names));
  expect(lines.find(({ name }) => name === 'brokers')).toMatchObject({ figure: { value: 3 } });
  for (const withRule of ['knee', 'brokers', 'disk', 'heap', 'page-cache', 'memory'])
    expect(lines.find(({ name }) => name === withRule)).toMatchObject({ notes: { label: 'borrowed' } });
});

test('--measured accepts results of the capacity lab, and a saved plan', async () => {
  const { result } = entryOf(throughput as Recording<unknown> as Recording<object>, 'mqlab');
  const results = file('lab.json', { ...labRun, figures: { ...labRun.figures, ...result } });
  const fromLab = await answerOf({ measured: results });
  expect([fromLab.plan.brokers, fromLab.question.constants.system]).toEqual([3, 'the mqlab broker']);
  const withoutLoadTest = await answerOf({ measured: file('quick.json', { ...labRun, figures: {} }) });
  expect(withoutLoadTest.question.constants).toBe(RECORDED_CONSTANTS);
  expect(withoutLoadTest.notes.join(' ')).toContain('has no load test');
  const again = await answerOf({ measured: file('plan.json', jsonOf(fromLab)) });
  expect(again.question.constants).toEqual(fromLab.question.constants);
  expect(again.question.constants).not.toEqual(RECORDED_CONSTANTS);
});

test('--brokers reports the maximum ingress of that cluster, and its headroom or shortfall for a given --ingress', async () => {
  const machine = '--retention 1h --network 1Gbit/s --cores 64';
  // 5 brokers × 125 MB/s × 90 % × 60 % / 3 replicas, less the record overhead.
  expect(await capacity(`--brokers 6 ${machine}`)).toMatch(
    /^6 brokers sustain 111 MB\/s on average. Bottleneck: network/,
  );
  expect(await capacity(`--brokers 6 --ingress 50MB/s ${machine}`)).toContain('sustain 2.23 times this load');
  expect(await capacity(`--brokers 6 --ingress 200MB/s ${machine}`)).toContain('are not enough. You need 10.');
});

test('--workload sums storage, reads and partitions over the topics in the file, and flags supply missing values', async () => {
  const topics = [
    { name: 'orders', ingress: '10MB/s', retention: '1d', 'consumer-groups': 4, partitions: 12 },
    { name: 'logs', 'messages-per-second': 20_000, bytes: 1000, replicas: 2 },
  ];
  const { demand, partitions, brokers } = (
    await answerOf({ workload: file('w.json', { topics }), retention: '2d', ...MACHINE })
  ).plan;
  expect(demand.retainedBytes / ((10e6 * 3 + 20e6 * 2 * 2) * 86_400)).toBeCloseTo(1.01);
  expect(demand.peak.reads / 60e6).toBeCloseTo(1.01);
  expect(partitions).toBe(12 + Math.ceil(9 / brokers) * brokers);
});

const SHOP = [
  { name: 'clickstream', ingress: '180MB/s', 'peak-factor': 2.5, retention: '3d', 'consumer-groups': 4 },
  { name: 'orders', 'messages-per-second': 2000, bytes: '1.5KB', retention: '30d', 'consumer-groups': 2 },
  { name: 'logs', ingress: '60MB/s', retention: '24h', 'consumer-groups': 1 },
];
const shop = { workload: file('shop.json', { topics: SHOP }), zones: '3', tolerate: 'zone', tls: true, ...MACHINE };

test('the summary of a three-topic workload lists partitions per topic and lag drain times, and does not bill MSK replication traffic', async () => {
  const sizing = await answerOf(shop);
  const text = flat(summaryText(sizing));
  expect(text).toContain('You need 66 brokers');
  expect(text).toContain('Partitions 264: clickstream 132, orders 66, logs 66');
  expect(jsonOf(sizing)).toMatchObject({ topics: [{ partitions: 132 }, { partitions: 66 }, { partitions: 66 }] });
  // clickstream: 182 MB/s × 3,600 s / (132 × 10 MB/s − 182 MB/s).
  expect(sizing.plan.drain!.seconds).toBeCloseTo(575, -1);
  expect(text).toMatch(/assuming one consumer per partition, each at 10 MB\/s.*The brokers need at least 181 s/);
  expect(text).toContain('491 MB/s is replication (not billed)');
  const clients = (2 / 3) * (180e6 * 5 + 3e6 * 3 + 60e6 * 2) * 1.01;
  expect(sizing.plan.cost.crossZone / ((clients * 730 * 3600 * 0.02) / 2 ** 30)).toBeCloseTo(1);
});

test('the report and --explain list each topic and the sizing settings, and compare instance types at the same disk size', async () => {
  const sizing = await answerOf({ ...shop, fetchFromFollower: true });
  const markdown = capacityReport(sizing).get('capacity-plan.md')!;
  for (const text of [flat(markdown.replaceAll('|', ' ').replaceAll('\\', '')), flat(inputTablesText(sizing))]) {
    expect(text).toContain('orders 3 MB/s 1 1,500 B none 3 2');
    expect(text).toMatch(/orders 30 days – 7\.8\d* TB 66 /);
    expect(text).toContain('Sized for one zone down TLS on Follower fetching on');
  }
  expect(markdown.match(/[\d.]+ TB disk at/g)).toEqual(Array(16).fill('4 TB disk at'));
});

test.each([
  [1, /orders has partitions of 7\.8\d* TB, which do not fit a disk.*more partitions \(orders 66\)/],
  [10, /orders has partitions of 78\d GB, which exceed 10 % of a disk/],
  [54, /orders cannot load 66 brokers evenly with a partition count of 54/],
  [70, /orders cannot load 66 brokers evenly/],
  [66, /^(?!.*Topic orders)/],
])(
  'a topic fixed at %d partitions gets a warning only if they are too large for a disk or spread unevenly over the brokers',
  async (partitions, warning) => {
    const topics = SHOP.map((each) => (each.name === 'orders' ? { ...each, partitions } : each));
    expect(flat(summaryText(await answerOf({ ...shop, workload: file('fixed.json', { topics }) })))).toMatch(warning);
  },
);

test('total storage is the disk usage of all brokers, including one segment per replica that awaits deletion', async () => {
  const sizing = await answerOf({ ingress: '1MB/s', retention: '1h' });
  // 3 replicas × (1.01 MB/s × 3,600 s + 3 partitions × 1 GiB).
  expect(flat(summaryText(sizing))).toMatch(/disk-size 6\.86 GB .*Storage 20\.6 GB/);
});

test('the summary warns if the --lag of consumers does not fit in the page cache', async () => {
  const tiered = await answerOf({ ...shop, lag: '1h' });
  expect(summaryText(tiered)).toContain('Memory is too small for the lag');
  expect(summaryText(await answerOf(shop))).not.toContain('Memory is too small');
});

test('custom hardware flags list the values assumed for the rest, and no cost is shown without --broker-price', async () => {
  const flags = '--brokers 6 --cores 16 --network 10Gbit/s --disk-size 8TB';
  const text = flat(await capacity(flags));
  expect(text).toContain('Assumed from kafka.m7g.2xlarge: --memory 32 GiB, --disk-throughput 328 MB/s, at most 2,000');
  expect(text).not.toMatch(/Assumed machine|\$/);
  expect(flat(await capacity(`${flags} --broker-price 1`))).toContain('Assumed AWS prices per GiB: disks $0.1');
});

const TELEMETRY = [
  {
    name: 'telemetry',
    'messages-per-second': 4e5,
    bytes: 200,
    'peak-factor': 2,
    retention: '5d',
    'consumer-groups': 3,
  },
  { name: 'payments', 'messages-per-second': 500, bytes: '2KB', retention: '90d', 'consumer-groups': 2 },
];
const rack = {
  ...{ workload: file('telemetry.json', { topics: TELEMETRY }), tolerate: '2', outage: '2h' },
  ...{ cores: '24', memory: '128GiB', network: '25Gbit/s', diskSize: '12TB', diskThroughput: '900MB/s' },
};

test('with --tolerate 2, the summary and the report say that disk usage is spread over all brokers, including the two that are down', async () => {
  const sizing = await answerOf(rack);
  const heading = 'with 2 brokers down (disk-size and partitions count all 16 brokers)';
  expect(flat(summaryText(sizing))).toContain(`${heading}: Constraint`);
  expect(flat(summaryText(sizing))).toMatch(/disk-size 8\.[23]\d? TB/);
  expect(capacityReport(sizing).get('capacity-plan.md')).toContain(`${heading}. Kafka does not move the replicas`);
});

test('each topic’s consumer count and consume rate are listed, and --consumer-ms-per-record changes them and the lag drain time', async () => {
  const sizing = await answerOf(rack);
  expect(flat(inputTablesText(sizing))).toMatch(/telemetry 47,\d+ records\/s 32 .* payments 4,9\d+ records\/s 16 /);
  expect(shownSections(sizing).flatMap(({ lines }) => lines.map(({ name }) => name))).not.toContain('per-consumer');
  const slow = await answerOf({ ...rack, consumerMsPerRecord: '0.2' });
  expect(slow.plan.drain!.seconds).toBeCloseTo((4e5 * 7200) / (272 * 5000 - 4e5));
  expect(flat(summaryText(slow))).toContain('272 consumers of telemetry, one per partition');
  expect(flat(inputTablesText(slow))).toContain('telemetry 5,000 records/s 272 (as the peak needs) 272');
  expect(summaryText(slow).split('\n').length).toBeLessThan(40);
});

test('--compression-ratio, or a topic’s own ratio, overrides the measured compression ratio', async () => {
  const flags = '--ingress 90MB/s --compression zstd --compression-ratio 3:1';
  const plan = JSON.parse(await capacity(`${flags} --json`));
  expect(plan.traffic.average.ingress).toBeCloseTo(30e6);
  expect(plan.sections.flatMap(({ lines }: { lines: unknown }) => lines)).toContainEqual(
    expect.objectContaining({ name: 'disk-factor', figure: expect.objectContaining({ label: 'given' }) }),
  );
  expect(plan.limits.join()).not.toContain('The compression ratio is that of');
  const fields = [{ 'compression-ratio': 4 }, {}, { compression: 'none' }];
  const topics = fields.map((each, i) => ({ name: `t${i}`, ingress: '1MB/s', ...each }));
  const sizing = await answerOf({ workload: file('ratio.json', { topics }), compressionRatio: '2' });
  expect(sizing.plan.demand.topics.map(({ diskRatio }) => diskRatio)).toEqual([0.25, 0.5, expect.closeTo(1.01)]);
  expect(inputTablesText(sizing)).toContain('4:1 (given)');
  expect(sizing.notes.join()).toContain('Name the codec');
});

test.each([
  [rack, 4],
  [{ ingress: '50MB/s', zones: '2', tolerate: 'zone', ...MACHINE }, 4],
  [{ ingress: '50MB/s', replicas: '2', ...MACHINE }, 3],
])(
  'if the tolerated failure would drop the ISR below min.insync.replicas, the summary names a replication factor that avoids it (%#)',
  async (flags, replicas) => {
    const text = summaryText(await answerOf(flags));
    const fixed = await answerOf({ ...flags, replicas: String(replicas) });
    expect(flat(text.split('\n\n')[0]!)).toContain(
      `writes to it stop. A replication factor of ${replicas} keeps writes going. It needs ${fixed.plan.brokers} brokers`,
    );
    expect(text.match(/min\.insync/g)).toHaveLength(1);
    expect(summaryText(fixed)).not.toContain('min.insync');
  },
);

test('the report mentions cross-zone traffic with --zones 3, but not with --zones 1', async () => {
  const report = async (zones: string) => capacityReport(await answerOf({ ...rack, zones })).get('capacity-plan.md');
  expect(await report('1')).not.toMatch(/cross-zone|between zones/i);
  expect(await report('3')).toContain('Cross-zone replication');
});

test('the report includes the command line without passwords, and labels instance prices as a comparison for custom hardware', async () => {
  const flags = `--ingress 1MB/s --cores 24 --tls --out ${join(directory, 'own')}`;
  await capacity(flags);
  const markdown = readFileSync(join(directory, 'own', 'capacity-plan.md'), 'utf8');
  expect(markdown).toContain(`npx mqlab capacity ${flags}\n`);
  expect(markdown).toContain('prices are for comparison only');
  const args = ['--bootstrap-server', 'me:secret@a:1,b:2', '--workload', 'my load.json'];
  const onMsk = capacityReport(await answerOf({}), args).get('capacity-plan.md');
  expect(onMsk).toContain("--bootstrap-server a:1,b:2 --workload 'my load.json'");
  expect(onMsk).not.toMatch(/secret|for comparison/);
});

test.each([
  ['--compression-ratio 0.3', '--compression-ratio 0.3: expected uncompressed size to compressed size'],
  ['--compression-ratio 1:3', 'such as 3 or 3:1'],
  ['--compression none --compression-ratio 3', 'needs a compression type other than none'],
  ['--ingress 100M', '--ingress 100M: expected a positive rate with a unit, such as 100MB/s'],
  ['--ingress=-5MB/s', '--ingress -5MB/s: expected a positive rate'],
  ['--brokers 2', '--brokers 2: a replication factor of 3 needs at least 3 brokers'],
  ['--tolerate zone --zones 1', '--tolerate zone: needs at least 2 zones, such as --zones 3'],
  ['--instance big', '--instance big: expected one of kafka.m7g.large'],
  ['--local-retention 4d', '--local-retention 4d: expected at most the retention (3d)'],
  ['--ingress 1MB/s --users 5', '--users'],
  ['--bootstrap-server 127.0.0.1:1 --bytes 5', '--bytes cannot be used with --bootstrap-server'],
  ['--measure --topic-prefix a', '--topic-prefix requires --bootstrap-server'],
  [`--workload ${file('a.json', { topics: [{ name: 'a', ingress: '5M' }] })}`, 'topic a: ingress 5M: expected'],
  [`--workload ${file('b.json', { topics: [{ name: 'b', rate: 1 }] })}`, 'unknown field topics.0.rate'],
])(
  'an invalid flag or workload file is rejected with an error that names the flag or field (%#)',
  async (flags, message) => {
    await expect(capacity(flags)).rejects.toThrow(message);
  },
);

test("the report has four charts, escapes names, and does not overwrite a user's file", async () => {
  const rack = { cores: 24, memory: '128GiB', diskSize: '24TB', diskThroughput: '1GB/s', network: '25Gbit/s' };
  const instances = file('instances.json', { instances: { '<b>|rack': { ...rack, dollarsPerHour: 1 } } });
  const sizing = await answerOf({ ingress: '100MB/s', instances, instance: '<b>|rack' });
  const out = join(directory, 'report');
  writeCapacityReport(out, sizing);
  writeCapacityReport(out, sizing);
  const markdown = readFileSync(join(out, 'capacity-plan.md'), 'utf8');
  const linked = [...markdown.matchAll(/\]\(charts\/(.+?)\)/g)].map(([, name]) => name);
  expect([linked.length, linked.sort()]).toEqual([4, readdirSync(join(out, 'charts')).sort()]);
  expect(markdown).not.toContain('<b>|rack');
  writeFileSync(join(out, 'capacity-plan.md'), 'mine');
  expect(() => writeCapacityReport(out, sizing)).toThrow('Refusing to overwrite');
});

test('--bootstrap-server reads rates, retention and groups, and creates nothing', async () => {
  const kafka = await startBroker();
  const servers = { 'bootstrap.servers': kafka.bootstrapServers };
  const [admin, producer] = [new Admin(realPorts(), servers), new Producer(realPorts(), servers)];
  let timer: NodeJS.Timeout | undefined;
  try {
    await admin.createTopics([{ name: 'a-1', partitions: 2, configs: { 'retention.ms': '3600000' } }]);
    await admin.alterConsumerGroupOffsets('g', [{ topic: 'a-1', partition: 0, offset: 0 }]);
    const send = () => producer.send({ topic: 'a-1', value: Buffer.alloc(10_000) });
    await send();
    const before = [await admin.listTopics({ includeInternal: true }), await admin.listGroups()];
    const idle = summaryText(await answerOf({ bootstrapServer: kafka.bootstrapServers, sample: '0.1s' }));
    expect(idle).toContain('the headroom is unknown');
    expect(idle).not.toMatch(/bottleneck$|Assumed machine|disks \$/m);
    timer = setInterval(send, 20);
    const sizing = await answerOf({ bootstrapServer: kafka.bootstrapServers, sample: '1s' });
    const topic = sizing.question.topics.find(({ name }) => name === 'a-1')!;
    expect(topic).toMatchObject({ retentionSeconds: 3600, consumerGroups: 1, partitions: 2, replicas: 1 });
    // At most 50 records per second are sent, and fewer on a busy machine.
    expect(topic.bytesPerSecond).toBeGreaterThan(20_000);
    expect(topic.bytesPerSecond).toBeLessThan(700_000);
    expect(summaryText(sizing)).toMatch(/^1 broker sustains .* times this load/);
    expect([await admin.listTopics({ includeInternal: true }), await admin.listGroups()]).toEqual(before);
  } finally {
    clearInterval(timer);
    await Promise.all([admin.close(), producer.close()]);
    await kafka.stop();
  }
});
