import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { kafkaClasspath } from '@mqlab/bench/internal/peers/kafka/classpath.ts';
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { expect, test } from 'vitest';
import { startApacheKafka } from '../../core/test/foreign/apache-kafka.ts';
import { labText } from '../kit/user-lab/test/lab-files.ts';
import { directory, jsonLines, lab } from './test/lab.ts';

test('one lab file finds its duplicate in the simulator, on real processes and on Apache Kafka', {
  timeout: 240_000,
}, async ({ skip, onTestFinished }) => {
  const java = kafkaClasspath();
  if ('missing' in java) skip(java.missing);
  const kafka = await startApacheKafka({
    'offsets.topic.replication.factor': 1,
    'offsets.topic.num.partitions': 1,
    'group.initial.rebalance.delay.ms': 0,
  });
  const admin = new Admin(realPorts(), { 'bootstrap.servers': kafka.bootstrap });
  onTestFinished(() => admin.close().finally(() => kafka.dispose()));
  await admin.createTopics([{ name: 'orders', partitions: 1 }]);
  writeFileSync(join(directory, 'own.mjs'), labText({ lab: "faults: ['crash']" }).replace('async fix', 'async bug'));

  const ran = await lab(`run own.mjs --target local external --bootstrap-server ${kafka.bootstrap} --json --out out`);
  expect(ran.code, ran.output + ran.errors).toBe(0);
  expect(jsonLines(ran.output)).toMatchObject(
    ['sim', 'local', 'external'].map((target) => ({ target, findings: ['EFFECT-DUPLICATE'] })),
  );
  // The lab's topic has the same name as the user's.
  expect([await admin.listTopics(), await admin.listGroups()]).toEqual([['orders'], []]);
  expect([...(await admin.listOffsets([{ topic: 'orders', partition: 0, timestamp: -1 }])).values()]).toMatchObject([
    { offset: 0 },
  ]);
});

test('with acks=1, three real brokers and three Apache Kafka brokers lose a record, and with acks=all they do not', {
  timeout: 480_000,
}, async ({ skip, onTestFinished }) => {
  const java = kafkaClasspath();
  if ('missing' in java) skip(java.missing);
  const script = fileURLToPath(new URL('../../bench/internal/peers/kafka/kafka-cluster.ts', import.meta.url));
  const cluster = (action: string) => promisify(execFile)(process.execPath, [script, action, join(directory, 'kafka')]);
  onTestFinished(async () => void (await cluster('down')));
  const { stdout } = await cluster('up');
  const flags = [...stdout.matchAll(/^ +(--\S+)(?: '?(.*?)'?)?(?: \\)?$/gm)].flatMap((match) =>
    match.slice(1).filter(Boolean),
  );

  await lab('new acks.mjs --from acks');
  const ran = await lab('run acks.mjs --runs 10 --target local external --json --out out', ...flags);
  expect(ran.code, ran.output + ran.errors).toBe(0);
  expect(jsonLines(ran.output).map(({ target, findings }) => [target, ...findings])).toEqual(
    ['sim', 'local', 'external'].flatMap((target) => [[target, 'EFFECT-LOSS'], [target]]),
  );
});
