import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, expect, test } from 'vitest';
import { portRange } from '../../test/port-range.ts';

const launcher = join(import.meta.dirname, '../mqlab.js');
const directory = mkdtempSync(join(tmpdir(), 'mqlab-cluster-'));
const children: ChildProcess[] = [];
afterAll(() => {
  for (const child of children) child.kill('SIGTERM');
  rmSync(directory, { recursive: true, force: true });
});

interface RunningCluster {
  readonly lines: string[];
  readonly log: string[];
  readonly ready: Promise<string>;
  end(signal: NodeJS.Signals): Promise<number | null>;
}

function startCluster(...args: string[]): RunningCluster {
  const child = spawn(process.execPath, [launcher, 'cluster', ...args], { stdio: ['ignore', 'pipe', 'pipe'] });
  children.push(child);
  const exited = new Promise<number | null>((resolve) => child.once('exit', resolve));
  const lines: string[] = [];
  const log: string[] = [];
  createInterface({ input: child.stderr! }).on('line', (line) => log.push(line));
  const ready = new Promise<string>((resolve, reject) => {
    createInterface({ input: child.stdout! }).on('line', (line) => {
      lines.push(line);
      if (line.startsWith('ready ')) resolve(line);
    });
    void exited.then((code) => reject(new Error(`ended with ${code}:\n${log.join('\n')}`)));
  });
  return {
    lines,
    log,
    ready,
    end: (signal) => {
      child.kill(signal);
      return exited;
    },
  };
}

function usageErrorOf(...args: string[]): string {
  const { status, stderr } = spawnSync(process.execPath, [launcher, 'cluster', ...args], { encoding: 'utf8' });
  expect(status).toBe(2);
  return stderr;
}

test('invalid cluster options are rejected with the allowed values', () => {
  expect(usageErrorOf('--brokers', '0')).toContain('--brokers 0: expected an integer from 1 to 20');
  expect(usageErrorOf('--controllers', 'many')).toContain('expected an integer from 0 to 9');
  expect(usageErrorOf('--set', 'node.id=7')).toContain('cannot set node.id: mqlab cluster sets these per node');
  expect(usageErrorOf('--set', 'num.partitionz=7', '--data', join(directory, 'x'))).toContain(
    'did you mean num.partitions',
  );
  expect(usageErrorOf('--config', join(directory, 'none'))).toContain('ENOENT');
  const damaged = mkdtempSync(join(directory, 'damaged-'));
  writeFileSync(join(damaged, 'cluster.json'), '{"version":1}');
  expect(usageErrorOf('--data', damaged)).toContain('cluster.json does not describe a cluster');
});

test('mqlab cluster prints its nodes and ready, reports dead nodes, reuses its data, and exits with 0 on a clean shutdown', async () => {
  const data = join(directory, 'data');
  const first = startCluster(
    '--brokers',
    '3',
    '--data',
    data,
    '--port',
    await portRange(6),
    '--set',
    'num.partitions=2',
  );
  const ready = await first.ready;
  expect(ready).toMatch(/^ready 127\.0\.0\.1:\d+,127\.0\.0\.1:\d+,127\.0\.0\.1:\d+$/);
  const nodes = first.lines.slice(0, -1).map((line) => /^broker (\d) (\S+) pid (\d+) (\S+)$/.exec(line)!);
  expect(nodes.map((match) => match[1])).toEqual(['1', '2', '3']);
  expect(`ready ${nodes.map((match) => match[2]).join(',')}`).toBe(ready);
  expect(nodes.map((match) => match[4])).toEqual([1, 2, 3].map((id) => join(data, `node-${id}`)));
  process.kill(Number(nodes[2]![3]), 'SIGKILL');
  await expect
    .poll(() => first.log.join('\n'), { timeout: 20_000 })
    .toContain('broker 3 died (SIGKILL) and will not be restarted');
  expect(await first.end('SIGTERM')).toBe(0);
  expect(first.log.some((line) => line.startsWith('broker 1 | '))).toBe(true);

  expect(usageErrorOf('--brokers', '2', '--data', data)).toContain('holds a cluster with --brokers 3 --controllers 0');
  const second = startCluster('--data', data);
  expect(await second.ready).toBe(ready);
  expect(await second.end('SIGINT')).toBe(0);
});

test('--brokers cores starts one broker per CPU core, spreads a new topic over all of them, and warns about replication factor 1', async () => {
  const data = join(directory, 'cores');
  const cluster = startCluster('--brokers', 'cores', '--data', data);
  const addresses = (await cluster.ready).replace('ready ', '').split(',');
  expect(addresses).toHaveLength(availableParallelism());
  const created = spawnSync(
    process.execPath,
    [launcher, 'topics', '--bootstrap-server', addresses.at(-1)!, '--create', '--topic', 'spread'],
    { encoding: 'utf8' },
  );
  expect(created.status, created.stderr).toBe(0);
  await expect.poll(() => cluster.log.join('\n')).toContain('The default replication factor is 1');
  // There is one partition per core, each with a different leader.
  const partitionsOf = (id: number): string[] =>
    readdirSync(join(data, `node-${id}`)).filter((name) => name.startsWith('spread-'));
  await expect.poll(() => addresses.map((_, at) => partitionsOf(at + 1).length)).toEqual(addresses.map(() => 1));
  expect(await cluster.end('SIGTERM')).toBe(0);
  expect(usageErrorOf('--controllers', '9', '--data', data)).toContain('holds a cluster with --brokers cores');
});

test('no broker is left running after kill -9 of the cluster command or a closed terminal', async () => {
  const isProcessAlive = (pid: number): boolean => {
    try {
      return process.kill(pid, 0);
    } catch {
      return false;
    }
  };
  const port = await portRange(1);
  for (const signal of ['SIGKILL', 'SIGHUP'] as const) {
    const cluster = startCluster('--brokers', '1', '--data', join(directory, 'killed'), '--port', port);
    await cluster.ready;
    const pid = Number(/ pid (\d+) /.exec(cluster.lines[0]!)![1]);
    expect(isProcessAlive(pid)).toBe(true);
    await cluster.end(signal);
    await expect.poll(() => isProcessAlive(pid), { timeout: 20_000 }).toBe(false);
  }
});
