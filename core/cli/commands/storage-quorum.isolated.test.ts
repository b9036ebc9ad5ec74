import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { Broker } from '../../broker/broker.ts';
import { BrokerConfig } from '../../broker/config/broker-config.ts';
import { readMetaProperties } from '../../log/log-directory.ts';
import { realPorts } from '../../ports/real/ports.ts';
import { readInitialVoters } from '../../quorum/initial-voters.ts';
import { runHere } from '../test/run-program.ts';

const root = mkdtempSync(join(tmpdir(), 'mqlab-storage-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));
const { files } = realPorts();
const BOOTSTRAP = 'controller.quorum.bootstrap.servers';
const [FIRST, SECOND] = ['bXFsYWItZGlyZWN0b3J5MQ', 'bXFsYWItZGlyZWN0b3J5Mg'];
const LIST = `1@one:9093:${FIRST},2@[::1]:9094:${SECOND}`;

function node(more: Readonly<Record<string, string>> = {}) {
  const directory = mkdtempSync(join(root, 'node-'));
  const [data, file] = [join(directory, 'data'), join(directory, 'server.properties')];
  const settings = Object.entries({
    'node.id': '1',
    'log.dirs': data,
    listeners: 'PLAINTEXT://:9092,CONTROLLER://:9093',
    'advertised.listeners': 'PLAINTEXT://one:9092',
    [BOOTSTRAP]: 'one:9093,two:9093',
    ...more,
  });
  writeFileSync(file, settings.map(([name, value]) => `${name}=${value}\n`).join(''));
  const format = (...args: string[]) => runHere('storage', 'format', '-t', 'x', '-c', file, ...args);
  return { data, file, settings, format };
}

test.each([
  [['--standalone'], {}, 'one'],
  [['--standalone'], { 'advertised.listeners': 'PLAINTEXT://one:9092,CONTROLLER://inner:9093' }, 'inner'],
  [['--standalone'], { 'advertised.listeners': 'PLAINTEXT://10.0.0.1:9092' }, '10.0.0.1'],
  [['--standalone'], { 'advertised.listeners': 'PLAINTEXT://localhost:9092' }, hostname()],
  [[], { [BOOTSTRAP]: 'localhost:9093' }, 'localhost'],
])('format %j with %j makes the node the only voter, at the host %s', async (args, settings, host) => {
  const { data, format } = node(settings);
  expect((await format(...args)).error).toBeNull();
  const { directoryId } = readMetaProperties(files, data)!;
  const listeners = [{ name: 'CONTROLLER', host, port: 9093 }];
  expect(readInitialVoters(files, data)!.all).toMatchObject([{ nodeId: 1, directoryId, listeners }]);
});

test('format --initial-controllers gives the directory its id from the list, which add-controller then reads', async () => {
  const { data, file, format } = node();
  expect((await format('--initial-controllers', LIST)).error).toBeNull();
  expect(readInitialVoters(files, data)!.all).toMatchObject([
    { nodeId: 1, directoryId: FIRST, address: { host: 'one', port: 9093 } },
    { nodeId: 2, directoryId: SECOND, address: { host: '::1', port: 9094 } },
  ]);
  const checkpoint = join(data, '__cluster_metadata-0', '00000000000000000000-0000000000.checkpoint');
  const dump = await runHere('dump-log', '--cluster-metadata-decoder', '--files', checkpoint);
  expect(dump.stdout).toMatch(new RegExp(`KRAFT_VOTERS.*${SECOND}`));
  const { stdout } = await runHere('quorum', '--command-config', file, 'add-controller', '--dry-run');
  expect(stdout).toBe(
    `DRY RUN of adding controller 1 with directory id ${FIRST} and endpoints: CONTROLLER://one:9093\n`,
  );
  expect((await format('--standalone', '--ignore-formatted')).error).toBeNull();
  expect(readInitialVoters(files, data)!.ids).toEqual([1, 2]);
});

test.each([
  [[], {}, /needs one of --standalone/],
  [['-s', '-N'], {}, /cannot be used with/],
  [['-s', '-I', LIST], {}, /cannot be used with/],
  [['-I', LIST, '-N'], {}, /cannot be used with/],
  [['-N', '-I', LIST], {}, /cannot be used with/],
  [['-s'], { 'controller.quorum.voters': '1@one:9093' }, /cannot be used with controller.quorum.voters/],
  [['-N'], { [BOOTSTRAP]: '' }, /requires controller.quorum.bootstrap.servers/],
  [['-s'], { 'process.roles': 'broker', listeners: 'PLAINTEXT://:9092' }, /requires process.roles/],
  [['-I', '1@one:9093'], {}, /expected ID@HOST:PORT:DIRECTORY_ID/],
  [['-I', '1@one:9093:short'], {}, /short is not a directory id/],
  [['-I', `1@one:9093:${FIRST},2@two:9093:${FIRST}`], {}, /its own node id and directory id/],
  [['-s', '-f', 'kraft.version=0'], {}, /the level is 1/],
  [['-s'], { [BOOTSTRAP]: 'one' }, /expected HOST:PORT/],
])('format %j with %j is rejected, and writes nothing', async (args, settings, message) => {
  const { data, format } = node(settings);
  expect((await format(...args)).error?.message).toMatch(message);
  expect(existsSync(data)).toBe(false);
});

test('format does not replace the quorum of a directory that has lost its meta.properties', async () => {
  const { data, format } = node();
  await format('--initial-controllers', LIST);
  rmSync(join(data, 'meta.properties'));
  expect((await format('--standalone')).error?.message).toContain('which has a metadata log');
  expect(readInitialVoters(files, data)!.ids).toEqual([1, 2]);
});

test('an unformatted node whose bootstrap servers are other nodes does not start a cluster of its own', async () => {
  const { data, settings } = node({ listeners: 'PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0' });
  const parsed = BrokerConfig.parse(new Map(settings));
  if (!parsed.ok) throw new Error(parsed.errors.join());
  const broker = new Broker({ ports: realPorts(), config: parsed.config });
  await expect(broker.start()).rejects.toThrow(/is not formatted.*mqlab storage format.*--no-initial-controllers/);
  expect(existsSync(data)).toBe(false);
});
