// `mqlab cluster --secure`: clients and nodes authenticate, and the cluster survives the loss of a leader.
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, expect, test } from 'vitest';
import { Admin } from '../../client/admin/admin.ts';
import { AUTHENTICATION_FAILED } from '../../client/client-error.ts';
import { Consumer } from '../../client/consumer/consumer.ts';
import { Producer } from '../../client/producer/producer.ts';
import { realPorts } from '../../ports/real/ports.ts';
import { readProperties } from '../kit/text-file.ts';

const launcher = join(import.meta.dirname, '../mqlab.js');
const data = mkdtempSync(join(tmpdir(), 'mqlab-secure-'));
const children: ChildProcess[] = [];
afterAll(() => {
  for (const child of children) child.kill('SIGKILL');
  rmSync(data, { recursive: true, force: true });
});

/** Starts the cluster, and returns its output up to the ready line. */
function start(...args: string[]): Promise<string[]> {
  const child = spawn(process.execPath, [launcher, 'cluster', '--data', data, ...args], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  children.push(child);
  const [lines, log]: [string[], string[]] = [[], []];
  createInterface({ input: child.stderr! }).on('line', (line) => log.push(line));
  return new Promise((resolve, reject) => {
    createInterface({ input: child.stdout! }).on('line', (line) => {
      lines.push(line);
      if (line.startsWith('ready ')) resolve(lines);
    });
    child.once('exit', (code) => reject(new Error(`ended with ${code}:\n${log.join('\n')}`)));
  });
}

test('a secured cluster accepts only authenticated clients, and its records survive a leader failure', async () => {
  const fastFailover = ['broker.session.timeout.ms=2000', 'broker.heartbeat.interval.ms=500'];
  const lines = await start('--secure', ...fastFailover.flatMap((each) => ['--set', each]));
  const servers = { 'bootstrap.servers': lines.at(-1)!.slice('ready '.length) };
  const file = join(data, 'security/client.properties');
  expect(statSync(file).mode & 0o077).toBe(0);
  const settings: Record<string, string> & typeof servers = {
    ...servers,
    ...Object.fromEntries(readProperties('--command-config', file)),
  };
  const ports = realPorts();
  const admin = new Admin(ports, settings);
  await admin.createTopics([
    { name: 't', partitions: 1, replicationFactor: 3, configs: { 'min.insync.replicas': '2' } },
  ]);
  const wrongUser = new Admin(ports, {
    ...settings,
    'sasl.jaas.config': settings['sasl.jaas.config']!.replace('admin', 'app'),
  });
  await expect(wrongUser.listTopics()).rejects.toMatchObject({ kind: AUTHENTICATION_FAILED });
  await wrongUser.close();
  const producer = new Producer(ports, { ...settings, acks: 'all' });
  const send = (value: string) => producer.send({ topic: 't', value: Buffer.from(value) });
  await send('before');
  const [topic] = await admin.describeTopics(['t']);
  const leader = topic!.partitions[0]!.leader;
  const pid = Number(/ pid (\d+) /.exec(lines.find((line) => line.startsWith(`broker ${leader} `))!)![1]);
  process.kill(pid, 'SIGKILL');
  await send('after');
  await producer.close();
  await admin.close();
  const consumer = new Consumer(ports, { ...settings, 'auto.offset.reset': 'earliest' });
  consumer.assign([{ topic: 't', partition: 0 }]);
  const values: string[] = [];
  while (values.length < 2) for (const { value } of await consumer.poll(1000)) values.push(String(value));
  await consumer.close();
  expect(values).toEqual(['before', 'after']);
  expect(readFileSync(join(data, 'cluster.json'), 'utf8')).toContain('"isSecure": true');
});
