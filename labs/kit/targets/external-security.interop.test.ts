/** The external target on a cluster with TLS, SASL and an authorizer, as a user with only the ACLs in the manual. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { commandPorts } from '@mqlab/core/cli/kit/command-ports.ts';
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { CLIENT_NAMES } from '../drivers/driver.ts';
import { openExternalTarget } from './external-target.ts';

const LAUNCHER = fileURLToPath(import.meta.resolve('@mqlab/core/cli/mqlab.js'));
const MANUAL = new URL('../../docs/external-cluster.md', import.meta.url);
const PREFIX = 'team.';
const RESOURCE_FLAGS: Readonly<Record<string, string>> = {
  Topic: '--topic',
  Group: '--group',
  TransactionalId: '--transactional-id',
};
const SETTINGS = [
  'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'group.initial.rebalance.delay.ms=0',
  'offsets.topic.num.partitions=1',
  'transaction.state.log.num.partitions=1',
];
const data = mkdtempSync(join(tmpdir(), 'mqlab-external-security-'));
const superUserConfig = join(data, 'security', 'client.properties');
const commandConfig = join(data, 'security', 'app.properties');
let cluster: ChildProcess;
let bootstrap: string;
let superUser: Admin;

async function startSecureCluster(): Promise<string> {
  const flags = ['--secure', '--brokers', '1', '--data', data, ...SETTINGS.flatMap((each) => ['--set', each])];
  cluster = spawn(process.execPath, [LAUNCHER, 'cluster', ...flags], { stdio: ['ignore', 'pipe', 'pipe'] });
  let log = '';
  cluster.stderr!.on('data', (text) => (log += text));
  for await (const line of createInterface({ input: cluster.stdout! })) {
    if (line.startsWith('ready ')) return line.slice('ready '.length);
  }
  throw new Error(`The cluster did not start:\n${log}`);
}

async function grantAclsOfManual(): Promise<void> {
  const manual = readFileSync(MANUAL, 'utf8');
  const common = ['--bootstrap-server', bootstrap, '--command-config', superUserConfig, '--add'];
  const grants = Object.entries(RESOURCE_FLAGS).map(([resource, flag]) => {
    const [, cell] = new RegExp(`^\\| ${resource} \\| ([^(|]+)`, 'm').exec(manual)!;
    const operations = cell!.split(',').flatMap((operation) => ['--operation', operation.trim()]);
    const acl = ['--allow-principal', 'User:app', '--resource-pattern-type', 'prefixed', flag, PREFIX, ...operations];
    return promisify(execFile)(process.execPath, [LAUNCHER, 'acls', ...common, ...acl]);
  });
  await Promise.all(grants);
}

beforeAll(async () => {
  bootstrap = await startSecureCluster();
  await grantAclsOfManual();
  superUser = new Admin(commandPorts(superUserConfig), { 'bootstrap.servers': bootstrap });
});
afterEach(async () => {
  expect((await superUser.listTopics()).filter((name) => !name.startsWith('__'))).toEqual([]);
  expect(await superUser.listGroups()).toEqual([]);
  expect((await superUser.listTransactions()).filter(({ state }) => state === 'Ongoing')).toEqual([]);
});
afterAll(async () => {
  await superUser?.close();
  if (cluster.kill()) await once(cluster, 'exit');
  rmSync(data, { recursive: true, force: true });
});

const open = (topicPrefix = PREFIX) => openExternalTarget({ seed: 1, bootstrap, commandConfig, topicPrefix });

test.each(CLIENT_NAMES)(
  '%s produces and consumes in a group over TLS and SASL with only the ACLs that the manual lists',
  async (client) => {
    const target = await open();
    await (await target.app('admin').client('mqlab').admin()).createTopic('orders', 1);
    const driver = target.app('app').client(client);
    const producer = await driver.producer({ acks: -1, idempotence: true });
    expect(await producer.send({ topic: 'orders', key: 'k', value: 'lab' })).toMatchObject({ offset: 0 });
    const consumer = await driver.consumer({ group: 'billing', topics: ['orders'], fromBeginning: true });
    await expect.poll(() => consumer.poll(200), { timeout: 15_000 }).toMatchObject([{ value: 'lab' }]);
    await target.close();
  },
);

test('with only the documented ACLs, a lab can add partitions, and cleanup aborts its open transaction', async () => {
  const target = await open();
  const { ports } = target.app('app');
  const servers = { 'bootstrap.servers': target.bootstrap };
  const admin = await target.app('admin').client('mqlab').admin();
  await admin.createTopic('results', 1);
  await admin.addPartitions('results', 2);
  const producer = new Producer<string, string>(ports, { ...servers, 'transactional.id': 'processor' });
  await producer.initTransactions();
  producer.beginTransaction();
  await producer.send({ topic: 'results', value: 'open' });
  expect(await superUser.listTransactions()).toMatchObject([{ state: 'Ongoing' }]);
  await target.close();
  await producer.close({ timeoutMs: 0 });
});

test('a run under a prefix without ACLs is refused with TOPIC_AUTHORIZATION_FAILED', async () => {
  await expect(open('other.')).rejects.toThrow(/^Refusing to write.*TOPIC_AUTHORIZATION_FAILED/s);
});
