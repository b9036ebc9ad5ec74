import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { readBootstrapFile } from '../../broker/bootstrap-file.ts';
import { Admin } from '../../client/admin/admin.ts';
import { Producer } from '../../client/producer/producer.ts';
import { realPorts } from '../../ports/real/ports.ts';
import { startBroker } from '../../test/foreign/harness.ts';
import { type RunHere, runHere } from '../test/run-program.ts';

/** The admin commands, on a cluster of two brokers. */
const directory = mkdtempSync(join(tmpdir(), 'mqlab-operators-'));
let cluster: ChildProcess;
let server = '';

beforeAll(async () => {
  const launcher = join(import.meta.dirname, '../mqlab.js');
  const args = [
    'cluster',
    '--brokers',
    '2',
    '--data',
    join(directory, 'data'),
    '--set',
    'group.initial.rebalance.delay.ms=0',
  ];
  cluster = spawn(process.execPath, [launcher, ...args], { stdio: ['ignore', 'pipe', 'ignore'] });
  server = await new Promise<string>((resolve, reject) => {
    createInterface({ input: cluster.stdout! }).on('line', (line) => {
      if (line.startsWith('ready ')) resolve(line.slice('ready '.length));
    });
    cluster.once('exit', (code) => reject(new Error(`the cluster ended with ${code}`)));
  });
  await ok('topics', '--create', '--topic', 'a,b', '--partitions', '2', '--replication-factor', '1');
  const producer = new Producer(realPorts(), { 'bootstrap.servers': server });
  for (let i = 0; i < 10; i++) await producer.send({ topic: 'a', partition: 0, value: `v${i}`, timestamp: 1000 + i });
  await producer.close();
});

afterAll(async () => {
  cluster.removeAllListeners('exit');
  const ended = new Promise((resolve) => cluster.once('exit', resolve));
  cluster.kill('SIGTERM');
  await ended;
  rmSync(directory, { recursive: true, force: true });
});

const on = (...args: string[]): Promise<RunHere> => runHere(...args, '--bootstrap-server', server);

async function ok(...args: string[]): Promise<string> {
  const { error, stdout } = await on(...args);
  if (error !== null) throw error;
  return stdout;
}

async function rows(...args: string[]): Promise<Record<string, unknown>[]> {
  const lines = (await ok(...args, '--json')).trimEnd().split('\n');
  return lines.map((line) => JSON.parse(line) as Record<string, unknown>);
}

function file(name: string, value: unknown): string {
  const path = join(directory, name);
  writeFileSync(path, `\ufeff${JSON.stringify(value)}`);
  return path;
}

test('the CLI lists offsets by end, beginning and timestamp, and deletes records up to an offset', async () => {
  expect(await ok('offsets', '--topic', 'a')).toBe('a:0:10\na:1:0\n');
  expect(await ok('offsets', '--topic-partitions', 'a:0-1,x.*', '--time', '-2')).toBe('a:0:0\n');
  expect(await rows('offsets', '--topic', 'a', '--partitions', '0', '--time', '1004')).toEqual([
    { topic: 'a', partition: 0, offset: 4, timestamp: 1004 },
  ]);
  const path = file('delete.json', { version: 1, partitions: [{ topic: 'a', partition: 0, offset: 3 }] });
  expect(await ok('delete-records', '--offset-json-file', path)).toBe('partition: a-0\tlow_watermark: 3\n');
  expect(await ok('offsets', '--topic', 'a', '--partitions', '0', '--time', 'earliest')).toBe('a:0:3\n');
  const absent = file('absent.json', { partitions: [{ topic: 'nosuch', partition: 0, offset: 3 }] });
  expect((await on('delete-records', '--offset-json-file', absent)).error?.message).toContain('nosuch');
});

test('mqlab reassign executes and verifies a throttled move, removes the throttle, and generates a balanced plan', async () => {
  const [topic] = await rows('topics', '--describe', '--topic', 'a');
  const [{ replicas }] = topic!.partitions as [{ replicas: number[] }];
  const target = replicas[0] === 1 ? 2 : 1;
  const path = file('move.json', { version: 1, partitions: [{ topic: 'a', partition: 0, replicas: [target] }] });
  const output = await ok('reassign', '--execute', '--reassignment-json-file', path, '--throttle', '10000000');
  expect(output).toContain(`{"version":1,"partitions":[{"topic":"a","partition":0,"replicas":[${replicas[0]}]}]}`);
  const verify = () => ok('reassign', '--verify', '--reassignment-json-file', path);
  await expect.poll(verify, { timeout: 20_000 }).toContain('Reassignment of partition a-0 is completed.');
  await expect.poll(() => ok('configs', '--describe', '--topic', 'a')).toContain('all settings have their defaults');
  expect(await ok('reassign', '--list')).toBe('No partition reassignments found.\n');
  const topics = file('topics.json', { version: 1, topics: [{ topic: 'b' }] });
  const [plan] = await rows('reassign', '--generate', '--topics-to-move-json-file', topics, '--broker-list', '1,2');
  const { partitions } = (plan as { proposed: { partitions: { replicas: number[] }[] } }).proposed;
  expect(partitions.flatMap((each) => each.replicas).sort()).toEqual([1, 2]);
  expect(await ok('elect-leaders', '--election-type', 'preferred', '--topic', 'a', '--partition', '0')).toContain(
    'no election needed',
  );
});

test('the log-dirs, quorum, features and cluster commands describe a two-broker cluster', async () => {
  const [dirs] = await rows('log-dirs', '--topic-list', 'b');
  expect(dirs).toMatchObject({ version: 1, brokers: [{ broker: 1 }, { broker: 2 }] });
  expect(await ok('log-dirs', '--topic-list', 'b')).toMatch(/BROKER +LOG-DIR +PARTITION/);
  const [status] = await rows('quorum', 'describe', '--status');
  expect(status).toMatchObject({ currentVoters: [1, 2], currentObservers: [] });
  expect((await rows('quorum', 'describe', '--replication')).map((each) => each.status)).toEqual([
    'Leader',
    'Follower',
  ]);
  const features = await rows('features', 'describe');
  expect(features.find(({ feature }) => feature === 'group.version')).toMatchObject({ level: 1 });
  expect((await on('features', 'upgrade', '--feature', 'group.version=9')).error?.message).toContain('group.version');
  const [{ clusterId }] = (await rows('cluster', 'cluster-id')) as [{ clusterId: string }];
  expect(clusterId).toBe(status!.clusterId);
  expect((await rows('cluster', 'list-endpoints')).map(({ id }) => id)).toEqual([1, 2]);
});

test('mqlab storage format writes the cluster id, and fails on a formatted directory unless --ignore-formatted is given', async () => {
  const properties = join(directory, 'server.properties');
  writeFileSync(properties, `node.id: 7\r\nlog.dirs = ${join(directory, 'formatted')}\r\n`);
  const run = (...args: string[]) => runHere('storage', ...args, '--config', properties);
  expect((await run('info')).error?.message).toContain('is not formatted');
  const id = (await runHere('storage', 'random-uuid')).stdout.trim();
  expect((await run('format', '-t', id)).stdout).toContain(`node 7 of cluster ${id}`);
  expect((await run('format', '-t', id)).error?.message).toContain('already formatted');
  expect((await run('format', '-t', id, '--ignore-formatted')).error).toBeNull();
  expect((await run('info', '--json')).stdout).toContain(`"cluster.id":"${id}"`);
});

test('SCRAM credentials can be set, described and deleted without revealing the password', async () => {
  const user = ['configs', '--entity-type', 'users', '--entity-name', 'joe'];
  const both = 'SCRAM-SHA-256=[iterations=8192,password=geheim],SCRAM-SHA-512=[password=geheim]';
  const changed = await ok(...user, '--alter', '--add-config', both, '--json');
  expect(changed).toContain('SCRAM-SHA-512');
  expect(changed).not.toContain('geheim');
  await ok(...user, '--alter', '--delete-config', 'SCRAM-SHA-512');
  await expect
    .poll(() => rows(...user, '--describe'))
    .toEqual([{ user: 'joe', credentials: [{ mechanism: 'SCRAM-SHA-256', iterations: 8192 }] }]);
  for (const wrong of [
    'SCRAM-SHA-256=[passwort=geheim]',
    'SCRAM-SHA-256=[iterations=1,password=geheim]',
    'SCRAM=[geheim',
  ]) {
    const { error } = await on(...user, '--alter', '--add-config', wrong);
    expect(error).not.toBeNull();
    expect(String(error)).not.toContain('geheim');
  }
});

test('mqlab storage format --add-scram stores the initial SCRAM user, and its errors do not reveal the password', async () => {
  const data = join(directory, 'with-users');
  const config = join(directory, 'users.properties');
  writeFileSync(config, `log.dirs=${data}\n`);
  const format = (text: string) =>
    runHere('storage', 'format', '--config', config, '--cluster-id', 'x', '--add-scram', text);
  const wrong = await format('SCRAM-SHA-256=[name=joe,pasword=geheim]');
  expect(String(wrong.error)).toMatch(/--add-scram: expected/);
  expect(String(wrong.error)).not.toContain('geheim');
  expect((await format('SCRAM-SHA-256=[name=joe,password=geheim]')).error).toBeNull();
  const records = readBootstrapFile(realPorts().files, data);
  expect(records).toMatchObject([{ kind: 'userScramCredential', name: 'joe', mechanism: 1, iterations: 4096 }]);
});

test('a broker formatted with --feature eligible.leader.replicas.version=0 starts with ELR disabled', async () => {
  const data = join(directory, 'without-elr');
  const config = join(directory, 'without-elr.properties');
  writeFileSync(config, `log.dirs=${data}\n`);
  const format = (text: string) =>
    runHere('storage', 'format', '--config', config, '--cluster-id', 'x', '--feature', text);
  const wrong = await format('eligible.leader.replicas.version=2');
  expect(String(wrong.error)).toContain('eligible.leader.replicas.version=0..1');
  expect((await format('eligible.leader.replicas.version=0')).error).toBeNull();
  const broker = await startBroker({ set: { 'log.dirs': data } });
  const admin = new Admin(realPorts(), { 'bootstrap.servers': broker.bootstrap });
  const { finalized } = await admin.describeFeatures();
  await Promise.all([admin.close(), broker.dispose()]);
  expect([finalized.has('group.version'), finalized.has('eligible.leader.replicas.version')]).toEqual([true, false]);
});
