// Apache Kafka opens a single-node data directory that mqlab wrote, including the metadata log and snapshots. It must
// serve the same records, offsets and ACLs, and accept writes. mqlab then opens the directory again.
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { AUTHORIZER } from '../../broker/security/test/guarded-broker.ts';
import { Admin } from '../../client/admin/admin.ts';
import { Consumer } from '../../client/consumer/consumer.ts';
import { Producer } from '../../client/producer/producer.ts';
import { realPorts } from '../../ports/real/ports.ts';
import { type ApacheKafka, startApacheKafka } from './apache-kafka.ts';
import { dumpDataDirectory } from './data-folder.ts';
import { eventually, type ForeignBroker, owned, skipped, startBroker } from './harness.ts';
import { kafkaClasspath } from './java.ts';

const classpath = kafkaClasspath();
const directory = mkdtempSync(join(tmpdir(), 'mqlab-handed-'));
let broker: ForeignBroker | undefined;
let kafka: ApacheKafka | undefined;

afterAll(async () => {
  await kafka?.dispose();
  await broker?.dispose();
  rmSync(directory, { recursive: true, force: true });
});

const TOPIC = 'handed-over';
const GROUP = 'reader';

async function write(bootstrap: string, from: number, until: number): Promise<void> {
  const producer = new Producer<unknown, string>(realPorts(), { 'bootstrap.servers': bootstrap });
  const sends = [];
  for (let n = from; n < until; n++) sends.push(producer.send({ topic: TOPIC, key: `k${n % 7}`, value: `v${n}` }));
  await Promise.all(sends);
  await producer.close();
}

/** Reads from the group's committed offsets, and commits what it read. */
async function readOn(bootstrap: string, count: number): Promise<string[]> {
  const consumer = new Consumer(realPorts(), {
    'bootstrap.servers': bootstrap,
    'group.id': GROUP,
    'auto.offset.reset': 'earliest',
    'enable.auto.commit': false,
  });
  consumer.subscribe([TOPIC]);
  const seen: string[] = [];
  while (seen.length < count) for (const { value } of await consumer.poll(500)) seen.push(value!.toString());
  await consumer.commitSync();
  await consumer.close();
  return seen.sort();
}

/** Both partitions from their beginning. */
async function readWhole(bootstrap: string): Promise<string[]> {
  const consumer = new Consumer(realPorts(), { 'bootstrap.servers': bootstrap });
  const all = [0, 1].map((partition) => ({ topic: TOPIC, partition }));
  consumer.assign(all);
  consumer.seekToBeginning(all);
  const count = [...(await consumer.endOffsets(all)).values()].reduce((sum, end) => sum + end, 0);
  const seen: string[] = [];
  while (seen.length < count) for (const { value } of await consumer.poll(500)) seen.push(value!.toString());
  await consumer.close();
  return seen.sort();
}

/** Adds an ACL, and returns the principals of all ACLs. */
async function addRule(bootstrap: string, user: string): Promise<string[]> {
  const admin = new Admin(realPorts(), { 'bootstrap.servers': bootstrap });
  const of = { resourceType: 'TOPIC', resourceName: 'hand', patternType: 'PREFIXED', host: '*' } as const;
  await admin.createAcls([{ ...of, principal: `User:${user}`, operation: 'READ', permission: 'ALLOW' }]);
  // The broker learns of it slightly after the controller responds.
  const found = await eventually('the new rule', async () => {
    const users = (await admin.describeAcls()).map(({ principal }) => principal);
    return users.includes(`User:${user}`) && users.sort();
  });
  await admin.close();
  return found;
}

const values = (from: number, until: number): string[] =>
  Array.from({ length: until - from }, (_, i) => `v${from + i}`).sort();

test('Apache Kafka serves the records, offsets and ACLs of a data directory that mqlab wrote, and mqlab reopens it afterwards', async (context) => {
  if (!owned) return context.skip(skipped('a folder handed over', 'the broker under test is not ours') && 'not ours');
  if ('missing' in classpath) {
    return context.skip(skipped('a folder handed over', classpath.missing) && classpath.missing);
  }
  const access = { 'authorizer.class.name': AUTHORIZER, 'super.users': 'User:ANONYMOUS' };
  const settings = {
    'log.dirs': directory,
    'node.id': 1,
    'offsets.topic.num.partitions': 3,
    'metadata.log.max.record.bytes.between.snapshots': 1000,
    ...access,
  };
  broker = await startBroker({ set: settings });
  const admin = new Admin(realPorts(), { 'bootstrap.servers': broker.bootstrap });
  await admin.createTopics([{ name: TOPIC, partitions: 2, configs: { 'retention.ms': '86400000' } }]);
  await admin.close();
  expect(await addRule(broker.bootstrap, 'here')).toEqual(['User:here']);
  await write(broker.bootstrap, 0, 300);
  expect(await readOn(broker.bootstrap, 300)).toEqual(values(0, 300));
  expect(await broker.stop()).toBe(0);
  const before = await dumpDataDirectory(directory);
  expect(before.errorLines).toEqual([]);
  expect(before.files.clusterMetadata).toBe(1);

  // Kafka waits for the session of the broker's previous incarnation, which is still unfenced.
  kafka = await startApacheKafka(
    {
      'node.id': 1,
      'broker.session.timeout.ms': 1000,
      'broker.heartbeat.interval.ms': 300,
      'offsets.topic.num.partitions': 3,
      'offsets.topic.replication.factor': 1,
      ...access,
    },
    directory,
  );
  expect(await addRule(kafka.bootstrap, 'there')).toEqual(['User:here', 'User:there']);
  await write(kafka.bootstrap, 300, 400);
  expect(await readOn(kafka.bootstrap, 100)).toEqual(values(300, 400));
  await kafka.stop();

  // Kafka worked on a copy, so use the directory that it left.
  const copy = mkdtempSync(join(tmpdir(), 'mqlab-handed-back-'));
  try {
    cpSync(kafka.dataDir, copy, { recursive: true });
    const again = await startBroker({ set: { ...settings, 'log.dirs': copy } });
    try {
      expect(await addRule(again.bootstrap, 'again')).toEqual(['User:again', 'User:here', 'User:there']);
      await write(again.bootstrap, 400, 450);
      expect(await readOn(again.bootstrap, 50)).toEqual(values(400, 450));
      expect(await readWhole(again.bootstrap)).toEqual(values(0, 450));
      expect(await again.stop()).toBe(0);
      expect(again.stderr()).not.toMatch(/was cut|could not/);
      expect((await dumpDataDirectory(copy)).errorLines).toEqual([]);
    } finally {
      await again.dispose();
    }
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
});
