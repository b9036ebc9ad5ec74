/** The broker and `mqlab cluster` under the restrictions of Windows. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { Admin } from '../../client/admin/admin.ts';
import { Consumer } from '../../client/consumer/consumer.ts';
import { Producer } from '../../client/producer/producer.ts';
import { freePorts } from '../../local-cluster/free-ports.ts';
import { NodeProcess } from '../../local-cluster/node-process.ts';
import { realPorts } from '../../ports/real/ports.ts';
import { CAN_IMITATE, WINDOWS } from './imitation.ts';

const LAUNCHER = join(import.meta.dirname, '../../cli/mqlab.js');
const PLATFORM = join(import.meta.dirname, '../../ports/real/platform.ts');
const WAIT = { timeout: 20_000, interval: 100 };
const root = mkdtempSync(join(tmpdir(), 'mqlab-platform-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

test.runIf(CAN_IMITATE)(
  'platformLacks() reports missing SIGSTOP and /proc support under simulated Windows, and nothing on Linux',
  () => {
    const script = `const { platformLacks } = await import(${JSON.stringify(PLATFORM)});
    console.log(JSON.stringify(['pause-signals', 'proc', 'posix-shell'].map((each) => platformLacks(each))))`;
    const lacks = (env: object): unknown =>
      JSON.parse(
        spawnSync(process.execPath, ['-e', script], { env: { ...process.env, ...env }, encoding: 'utf8' }).stdout,
      );
    expect(lacks({})).toEqual([null, null, null]);
    expect(lacks(WINDOWS)).toEqual([expect.stringContaining('SIGSTOP'), expect.stringContaining('/proc'), null]);
  },
);

test.runIf(CAN_IMITATE)(
  'under simulated Windows file locking, topic deletion, segment deletion, compaction and log directory moves succeed',
  async () => {
    const [port] = await freePorts(1);
    const [a, b] = [join(root, 'a'), join(root, 'b')];
    const log: string[] = [];
    const broker = new NodeProcess(
      {
        listeners: `PLAINTEXT://127.0.0.1:${port}`,
        'log.dirs': `${a},${b}`,
        'log.segment.delete.delay.ms': '0',
        'log.cleaner.backoff.ms': '100',
        // The producer's next metadata request would create the deleted topic again.
        'auto.create.topics.enable': 'false',
        'log.retention.check.interval.ms': '100',
        'log.flush.offset.checkpoint.interval.ms': '100',
      },
      { environment: WINDOWS, onLog: (line) => log.push(line) },
    );
    onTestFinished(() => broker.kill());
    await broker.start();
    const servers = { 'bootstrap.servers': `127.0.0.1:${port}` };
    const admin = new Admin(realPorts(), servers);
    const producer = new Producer(realPorts(), { ...servers, 'linger.ms': 0 });
    onTestFinished(async () => void (await Promise.all([admin.close(), producer.close()])));
    const compact = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' };
    const topics = ['deleted', 'trimmed', 'moved', 'compacted'];
    await admin.createTopics(
      topics.map((name) => ({ name, configs: { 'segment.ms': '1', ...(name === 'compacted' ? compact : {}) } })),
    );
    const send = (topic: string, n: number) =>
      producer.send({ topic, key: Buffer.from('key'), value: Buffer.from(String(n)), timestamp: Date.now() + n * 10 });
    for (let n = 0; n < 5; n++) await Promise.all(topics.map((topic) => send(topic, n)));
    const valuesOf = async (topic: string, last: number): Promise<number[]> => {
      const consumer = new Consumer(realPorts(), { ...servers, 'auto.offset.reset': 'earliest' });
      consumer.assign([{ topic, partition: 0 }]);
      const values: number[] = [];
      while (values.at(-1) !== last) for (const { value } of await consumer.poll(200)) values.push(Number(value));
      await consumer.close({ timeoutMs: 0 });
      return values;
    };
    const directoriesOf = (topic: string): string[] =>
      [a, b].flatMap((dir) => readdirSync(dir).flatMap((name) => (name.startsWith(topic) ? [join(dir, name)] : [])));

    await admin.deleteTopics(['deleted']);
    await admin.deleteRecordsEach([{ topic: 'trimmed', partition: 0, beforeOffset: 3 }]);
    const target = directoriesOf('moved')[0]!.startsWith(a) ? b : a;
    const moved = await admin.alterReplicaLogDirsEach([{ topic: 'moved', partition: 0, brokerId: 1, logDir: target }]);
    expect([...moved.values()]).toEqual([true]);
    await vi.waitFor(() => expect(directoriesOf('deleted')).toEqual([]), WAIT);
    await vi.waitFor(() => expect(directoriesOf('moved')).toEqual([join(target, 'moved-0')]), WAIT);
    await vi.waitFor(async () => expect(await valuesOf('compacted', 4)).toEqual([3, 4]), WAIT);
    const trimmed = (): string => readdirSync(directoriesOf('trimmed')[0]!).join('\n');
    await vi.waitFor(() => expect(trimmed()).not.toMatch(/^0+\.log/m), WAIT);
    await send('moved', 5);

    expect(await broker.stop(20_000)).toBe(true);
    await broker.start();
    expect(await valuesOf('moved', 5)).toEqual([0, 1, 2, 3, 4, 5]);
    expect(await valuesOf('trimmed', 4)).toEqual([3, 4]);
    expect(log.join('\n')).not.toMatch(/EPERM|EBADF|offline/);
  },
);

test.runIf(CAN_IMITATE)(
  'under simulated Windows, where SIGTERM kills a process outright, mqlab cluster still shuts its nodes down cleanly',
  async () => {
    const data = join(root, 'cluster');
    const cluster = spawn(process.execPath, [LAUNCHER, 'cluster', '--brokers', '2', '--data', data], {
      env: { ...process.env, ...WINDOWS },
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    onTestFinished(() => void cluster.kill('SIGKILL'));
    for await (const line of createInterface({ input: cluster.stdout })) if (line.startsWith('ready ')) break;
    cluster.kill('SIGINT');
    expect(await once(cluster, 'exit')).toEqual([0, null]);
    for (const node of ['node-1', 'node-2']) expect(readdirSync(join(data, node))).toContain('.kafka_cleanshutdown');
  },
);
