import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { Admin } from '../../client/admin/admin.ts';
import { freePorts } from '../../local-cluster/free-ports.ts';
import { realPorts } from '../../ports/real/ports.ts';

const LAUNCHER = join(import.meta.dirname, '../mqlab.js');
const directory = mkdtempSync(join(tmpdir(), 'mqlab-daemon-'));
afterAll(() => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));

interface Started {
  readonly code: unknown;
  readonly stdout: string;
  readonly stderr: string;
}

/** The broker is killed at the end of the test. */
async function daemon(args: readonly string[], variables: Record<string, string> = {}): Promise<Started> {
  const inherited = Object.entries(process.env).filter(([name]) => !/^(?:KAFKA_|LOG_DIR$)/.test(name));
  const options = { cwd: directory, env: { ...Object.fromEntries(inherited), ...variables } };
  const started = await new Promise<Started>((resolve) => {
    execFile(process.execPath, [LAUNCHER, 'broker', '-daemon', ...args], options, (error, stdout, stderr) =>
      resolve({ code: error?.code ?? 0, stdout, stderr }),
    );
  });
  const pid = /pid=(\d+)/.exec(started.stdout)?.[1];
  if (pid !== undefined) onTestFinished(() => void process.kill(Number(pid), 'SIGKILL'));
  return started;
}

test('-daemon returns once the broker is ready, and a second broker id with its zookeeper.connect fails', async () => {
  const path = join(directory, 'server.properties');
  writeFileSync(path, `zookeeper.connect=localhost:2181/${process.pid}\nlisteners=PLAINTEXT://127.0.0.1:0\n`);
  const start = (id: number, data: string) => daemon([path, '--override', `broker.id=${id}`, '--data', data]);
  const first = await start(1, 'first');
  expect(first).toMatchObject({ code: 0, stdout: expect.stringMatching(/^ready 127\.0\.0\.1:\d+ pid=\d+\n$/) });
  expect(first.stderr).toContain('RUNS ALONE');
  expect(readFileSync(/logs to (.*\.log)/.exec(first.stderr)![1]!, 'utf8')).toContain('ready 127.0.0.1:');
  expect(await start(2, 'second')).toMatchObject({
    code: 2,
    stdout: '',
    stderr: expect.stringMatching(/broker 1 \(pid \d+\) runs on this machine.*controller\.quorum\.voters=2@/s),
  });
  expect(await start(1, 'copy')).toMatchObject({ code: 0 });
});

test('the nodes of a cluster start one after another from their variables, with users and topics', async () => {
  const ports = await freePorts(4);
  const variablesOf = (id: number): Record<string, string> => ({
    KAFKA_KRAFT_CLUSTER_ID: 'from-variables',
    KAFKA_CFG_NODE_ID: String(id),
    KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: `0@queue-0:${ports[2]},1@queue-1:${ports[3]}`,
    KAFKA_CFG_LISTENERS: `SASL_PLAINTEXT://:${ports[id]},CONTROLLER://:${ports[id + 2]}`,
    KAFKA_CFG_ADVERTISED_LISTENERS: `SASL_PLAINTEXT://queue-${id}:${ports[id]}`,
    KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL: 'PLAIN',
    KAFKA_CFG_LOG_DIRS: join(directory, `node-${id}`),
    KAFKA_CLIENT_USERS: 'ann',
    KAFKA_CLIENT_PASSWORDS: 'hunter2',
    KAFKA_CREATE_TOPICS: 'orders:3:2',
  });
  const first = await daemon(['--from-env'], variablesOf(0));
  expect(first).toMatchObject({ code: 0, stdout: expect.stringMatching(/^starting pid=\d+\n$/) });
  const second = await daemon(['--from-env'], variablesOf(1));
  expect(second.code).toBe(0);
  expect(first.stderr + second.stderr).not.toContain('hunter2');
  const admin = new Admin(realPorts(), {
    'bootstrap.servers': `127.0.0.1:${ports[1]}`,
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'SCRAM-SHA-512',
    'sasl.username': 'ann',
    'sasl.password': 'hunter2',
  });
  onTestFinished(() => admin.close());
  const replicas = async () =>
    (await admin.describeTopics(['orders']))[0]!.partitions.map((each) => each.replicas.length);
  await vi.waitFor(async () => expect(await replicas()).toEqual([2, 2, 2]), { timeout: 30_000, interval: 100 });
  expect((await admin.describeCluster()).clusterId).toBe('from-variables');
});
