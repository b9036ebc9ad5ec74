import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FETCH_BYTES_MAX } from '@mqlab/bench/backlog/live/sample-records.ts';
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { startBroker } from '@mqlab/core/testing/test-cluster.ts';
import { afterAll, expect, test } from 'vitest';
import { answerOf, backlog } from './test/backlog.ts';

const GROUP = 'bill<b>ing $(id) | x';
const KEY = '<img src=x>\u001b[31m';
const login = (user: string): string =>
  `org.apache.kafka.common.security.plain.PlainLoginModule required username="${user}" password="p"`;
const settingsOf = (user: string) => ({
  'security.protocol': 'SASL_PLAINTEXT',
  'sasl.mechanism': 'PLAIN',
  'sasl.jaas.config': `${login(user)};`,
});

const directory = mkdtempSync(join(tmpdir(), 'mqlab-backlog-'));
const broker = await startBroker({
  controlPort: 0,
  settings: {
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'listener.name.plaintext.plain.sasl.jaas.config': `${login('admin')} user_admin="p" user_monitor="p" user_half="p" user_guest="p";`,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin;User:ANONYMOUS',
  },
});
afterAll(async () => {
  await broker.stop();
  rmSync(directory, { recursive: true, force: true });
});

const servers = { 'bootstrap.servers': broker.bootstrapServers, ...settingsOf('admin') };
const [admin, producer] = [
  new Admin(realPorts(), servers),
  new Producer(realPorts(), { ...servers, 'batch.size': 1_000_000, 'linger.ms': 60_000 }),
];
await admin.createTopics([{ name: 'orders', configs: { 'retention.ms': '3600000' } }]);
const sent = Array.from({ length: 20_000 }, (_, at) =>
  producer.send({ topic: 'orders', key: at % 2 ? KEY : `k${at}`, value: 'card number' }),
);
await Promise.all([...sent, producer.flush()]);
await admin.alterConsumerGroupOffsets(GROUP, [{ topic: 'orders', partition: 0, offset: 0 }]);
const describes = { host: '*', permission: 'ALLOW', patternType: 'LITERAL', operation: 'DESCRIBE' } as const;
await admin.createAcls([
  { ...describes, principal: 'User:monitor', resourceType: 'GROUP', resourceName: GROUP },
  { ...describes, principal: 'User:monitor', resourceType: 'TOPIC', resourceName: 'orders' },
  { ...describes, principal: 'User:half', resourceType: 'GROUP', resourceName: GROUP },
]);
await Promise.all([admin.close(), producer.close()]);

function as(user: string): string {
  const file = join(directory, `${user}.properties`);
  writeFileSync(
    file,
    Object.entries(settingsOf(user))
      .map((entry) => entry.join('='))
      .join('\n'),
  );
  return `--bootstrap-server ${broker.bootstrapServers} --command-config ${file} --sample 1s --consumer-ms-per-record 1s`;
}

test('with every permission, it sends only requests that read, and stops fetching large batches at its limit', async () => {
  const after = (await broker.control.requests()).at(-1)!.id;
  const { lag, hottestKey, sample } = await answerOf(as('admin'), '--group', GROUP);
  const requests = await broker.control.requests({ after });
  expect(requests[0]!.id).toBe(after + 1);
  expect([...new Set(requests.map(({ api }) => api))].filter((api) => !/^(Sasl|ApiVersions)/.test(api)).sort()).toEqual(
    [
      'ConsumerGroupDescribe',
      'DescribeConfigs',
      'DescribeGroups',
      'DescribeLogDirs',
      'Fetch',
      'FindCoordinator',
      'ListOffsets',
      'Metadata',
      'OffsetFetch',
      'ShareGroupDescribe',
    ],
  );
  expect([lag, hottestKey.share]).toEqual([20_000, 0.5]);
  expect(sample.fetchedBytes).toBeLessThan(FETCH_BYTES_MAX + 4_000_000);
});

test('with only DESCRIBE, it has a forecast and says that it assumed even keys and the retention', async () => {
  const { remedies, notes } = await answerOf(as('monitor'), '--group', GROUP);
  expect(remedies[1]).toMatchObject({ name: 'consumers', drainSeconds: 20_000 });
  expect(notes).toMatchObject([
    { kind: 'no-read', text: expect.stringContaining('even keys') },
    { kind: 'no-configs' },
    { kind: 'no-downstream-limit' },
  ]);
});

test.each([
  ['admin', 'biling', `Group biling does not exist. The cluster has: ${GROUP}`],
  ['guest', GROUP, 'You lack the DESCRIBE permission on group'],
  ['half', GROUP, 'you lack the DESCRIBE permission on its topics'],
])('the error for user %s and group %s names the cause', async (user, group, message) => {
  await expect(backlog(as(user), '--group', group)).rejects.toThrow(message);
});

test('names and keys stay text in the terminal, the commands and the report, and no value appears', async () => {
  const { stdout, stderr } = await backlog(`${as('admin')} --steps --out ${directory}`, '--group', GROUP);
  const report = readFileSync(join(directory, 'backlog-plan.md'), 'utf8');
  expect(stderr).toContain('Sampling');
  expect(stdout).toContain('<img src=x>\\x1b[31m');
  expect(stdout).toContain(`--group '${GROUP}'`);
  expect(report.replace(/```[^`]*```|<!--/g, '')).not.toMatch(/(?<!\\)</);
  expect(stdout + report).not.toContain('card number');
  expect(readFileSync(join(directory, 'charts/backlog-plan.lag.svg'), 'utf8')).toContain('Lag over time');
});

test('--input gives the keys, and --out does not overwrite a file of the user', async () => {
  writeFileSync(join(directory, 'keys.csv'), 'id,shop\n1,a\n2,b\n3,a\n4,a\n');
  const { hottestKey } = await answerOf(`${as('monitor')} --input ${directory}/keys.csv --key shop`, '--group', GROUP);
  expect(hottestKey).toMatchObject({ key: 'a', share: 0.75 });
  writeFileSync(join(directory, 'backlog-plan.md'), 'my notes');
  await expect(backlog(`${as('monitor')} --out ${directory}`, '--group', GROUP)).rejects.toMatchObject({
    name: 'OutputError',
  });
});
