/** A server that holds the user's credentials, as its owner and as another user of the machine see it. Needs root. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { commandsOf } from '@mqlab/core/cli/kit/command-set.ts';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import { fromTools } from '@mqlab/core/ports/real/own-user.ts';
import { listeningPortsOf } from '@mqlab/core/test/listening.ts';
import type { Command } from 'commander';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { openExternalTarget } from '../kit/targets/external-target.ts';
import { allCommands } from './all-commands.ts';

const LAUNCHER = fileURLToPath(import.meta.resolve('@mqlab/core/cli/mqlab.js'));
const [OWNER, NOBODY] = [0, 65_534];
const data = mkdtempSync(join(tmpdir(), 'mqlab-credentials-'));
const commandConfig = join(data, 'security', 'client.properties');
const children: ChildProcess[] = [];

/** Prints the ports that respond to ApiVersions, or to an HTTP request with another status than 401 and 403. */
const PROBE = `
  process.setuid(Number(process.argv[1]));
  const send = (port, bytes) => new Promise((resolve) => {
    const socket = net.connect(port, '127.0.0.1', () => socket.write(bytes));
    socket.on('error', () => {}).on('close', () => resolve('')).on('data', (data) => resolve(data.toString('latin1')));
  });
  const serves = async (port) => {
    const response = await send(port, Buffer.from('0000000a001200000000002affff', 'hex'));
    if (!response.startsWith('HTTP')) return response !== '';
    return !/^HTTP\\S+ 40[13]/.test(await send(port, 'GET /metrics HTTP/1.1\\r\\nHost: localhost\\r\\n\\r\\n'));
  };
  const ports = process.argv.slice(2).map(Number);
  Promise.all(ports.map(serves)).then((all) => (console.log(ports.filter((_, at) => all[at])), process.exit()));`;

async function servedTo(uid: number, ports: readonly number[]): Promise<number[]> {
  return JSON.parse(
    (await promisify(execFile)(process.execPath, ['-e', PROBE, ...[uid, ...ports].map(String)])).stdout,
  );
}

function start(...args: string[]): ChildProcess {
  children.push(spawn(process.execPath, [LAUNCHER, ...args], { cwd: data, stdio: ['pipe', 'pipe', 'ignore'] }));
  return children.at(-1)!;
}

async function readyLineOf(child: ChildProcess): Promise<string[]> {
  for await (const line of createInterface({ input: child.stdout! }))
    if (line.startsWith('ready ')) return line.split(' ').slice(1);
  throw new Error(`${child.spawnargs.join(' ')} did not start`);
}

const portOf = (address: string): number => Number(/:(\d+)/.exec(address)![1]);
const flagsOf = ({ options }: Command): string[] => options.map(({ long }) => long!);
const withSubcommands = (command: Command): Command[] => [command, ...command.commands.flatMap(withSubcommands)];
/** `check` has its own test below, because it prints no ready line. */
const servers = (await commandsOf(allCommands))
  .flatMap(withSubcommands)
  .filter((each) => each.name() !== 'check' && flagsOf(each).includes('--command-config'))
  .map((each) => ({ name: each.name(), ports: flagsOf(each).filter((flag) => /-port$/.test(flag)) }))
  .filter(({ ports }) => ports.length > 0);

describe.skipIf(process.platform !== 'linux' || process.getuid!() !== OWNER)('on a secured cluster', () => {
  let [bootstrap, control] = ['', ''];
  const access = (): string[] => ['--bootstrap-server', bootstrap, '--command-config', commandConfig];

  beforeAll(async () => {
    const cluster = start('cluster', '--secure', '--brokers', '1', '--data', data, '--control-port', '0');
    [bootstrap = '', control = ''] = await readyLineOf(cluster);
  });
  afterAll(async () => {
    for (const child of children.reverse()) if (child.exitCode === null && child.kill()) await once(child, 'exit');
    rmSync(data, { recursive: true });
  });

  test.for(servers)('no port of mqlab $name serves another user', async ({ name, ports: flags }) => {
    const child = start(name, ...access(), ...flags.flatMap((flag) => [flag, '0']));
    const [address] = await readyLineOf(child);
    const ports = listeningPortsOf([child.pid!]).map(({ port }) => port);
    expect(ports).toContain(portOf(address!));
    expect(await servedTo(NOBODY, ports)).toEqual([]);
    const token = /\?token=(\w+)/.exec(address!)?.[1];
    if (token === undefined) return expect(await servedTo(OWNER, ports)).toEqual(ports);
    const headers = { authorization: `Bearer ${token}` };
    expect((await fetch(new URL('/metrics', address), { headers })).status).toBe(200);
  });

  test('the console and the proxy are among the commands that were found', () => {
    expect(servers.map(({ name }) => name)).toEqual(expect.arrayContaining(['console', 'proxy']));
  });

  test("the cluster's control API serves only its owner", async () => {
    expect(await servedTo(NOBODY, [portOf(control)])).toEqual([]);
    expect(await servedTo(OWNER, [portOf(control)])).toHaveLength(1);
  });

  test('the proxies of a lab serve only their owner', async () => {
    const target = await openExternalTarget({ seed: 1, bootstrap, commandConfig });
    onTestFinished(() => target.close());
    expect(await servedTo(NOBODY, [portOf(target.bootstrap)])).toEqual([]);
    expect(await servedTo(OWNER, [portOf(target.bootstrap)])).toHaveLength(1);
  });

  test.for(['auto', 'false'])('with --isolate %s, the proxy of a check serves only its owner', async (isolate) => {
    const [fixed] = await freePorts(1);
    const seen = join(data, `seen-${isolate}`);
    // The service probes the proxy and the relay of --port from where it runs, and then waits.
    const service = `const port = process.env.KAFKA_BOOTSTRAP_SERVERS.split(':')[1];
      const args = ['-e', ${JSON.stringify(PROBE)}, String(process.getuid()), port, '${fixed}'];
      require('fs').writeFileSync('${seen}', require('child_process').execFileSync(process.execPath, args));
      setInterval(() => {}, 1000);`;
    writeFileSync(`${seen}.cjs`, service);
    const flags = ['--topic', 'orders', '--port', String(fixed), '--isolate', isolate, '--seed', 'true'];
    start('check', ...access(), ...flags, '--', process.execPath, `${seen}.cjs`);
    await expect.poll(() => existsSync(seen) && readFileSync(seen, 'utf8'), { timeout: 120_000 }).toContain(']');
    const ports: number[] = JSON.parse(readFileSync(seen, 'utf8'));
    expect(ports).toHaveLength(2);
    expect(await servedTo(NOBODY, ports)).toEqual([]);
    expect(await servedTo(OWNER, ports)).toEqual(ports);
  });

  test.for([OWNER, NOBODY])('without /proc, lsof and ps tell whether a socket of uid %i is ours', async (uid) => {
    const server = createServer().listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const { address: host, port } = server.address() as AddressInfo;
    children.push(spawn(process.execPath, ['-e', `process.setuid(${uid}); net.connect(${port}, '${host}')`]));
    const [socket] = (await once(server, 'connection')) as [Socket];
    expect((await fromTools())({ host, port: socket.remotePort! }, { host, port })).toBe(uid === OWNER);
    socket.destroy();
  });
});
