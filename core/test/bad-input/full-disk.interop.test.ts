// Three real brokers, one of them on a full disk. Every record is accepted within seconds. That broker exits with the
// disk error, and rejoins when space is freed.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, type TestContext, test } from 'vitest';
import { Admin } from '../../client/admin/admin.ts';
import { Producer } from '../../client/producer/producer.ts';
import { layoutDefaults, layoutProperties, planCluster, portCount } from '../../local-cluster/cluster-layout.ts';
import { freePorts } from '../../local-cluster/free-ports.ts';
import { NodeProcess } from '../../local-cluster/node-process.ts';
import { realPorts } from '../../ports/real/ports.ts';
import { mqlab, sets } from './mqlab.ts';
import { type SmallDisk, smallDisk } from './small-disk.ts';

const DISK_BYTES = 24 * 1024 * 1024;
const PARTITIONS = 6;

function disk({ skip }: TestContext): SmallDisk {
  const mounted = smallDisk(DISK_BYTES);
  if (mounted === null) return skip('mounting a tmpfs needs Linux and root');
  onTestFinished(() => mounted.remove());
  return mounted;
}

test('a broker with a full disk hands over its leaderships, exits with the reason, and can rejoin', {
  timeout: 240_000,
}, async (context) => {
  const small = disk(context);
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-full-disk-'));
  const shape = { brokers: 3, controllers: 0 };
  const layout = planCluster(shape, 'not used', await freePorts(portCount(shape)));
  const lines: string[] = [];
  let endsWith: (how: string) => void = () => {};
  const ended = new Promise<string>((resolve) => {
    endsWith = resolve;
  });
  const nodes = layout.nodes.map((node) => {
    const logDir = node.id === 1 ? join(small.mountPoint, 'data') : join(directory, String(node.id));
    const properties = { ...layoutDefaults(layout), ...layoutProperties(layout, node, logDir) };
    const watched = node.id === 1 ? { onLog: (line: string) => void lines.push(line), onDeath: endsWith } : {};
    return new NodeProcess(properties, watched);
  });
  onTestFinished(async () => {
    await Promise.all(nodes.map((node) => node.kill()));
    rmSync(directory, { recursive: true, force: true });
  });
  await Promise.all(nodes.map((node) => node.start()));
  const config = { 'bootstrap.servers': layout.nodes.map(({ host, port }) => `${host}:${port}`).join(',') };
  const admin = new Admin(realPorts(), config);
  const configs = { 'min.insync.replicas': '2' };
  await admin.createTopics([{ name: 't', partitions: PARTITIONS, replicationFactor: 3, configs }]);
  const producer = new Producer(realPorts(), config);
  const value = Buffer.alloc(20_000, 'x');
  const sendAll = async (): Promise<number> => {
    const beganMs = performance.now();
    const sends = Array.from({ length: PARTITIONS }, (_, partition) => producer.send({ topic: 't', partition, value }));
    await Promise.all(sends);
    return performance.now() - beganMs;
  };
  await sendAll();
  small.fill();
  const tookMs: number[] = [];
  for (let i = 0; i < 10; i++) tookMs.push(await sendAll());
  expect(await ended).toBe('exit code 1');
  expect(lines.join('\n')).toMatch(/fatal error on this node: .*ENOSPC, the disk is full/);
  console.log(`records were taken after ${Math.round(Math.max(...tookMs))} ms at most`);
  small.free();
  await nodes[0]!.start();
  for (;;) {
    const [topic] = await admin.describeTopics(['t']);
    if (topic!.partitions.every(({ isr }) => isr.length === 3)) break;
    await sleep(200);
  }
  await sendAll();
  await producer.close();
  await admin.close();
});

test('a broker started on a full disk exits immediately with the reason', async (context) => {
  const small = disk(context);
  small.fill();
  const settings = { listeners: 'PLAINTEXT://127.0.0.1:0', 'log.dirs': join(small.mountPoint, 'data') };
  const { code, stdout, stderr } = await mqlab(['broker', ...sets(settings)]);
  expect([code, stdout]).toEqual([1, '']);
  expect(stderr).toContain('ENOSPC, the disk is full');
});
