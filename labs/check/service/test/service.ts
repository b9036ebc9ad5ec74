// A consumer with one behavior per name in its arguments. It appends effects to a file, or posts them to {http}.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { flushCompileCache } from 'node:module';
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';

// A check kills this process, so Node.js would never save the compiled code for the next start.
flushCompileCache();

// An import would also load the WebSocket client.
const { request } = process.getBuiltinModule('node:http');

const has = (name: string) => process.argv.includes(name);
const linesOf = (file: string) => (existsSync(file) ? readFileSync(file, 'utf8').split('\n').filter(Boolean) : []);
const append = (file: string, id: string) => appendFileSync(file, `${id}\n`);

if (has('children')) {
  const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { detached: true, stdio: 'ignore' });
  append('pids', `${process.pid}\n${child.pid}`);
}
if (has('single')) await once(createServer().listen(Number(process.env.LOCK_PORT), '127.0.0.1'), 'listening');
if (has('flood'))
  setInterval(() => process.stdout.writableLength < 1e6 && console.log(`${'x'.repeat(200)}\n`.repeat(2000)), 1);
let isStopping = false;
if (has('graceful')) process.on('SIGTERM', () => (isStopping = true));
const consumer = new Consumer(realPorts(), {
  'bootstrap.servers': has('hard-coded')
    ? `localhost:${process.env.KAFKA_PORT}`
    : (process.env.EVENTS ?? process.env.KAFKA_BOOTSTRAP_SERVERS!),
  'group.id': 'billing',
  'auto.offset.reset': has('latest') ? 'latest' : 'earliest',
  'enable.auto.commit': has('auto-commit'),
  'auto.commit.interval.ms': 1500,
  ...(has('kip-848') ? { 'group.protocol': 'consumer' } : { 'heartbeat.interval.ms': 300 }),
  ...(has('static') ? { 'group.instance.id': 'billing-0' } : {}),
});
consumer.subscribe([has('other-topic') ? 'payments' : 'orders'], {
  onPartitionsAssigned: (partitions) => {
    if (has('seek-to-end')) void consumer.seekToEnd(partitions);
    if (process.env.SEEK) for (const each of partitions) consumer.seek(each, Number(process.env.SEEK));
  },
});

/** Does not use `fetch`, whose code takes long to load. The checks start this service hundreds of times. */
async function post(id: string) {
  const headers: Record<string, string> = has('idempotent') ? { 'Idempotency-Key': id } : {};
  const response = await new Promise<IncomingMessage>((resolve, reject) =>
    request(`${process.env.URL}/charges`, { method: 'POST', headers }, resolve).on('error', reject).end(id),
  );
  const status = response.resume().statusCode!;
  if (status >= 300) throw new Error(`HTTP ${status}`);
}

const producer = new Producer(realPorts(), { 'bootstrap.servers': process.env.KAFKA_BOOTSTRAP_SERVERS! });

async function retried(id: string) {
  for (let attempt = 1; ; attempt++) {
    if (
      await post(id).then(
        () => true,
        () => false,
      )
    )
      return;
    if (has('note-failure')) append('failures', id);
    if (has('three-attempts') && attempt === 3) return console.error(`giving up on ${id} <b>password=hunter22</b>`);
    if (has('stop-retrying') && isStopping) return;
    await sleep(100);
  }
}

let isBroken = false;

async function handle(id: string) {
  if (has('log')) console.log(`handling ${id}`);
  if (has('no-reconnect')) return void (isBroken || (await post(id).catch(() => (isBroken = true))));
  if (has('missing-topic')) console.error(`ERROR ${id} Unknown Topic Or Partition`);
  if (has('retry')) return retried(id);
  if (has('dead-letter'))
    return post(id).catch(async () => void (await producer.send({ topic: process.env.DLQ!, value: id })));
  if (has('dead-letter-on-stop') && isStopping) return void (await producer.send({ topic: 'orders.DLT', value: id }));
  if (has('all-dead-letters')) return void (await producer.send({ topic: 'orders.DLT', value: id }));
  if (has('no-id')) return append('effects', 'paid');
  if (has('crash-on-repeat') && linesOf('effects').includes(id)) throw new Error(`duplicate key ${id}`);
  if (process.env.URL === undefined) return append('effects', id);
  await (has('swallow') ? post(id).catch(() => {}) : post(id));
}

async function skipOneRecord(error: unknown) {
  if (!has('skip-on-error')) throw error;
  for (const each of consumer.assignment()) consumer.seek(each, (await consumer.position(each)) + 1);
  return [];
}

let queue = Promise.resolve();
for (;;) {
  const records = [...(await consumer.poll(100).catch(skipOneRecord))];
  const flushAtMs = performance.now() + (has('buffer') && records.length > 0 ? 1500 : 0);
  while (performance.now() < flushAtMs) records.push(...(await consumer.poll(100)));
  const valid = records.filter(({ value }) => !has('skip-poison') || String(value).startsWith('{'));
  const ids: string[] = valid.map(({ value }) => JSON.parse(String(value))[process.env.FIELD ?? 'id']);
  const headers = records.map((each) => each.headers.map(({ key, value }) => `${key}=${value}`).join());
  if (has('headers') && !headers.every((text) => /^event=[\da-f-]{36},of=INV-\d+$/.test(text)))
    throw new Error(`${headers}`);
  if (has('hand-off')) for (const id of ids) queue = queue.then(() => handle(id));
  else if (has('forward'))
    for (const { key, value } of records)
      await producer.send({ topic: 'events', key: has('keyed') ? key : null, value });
  else for (const id of ids) await handle(id);
  if (!has('auto-commit') && records.length > 0) await consumer.commitSync();
  if (isStopping) process.exit(0);
}
