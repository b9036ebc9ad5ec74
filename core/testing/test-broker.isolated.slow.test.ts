import { execFileSync, spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { Consumer } from '../client/consumer/consumer.ts';
import { Producer } from '../client/producer/producer.ts';
import { stringDeserializer, stringSerializer } from '../client/producer/serializers.ts';
import { realPorts } from '../ports/real/ports.ts';
import { startBroker, startCluster } from './test-cluster.ts';

const ports = realPorts();
const WAIT_MS_MAX = 20_000;

function producerTo(bootstrapServers: string, config = {}): Producer<unknown, string> {
  const settings = { 'bootstrap.servers': bootstrapServers, 'enable.idempotence': false, 'linger.ms': 0, ...config };
  return new Producer<unknown, string>(ports, settings, { valueSerializer: stringSerializer });
}

async function valuesIn(bootstrapServers: string, topic: string, count: number): Promise<string[]> {
  const config = { 'bootstrap.servers': bootstrapServers, 'auto.offset.reset': 'earliest' } as const;
  const consumer = new Consumer(ports, config, { valueDeserializer: stringDeserializer });
  consumer.assign([{ topic, partition: 0 }]);
  const values: string[] = [];
  const deadline = performance.now() + WAIT_MS_MAX;
  while (values.length < count && performance.now() < deadline) {
    for (const record of await consumer.poll(100)) values.push(record.value as string);
  }
  await consumer.close();
  return values;
}

async function until(holds: () => boolean): Promise<void> {
  const deadline = performance.now() + WAIT_MS_MAX;
  while (!holds() && performance.now() < deadline) await new Promise((resolve) => setTimeout(resolve, 20));
  expect(holds()).toBe(true);
}

test('on the test broker, a dropped response causes a duplicate, a pause or network cut stalls sends, and a power loss drops unsynced records', async () => {
  await using kafka = await startBroker({ topics: ['orders'], settings: { 'log.retention.hours': 1 } });
  const producer = producerTo(kafka.bootstrapServers, { acks: 1 });
  const send = (value: string) => producer.send({ topic: 'orders', value });
  await kafka.dropNextResponse();
  expect(await send('a')).toMatchObject({ offset: 1 });
  expect(kafka.droppedResponses).toBe(1);
  await kafka.kill();
  expect(kafka.isRunning).toBe(false);
  await expect(kafka.pause()).rejects.toThrow('broker 1 is not running; start it first');
  await kafka.start();
  for (const fault of [
    [() => kafka.pause(), () => kafka.resume()],
    [() => kafka.isolate(), () => kafka.heal()],
  ] as const) {
    await fault[0]();
    let isSent = false;
    const sending = send('b').then(() => (isSent = true));
    await new Promise((resolve) => setTimeout(resolve, 100));
    expect(isSent).toBe(false);
    await fault[1]();
    await sending;
  }
  expect(await valuesIn(kafka.bootstrapServers, 'orders', 4)).toEqual(['a', 'a', 'b', 'b']);
  await kafka.powerOff();
  await kafka.start();
  // Data from before the broker's last start counts as synced.
  expect(await send('c')).toMatchObject({ offset: 2 });
  await producer.close();
});

test('a three-broker test cluster elects a new leader after a kill, and loses no acknowledged record', async () => {
  await using cluster = await startCluster({ topics: [{ name: 'orders', replicationFactor: 3 }] });
  const producer = producerTo(cluster.bootstrapServers, { acks: 'all' });
  await producer.send({ topic: 'orders', value: 'before' });
  const leader = await cluster.leaderOf('orders');
  await leader.kill();
  await producer.send({ topic: 'orders', value: 'after' });
  expect((await cluster.leaderOf('orders')).id).not.toBe(leader.id);
  expect(await valuesIn(cluster.bootstrapServers, 'orders', 2)).toEqual(['before', 'after']);
  await producer.close();
  expect(() => cluster.broker(7)).toThrow('unknown broker 7; the brokers are 1, 2, 3');
});

test('every method that accepts a broker ID also accepts the broker that leaderOf returns', async () => {
  await using cluster = await startCluster({ brokers: 2, topics: [{ name: 'orders', replicationFactor: 2 }] });
  const { control } = cluster;
  const leader = await cluster.leaderOf('orders');
  const follower = (await control.brokers()).find(({ id }) => id !== leader.id)!;
  expect(cluster.broker(leader)).toBe(leader);
  expect(await control.addRule({ api: 'Produce', broker: leader, action: 'hold' })).toMatchObject({
    broker: leader.id,
  });
  expect(await control.moveLeader('orders', 0, follower)).toMatchObject({ leader: follower.id });
  await cluster.partitionNetwork(leader, follower);
  expect(await control.act(leader, 'pause')).toMatchObject({ id: leader.id, state: 'paused', cutFrom: [follower.id] });
  await expect(control.cut(leader, leader.id)).rejects.toThrow('two different brokers');
});

test('kill -9 of the parent process leaves no broker process or directory, even if the broker is paused', async () => {
  const program = `import { startBroker } from ${JSON.stringify(new URL('./test-cluster.ts', import.meta.url).href)};
    const running = await startBroker(); const paused = await startBroker(); await paused.pause();
    console.log(JSON.stringify([running, paused].map((each) => [each.pid, each.logDir]))); setInterval(() => {}, 1000);`;
  const owner = spawn(process.execPath, ['--input-type=module', '-e', program], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const line = await new Promise<string>(
    (resolve) => void createInterface({ input: owner.stdout }).once('line', resolve),
  );
  const brokers = JSON.parse(line) as [pid: number, folder: string][];
  for (const [pid, directory] of brokers) expect([isRunning(pid), existsSync(directory)]).toEqual([true, true]);
  owner.kill('SIGKILL');
  await until(() => brokers.every(([pid, directory]) => !isRunning(pid) && !existsSync(dirname(dirname(directory)))));
});

function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return process.platform !== 'linux' || !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return false;
  }
}

test('invalid test broker options are rejected by name', async () => {
  await expect(startBroker({ topic: 'orders' } as never)).rejects.toThrow(
    'startBroker: unknown option "topic"; expected one of settings, topics',
  );
  await expect(startBroker({ topics: [{ name: 'a', partition: 3 } as never] })).rejects.toThrow(
    'unknown option "partition"',
  );
  await expect(startBroker({ settings: { 'num.partition': 3 } })).rejects.toThrow('num.partition');
  await expect(startCluster({ brokers: 0 })).rejects.toThrow('expected an integer from 1 to 9');
});

test('a fault rule added with control.addRule() fails a Produce request, and GET /rules shows that it fired', async () => {
  await using kafka = await startBroker({ topics: ['orders'], controlPort: 0 });
  const producer = producerTo(kafka.bootstrapServers);
  await kafka.control.addRule({ api: 'Produce', action: 'error', error: 'MESSAGE_TOO_LARGE' });
  await expect(producer.send({ topic: 'orders', value: 'a' })).rejects.toMatchObject({ kind: 'MESSAGE_TOO_LARGE' });
  await producer.close();
  expect(await (await fetch(`${kafka.controlUrl}/rules`)).json()).toMatchObject([{ fired: 1 }]);
  expect(await kafka.control.requests({ api: 'Produce' })).toMatchObject([{ fault: { action: 'error' } }]);
});

test('dropNextResponse works while the test process is blocked', async () => {
  await using kafka = await startBroker({ topics: ['orders'] });
  await kafka.dropNextResponse();
  const launcher = fileURLToPath(new URL('../cli/mqlab.js', import.meta.url));
  const args = ['produce', '--bootstrap-server', kafka.address, '--topic', 'orders'];
  execFileSync(process.execPath, [launcher, ...args], { input: 'a\n', timeout: WAIT_MS_MAX });
  await until(() => kafka.droppedResponses === 1);
});
