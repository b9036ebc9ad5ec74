/**
 * The part of `npm run test:platforms` that CI runs.
 *
 * @usesEveryFile
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { describe, expect, onTestFinished, test } from 'vitest';
import { onArm64, underWine } from './test/systems.ts';
import { addressOf, outputOf, useSystem } from './test/use-system.ts';

const TOPIC = { topic: 'orders', partition: 0 };
const BROKER = ['broker', '--port', '0', '--data', 'data'];

/** It charges before it commits, without an idempotency key. Under Wine 8, `fetch` cannot connect. */
const SERVICE = `const { request } = require('node:http');
const { Consumer } = require('mqlab');
const consumer = new Consumer({
  'bootstrap.servers': process.env.KAFKA_BOOTSTRAP_SERVERS,
  'group.id': 'billing',
  'auto.offset.reset': 'earliest',
  'enable.auto.commit': false,
});
const charge = (body) => new Promise((resolve, reject) =>
  request(process.env.PAYMENTS_URL + '/charges', { method: 'POST', agent: false }, (response) => resolve(response.resume()))
    .on('error', reject).end(body));
(async () => {
  consumer.subscribe(['orders']);
  for (;;) {
    const records = await consumer.poll(200);
    for (const { value } of records) await charge(value);
    if (records.length > 0) await consumer.commitSync();
  }
})();`;

async function valuesAt(address: string): Promise<string[]> {
  const consumer = new Consumer(realPorts(), { 'bootstrap.servers': address, 'auto.offset.reset': 'earliest' });
  onTestFinished(() => consumer.close());
  consumer.assign([TOPIC]);
  const [end = 0] = (await consumer.endOffsets([TOPIC])).values();
  const values: string[] = [];
  while (values.length < end) for (const { value } of await consumer.poll(500)) values.push(String(value));
  return values;
}

/** Wine keeps the Windows command line of a process in /proc. */
function processesWith(word: string): string[] {
  return readdirSync('/proc').flatMap((pid) => {
    try {
      const line = readFileSync(`/proc/${pid}/cmdline`, 'utf8');
      return line.includes(word) ? line : [];
    } catch {
      return [];
    }
  });
}

describe('under Wine', () => {
  const system = useSystem(underWine);

  test('a broker locks its data, and restarts with all acknowledged records after it is killed under load', async (context) => {
    const { mqlab } = system(context);
    const first = mqlab(...BROKER);
    const servers = { 'bootstrap.servers': await addressOf(first) };
    const admin = new Admin(realPorts(), servers);
    await admin.createTopics([{ name: 'orders', partitions: 1, configs: { 'segment.bytes': '1048576' } }]);
    await admin.close();
    expect(await outputOf(mqlab(...BROKER), 1)).toMatch(/lock|in use/i);
    const producer = new Producer(realPorts(), servers);
    const acknowledged: string[] = [];
    for (let id = 0; id < 6000; id++) {
      const value = String(id).padEnd(1000, '.');
      producer.send({ ...TOPIC, value }, (error) => {
        if (!error && acknowledged.push(value) === 3000) first.child.kill('SIGKILL');
      });
    }
    await first.exitCode;
    await producer.close({ timeoutMs: 0 }).catch(() => {});
    expect(acknowledged.length).toBeGreaterThanOrEqual(3000);
    const values = await valuesAt(await addressOf(mqlab(...BROKER)));
    expect(values.slice(0, acknowledged.length)).toEqual(acknowledged);
  });

  test('a check of `npm start` finds the duplicate after a crash, and leaves no process', async (context) => {
    const { app, mqlab } = system(context);
    const file = `service-${process.pid}.cjs`;
    writeFileSync(join(app, file), SERVICE);
    writeFileSync(join(app, 'package.json'), JSON.stringify({ scripts: { start: `node ${file}` } }));
    const flags = ['--topic', 'orders', '--message', '{"id":"{id}"}', '--env', 'PAYMENTS_URL={http}', '--jobs', '1'];
    const strict = ['--expect', 'POST /charges=exactly-once', '--faults', 'kill'];
    const output = await outputOf(mqlab('check', '--isolate', 'auto', ...flags, ...strict, '--', 'npm', 'start'), 1);
    // Wine's netstat shows no pids.
    expect(output).toContain('Neither lsof nor netstat');
    expect(output).toMatch(/^FAIL +npm start duplicated order-\d+/m);
    await expect.poll(() => processesWith(file)).toEqual([]);
  }, 600_000);
});

describe('on arm64', () => {
  const system = useSystem(onArm64);

  test('a broker loads its addons, and sends a fetch response by sendfile', async (context) => {
    const broker = system(context).mqlab(...BROKER);
    const address = await addressOf(broker);
    const producer = new Producer(realPorts(), { 'bootstrap.servers': address });
    const sent = ['a', 'b', 'c'].map((letter) => letter.repeat(200_000));
    for (const value of sent) await producer.send({ ...TOPIC, value });
    await producer.close();
    expect(await valuesAt(address)).toEqual(sent);
    broker.child.kill('SIGTERM');
    const output = await outputOf(broker);
    expect(Number(/(\d+) by sendfile/.exec(output)?.[1]), output).toBeGreaterThan(0);
    expect(output).not.toContain('addons');
  });
});
