import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Admin } from '../../client/admin/admin.ts';
import { realPorts } from '../../ports/real/ports.ts';
import { type RunHere, runHere } from '../test/run-program.ts';

/** `produce`, `consume` and `dump-log` preserve record bytes, and never drop a line silently. */
const LAUNCHER = join(import.meta.dirname, '../mqlab.js');
const directory = mkdtempSync(join(tmpdir(), 'mqlab-records-'));
let broker: ChildProcess;
let server = '';

beforeAll(async () => {
  const args = [
    'broker',
    '--port',
    '0',
    '--data',
    join(directory, 'data'),
    '--set',
    'group.initial.rebalance.delay.ms=0',
  ];
  broker = spawn(process.execPath, [LAUNCHER, ...args], { stdio: ['ignore', 'pipe', 'ignore'] });
  server = await new Promise<string>((resolve) => {
    createInterface({ input: broker.stdout! }).once('line', (line) => resolve(line.replace('ready ', '')));
  });
});

afterAll(() => {
  broker.kill('SIGKILL');
  rmSync(directory, { recursive: true, force: true });
});

const on = (...args: string[]): Promise<RunHere> => runHere(...args, '--bootstrap-server', server);

function produce(topic: string, input: string | Buffer, ...args: string[]): Promise<RunHere> {
  const path = join(directory, 'input');
  writeFileSync(path, input);
  return on('produce', '--topic', topic, '--file', path, ...args);
}

const consume = (topic: string, count: number, ...args: string[]): Promise<RunHere> =>
  on('consume', '--topic', topic, '--from-beginning', '--max-messages', String(count), ...args);

test('binary records are consumed unchanged, and can be recovered from the JSON output', async () => {
  const bytes = Buffer.from([0x00, 0x01, 0xff, 0xfe]);
  expect((await produce('bytes', Buffer.concat([bytes, Buffer.from('\n')]))).error).toBeNull();
  expect(Buffer.from((await consume('bytes', 1)).stdout, 'latin1')).toEqual(Buffer.concat([bytes, Buffer.from('\n')]));
  const line = JSON.parse((await consume('bytes', 1, '--json')).stdout) as { value: string; valueBase64: string };
  expect(Buffer.from(line.valueBase64, 'base64')).toEqual(bytes);
  expect(typeof line.value).toBe('string');
});

test('mqlab produce turns null.marker into null in keys and header values', async () => {
  const read = ['parse.headers=true', 'parse.key=true', 'null.marker=NIL'].flatMap((each) => ['--property', each]);
  expect((await produce('nulls', 'h:NIL,i:x\tNIL\tv\n', ...read)).error).toBeNull();
  const { headers, key } = JSON.parse((await consume('nulls', 1, '--json')).stdout) as Record<string, unknown>;
  expect([key, headers]).toEqual([
    null,
    [
      { key: 'h', value: null },
      { key: 'i', value: 'x' },
    ],
  ]);
});

test('mqlab produce reports an oversized line by its number, and still sends the other lines', async () => {
  const { error, stderr } = await produce('large', `a\n${'x'.repeat(2_000_000)}\nb\nc\n`);
  expect(error?.message).toMatch(/^1 records not delivered/);
  expect(stderr).toMatch(/^line 2: the record is 2000\d+ bytes/);
  expect(stderr).toContain('3 records sent to large');
  expect((await consume('large', 3)).stdout).toBe('a\nb\nc\n');
});

test('a consumer without a group reads newly added partitions from the beginning', async () => {
  await on('topics', '--create', '--topic', 'grows', '--partitions', '1');
  const reader = spawn(process.execPath, [
    LAUNCHER,
    'consume',
    '--topic',
    'grows',
    '--bootstrap-server',
    server,
    '--from-beginning',
    '--max-messages',
    '2',
  ]);
  let out = '';
  reader.stdout.on('data', (data) => (out += data));
  await produce('grows', 'old\n');
  await expect.poll(() => out, { timeout: 20_000 }).toBe('old\n');
  await on('topics', '--alter', '--topic', 'grows', '--partitions', '3');
  await produce('grows', 'new\n', '--partition', '2');
  await expect.poll(() => out, { timeout: 20_000 }).toBe('old\nnew\n');
});

test('mqlab consume reports a missing topic after --timeout-ms, and mqlab groups reports a refused connection', async () => {
  expect((await on('consume', '--topic', 'nosuch', '--timeout-ms', '300')).error?.message).toBe(
    'topic nosuch does not exist',
  );
  const unreachable = ['--bootstrap-server', '127.0.0.1:1', '--timeout', '2500'];
  const { stderr, error } = await runHere('groups', '--list', ...unreachable);
  expect(stderr).toContain('cannot connect to 127.0.0.1:1 (connection refused)');
  expect(error).not.toBeNull();
});

test('dump-log delivers every line to a slow reader, and exits quietly when the pipe closes', async () => {
  await produce('dumped', 'line\n'.repeat(1000), '--batch-size', '1000000', '--timeout', '500');
  const batches = readFileSync(join(directory, 'data', 'dumped-0', `${'0'.repeat(20)}.log`));
  const batch = batches.subarray(0, batches.readInt32BE(8) + 12);
  const count = batch.readInt32BE(57);
  const big = join(directory, 'big-0');
  mkdirSync(big);
  // The CRC does not cover the base offset.
  const copies = Array.from({ length: Math.ceil(200_000 / count) }, (_, i) => {
    const copy = Buffer.from(batch);
    copy.writeBigInt64BE(BigInt(i * count), 0);
    return copy;
  });
  writeFileSync(join(big, `${'0'.repeat(20)}.log`), Buffer.concat(copies));
  const dump = (): ChildProcess => spawn(process.execPath, [LAUNCHER, 'dump-log', '--deep-iteration', '--files', big]);
  const slow = dump();
  await new Promise((resolve) => setTimeout(resolve, 1500));
  let lines = 0;
  for await (const _ of createInterface({ input: slow.stdout! })) lines++;
  expect(lines).toBe(1 + copies.length * (count + 1));

  const left = dump();
  const ended = new Promise((resolve) => left.once('close', resolve));
  let errors = '';
  left.stderr!.on('data', (data) => (errors += data));
  left.stdout!.once('data', () => left.stdout!.destroy());
  expect([await ended, errors]).toEqual([0, '']);
});

test('mqlab groups --delete with conflicting flags deletes nothing, and an exported offset reset can be applied with --from-file', async () => {
  for (const group of ['g1', 'g2']) await consume('large', 3, '--group', group);
  for (const args of [
    ['--group', 'g1', '--topic', 'other'],
    ['--all-groups', '--group', 'g2'],
  ])
    expect((await on('groups', '--delete', ...args)).error?.name).toBe('UsageError');
  const listed = (await on('groups', '--list', '--json')).stdout;
  expect(listed).toContain('"g1"');
  expect(listed).toContain('"g2"');
  const exported = (
    await on('groups', '--reset-offsets', '--group', 'g1', '--topic', 'large', '--to-earliest', '--export')
  ).stdout;
  expect(exported).toBe('large,0,0\n');
  const plan = join(directory, 'plan.csv');
  writeFileSync(plan, exported);
  await on('groups', '--reset-offsets', '--group', 'g1', '--from-file', plan, '--execute');
  expect((await on('groups', '--describe', '--group', 'g1', '--json')).stdout).toContain(
    '"currentOffset":0,"logEndOffset":3,"lag":3',
  );
});

test('mqlab groups --describe shows no lag of 0 for a commit beyond the end, and names a partition without a commit', async () => {
  await on('topics', '--create', '--topic', 'gaps', '--partitions', '3');
  for (const partition of ['0', '1', '2']) await produce('gaps', 'line\n'.repeat(10), '--partition', partition);
  const admin = new Admin(realPorts(), { 'bootstrap.servers': server });
  await admin.alterConsumerGroupOffsets(
    'g3',
    [1, 500].map((offset, partition) => ({ topic: 'gaps', partition, offset })),
  );
  await admin.deleteRecords([{ topic: 'gaps', partition: 0, beforeOffset: 4 }]).finally(() => admin.close());
  const { stdout, stderr } = await on('groups', '--describe', '--group', 'g3', '--json');
  expect(stdout.match(/(?<="lag":)\w+/g)).toEqual(['6', 'null', 'null']);
  expect(stderr).toContain('gaps-1: the committed offset is beyond the log end offset, so the lag is up to 10');
  expect(stderr).toContain('gaps-2: no committed offset, so the lag is up to 10');
});

test("mqlab produce accepts Kafka's RoundRobinPartitioner and LineMessageReader by their class names", async () => {
  await on('topics', '--create', '--topic', 'spread', '--partitions', '3');
  const partitioner = [
    '--producer-property',
    'partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner',
  ];
  const reader = ['--line-reader', 'org.apache.kafka.tools.LineMessageReader'];
  expect((await produce('spread', '1\n2\n3\n4\n5\n6\n', ...partitioner, ...reader)).error).toBeNull();
  expect((await on('offsets', '--topic', 'spread')).stdout).toBe('spread:0:2\nspread:1:2\nspread:2:2\n');
});

test("properties that Kafka's console tools ignore cause a warning, and a likely typo is an error", async () => {
  const sent = await produce(
    'lenient',
    'a\n',
    '--producer-property',
    'group.id=g',
    '--property',
    'schema.registry.url=x',
  );
  expect(sent.stderr).toMatch(/ignoring group\.id.*\n.*ignoring the unknown name schema\.registry\.url/);
  const settings = ['acks=all', 'enable.auto.commit=true', 'client.id='].flatMap((each) => [
    '--consumer-property',
    each,
  ]);
  const read = await consume(
    'lenient',
    1,
    ...settings,
    '--property',
    'parse.key=true',
    '--property',
    'print.delivery=true',
  );
  expect(read.stdout).toBe('Delivery:NOT_PRESENT\ta\n');
  expect((await produce('lenient', 'a\n', '--producer-property', 'linger.m=5')).error?.message).toContain('linger.ms');
  expect((await consume('lenient', 1, '--property', 'print.keys=true')).error?.name).toBe('UsageError');
});
