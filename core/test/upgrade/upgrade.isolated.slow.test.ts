// The data directories of earlier releases open without loss.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { AUTHORIZER } from '../../broker/security/test/guarded-broker.ts';
import { Admin } from '../../client/admin/admin.ts';
import { ELR_FEATURE } from '../../controller/eligible-leaders.ts';
import { freePorts } from '../../local-cluster/free-ports.ts';
import { NodeProcess } from '../../local-cluster/node-process.ts';
import { realPorts } from '../../ports/real/ports.ts';
import { startBroker } from '../foreign/harness.ts';

interface Held {
  readonly topics: readonly string[];
  readonly committed: readonly string[];
  readonly records: readonly string[];
}

const at = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
const expected = JSON.parse(readFileSync(at('expected.json'), 'utf8')) as Held;
const RUN_MS_MAX = 100_000;

function read(bootstrap: string, file = 'program.ts', ...more: string[]): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, [at(file), 'read', bootstrap, ...more], { timeout: RUN_MS_MAX });
    let stdout = '';
    let stderr = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => void (stdout += text));
    child.stderr.setEncoding('utf8').on('data', (text: string) => void (stderr += text));
    child.once('error', reject);
    child.once('close', (code) => (code === 0 ? resolve(stdout) : reject(new Error(`${file}: ${code} ${stderr}`))));
  });
}

async function brokerOver(directory: string, set: Readonly<Record<string, string>> = {}) {
  const broker = await startBroker({
    // Committed offsets of a group without members are as old as the data directory.
    set: { 'log.dirs': directory, 'offsets.retention.minutes': 2_147_483_647, ...set },
  });
  onTestFinished(() => broker.dispose());
  return broker;
}

test.each([true, false])(
  'a data directory of release b5f3c82 opens with all data (clean shutdown: %s)',
  async (isClean) => {
    const directory = mkdtempSync(join(tmpdir(), 'mqlab-upgrade-'));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    cpSync(at('written-by-b5f3c82'), directory, { recursive: true });
    if (!isClean)
      for (const name of ['.kafka_cleanshutdown', 'recovery-point-offset-checkpoint']) rmSync(join(directory, name));
    const broker = await brokerOver(directory);
    expect(JSON.parse(await read(broker.bootstrap))).toEqual(expected);
    expect(broker.stderr()).toBe('');
    expect(await broker.stop()).toBe(0);
  },
);

const WITH_ACLS = { 'authorizer.class.name': AUTHORIZER, 'super.users': 'User:ANONYMOUS' };
const expectedOf3dd8182: unknown = JSON.parse(readFileSync(at('expected-3dd8182.json'), 'utf8'));
const read3dd8182 = async (bootstrap: string): Promise<unknown> =>
  JSON.parse(await read(bootstrap, 'program-3dd8182.ts'));

test('a data directory of release 3dd8182 opens with all data and ELR disabled, and ELR can then be enabled', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-upgrade-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  cpSync(at('written-by-3dd8182'), directory, { recursive: true });
  const broker = await brokerOver(directory, WITH_ACLS);
  expect(await read3dd8182(broker.bootstrap)).toEqual(expectedOf3dd8182);
  expect(broker.stderr()).toBe('');
  const admin = new Admin(realPorts(), { 'bootstrap.servers': broker.bootstrap });
  onTestFinished(() => admin.close());
  const elrLevel = async () => (await admin.describeFeatures()).finalized.get(ELR_FEATURE)?.max;
  expect(await elrLevel()).toBeUndefined();
  await admin.updateFeatures([{ name: ELR_FEATURE, level: 1 }]);
  await broker.kill();
  await broker.restart();
  expect(await elrLevel()).toBe(1);
  expect(await read3dd8182(broker.bootstrap)).toEqual(expectedOf3dd8182);
});

const expectedOf3f08882 = JSON.parse(readFileSync(at('expected-3f08882.json'), 'utf8')) as object;
const read3f08882 = async (bootstrap: string): Promise<unknown> =>
  JSON.parse(await read(bootstrap, 'program-3f08882.ts'));

test('a data directory of release 3f08882 opens with all data, including its eligible leader replicas', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-upgrade-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  cpSync(at('written-by-3f08882'), directory, { recursive: true });
  const broker = await brokerOver(directory);
  expect(await read3f08882(broker.bootstrap)).toEqual(expectedOf3f08882);
  expect(broker.stderr()).toBe('');
});

const expectedOfB052cdd = JSON.parse(readFileSync(at('expected-b052cdd.json'), 'utf8')) as object;

test.each(['b052cdd', 'f02b1aa8'])(
  'a data directory of release %s opens with all data and schemas',
  async (release) => {
    const directory = mkdtempSync(join(tmpdir(), 'mqlab-upgrade-'));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    cpSync(at(`written-by-${release}`), directory, { recursive: true });
    const flags = ['--data', directory, '--port', '0', '--registry-port', '0'];
    const broker = spawn(process.execPath, [at('../../cli/mqlab.js'), 'broker', ...flags]);
    const closed = once(broker, 'close');
    onTestFinished(async () => {
      broker.kill();
      await closed;
    });
    const [ready] = await Promise.race([once(createInterface(broker.stdout), 'line'), closed]);
    const [, bootstrap, registry] = /^ready (\S+) registry=(\S+)$/.exec(ready)!;
    expect(JSON.parse(await read(bootstrap!, 'program-b052cdd.ts', registry!))).toMatchObject(expectedOfB052cdd);
  },
);

test("a released directory opens with Kafka's quickstart file as a static quorum, which can then become dynamic", async () => {
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-upgrade-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  cpSync(at('written-by-b5f3c82'), directory, { recursive: true });
  const [port, controllerPort] = await freePorts(2);
  const node = new NodeProcess({
    'log.dirs': directory,
    'offsets.retention.minutes': '2147483647',
    'controller.quorum.bootstrap.servers': `localhost:${controllerPort}`,
    listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
  });
  onTestFinished(() => node.kill());
  await node.start();
  const admin = new Admin(realPorts(), { 'bootstrap.servers': `127.0.0.1:${port}` });
  onTestFinished(() => admin.close());
  const level = async () => (await admin.describeFeatures()).finalized.get('kraft.version')?.max;
  expect(await level()).toBeUndefined();
  await admin.updateFeatures([{ name: 'kraft.version', level: 1 }]);
  await node.kill();
  await node.start();
  expect(await level()).toBe(1);
  expect(JSON.parse(await read(`127.0.0.1:${port}`))).toEqual(expected);
});

test('a dynamic quorum of release a6f2e6e1 opens with all data, and without the controller that it removed', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-upgrade-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  cpSync(at('written-by-a6f2e6e1'), directory, { recursive: true });
  const [port, controllerPort] = await freePorts(2);
  const node = new NodeProcess({
    'log.dirs': directory,
    'controller.quorum.bootstrap.servers': `127.0.0.1:${controllerPort}`,
    listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
  });
  onTestFinished(() => node.kill());
  await node.start();
  const admin = new Admin(realPorts(), { 'bootstrap.servers': `127.0.0.1:${port}` });
  onTestFinished(() => admin.close());
  expect((await admin.describeFeatures()).finalized.get('kraft.version')?.max).toBe(1);
  expect((await admin.describeQuorum()).voters).toMatchObject([
    { replicaId: 1, directoryId: 'MHaHlKkXSVK-D_IScS5ppw' },
  ]);
  expect(await read3f08882(`127.0.0.1:${port}`)).toEqual(expectedOf3f08882);
});
