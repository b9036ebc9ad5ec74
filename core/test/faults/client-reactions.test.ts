/**
 * Injects faults with curl alone, and checks that the Java client, librdkafka and KafkaJS react as documented.
 *
 * With MQLAB_FAULTS_KAFKA=1, the clients connect through `mqlab proxy` to three Apache Kafka brokers.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { Admin } from '../../client/admin/admin.ts';
import type { LoggedRequest } from '../../faults/fault-engine.ts';
import { realPorts } from '../../ports/real/ports.ts';
import { createStartTopics } from '../../testing/start-topics.ts';
import { skipped } from '../foreign/harness.ts';
import { kafkaClasspath } from '../foreign/java.ts';
import { pythonMissing } from '../foreign/python.ts';
import { javaClient, kafkajsClient, librdkafkaClient } from './clients.ts';
import { type Fixture, run, startFixture } from './fixture.ts';

const WAIT = { timeout: 40_000, interval: 25 };
const KAFKA_CLUSTER = fileURLToPath(new URL('../../../bench/peers/kafka/kafka-cluster.ts', import.meta.url));
const curlMissing = spawnSync('curl', ['--version']).error === undefined ? undefined : 'curl cannot be run';

const CLIENTS = [
  {
    name: 'java',
    start: javaClient,
    missing: (kafkaClasspath() as { missing?: string }).missing,
    commitError: 'GroupAuthorizationException',
    onEviction: ['lost', 'assigned'],
  },
  {
    name: 'librdkafka',
    start: librdkafkaClient,
    missing: pythonMissing('confluent_kafka'),
    commitError: 'GROUP_AUTHORIZATION_FAILED',
    onEviction: ['lost', 'assigned'],
  },
  {
    name: 'kafkajs',
    start: kafkajsClient,
    missing: undefined,
    commitError: 'KafkaJSNonRetriableError: Not authorized to access group: Group authorization failed',
    // KafkaJS has no event for lost partitions.
    onEviction: ['assigned'],
  },
];

let kafka: Fixture;
let kafkaDirectory: string | undefined;

beforeAll(async () => {
  if (process.env.MQLAB_FAULTS_KAFKA === '1') {
    kafkaDirectory = mkdtempSync(join(tmpdir(), 'mqlab-faults-kafka-'));
    const { stdout } = await run(process.execPath, [KAFKA_CLUSTER, 'up', kafkaDirectory]);
    const servers = /--bootstrap-server (\S+)/.exec(stdout)![1]!;
    kafka = await startFixture('proxy', '--bootstrap-server', servers, '--control-port', '0');
  } else {
    kafka = await startFixture('broker', '--temporary', '--control-port', '0');
  }
  await createStartTopics(
    admin(),
    CLIENTS.map(({ name }) => ({ name })),
  );
}, 240_000);

afterAll(async () => {
  await kafka?.stop();
  if (kafkaDirectory === undefined) return;
  await run(process.execPath, [KAFKA_CLUSTER, 'down', kafkaDirectory]);
  rmSync(kafkaDirectory, { recursive: true, force: true });
}, 120_000);

const admin = (): Admin => new Admin(realPorts(), { 'bootstrap.servers': kafka.bootstrap });

async function curl(path: string, body?: object) {
  const data = body === undefined ? [] : ['-d', JSON.stringify(body)];
  return JSON.parse(
    (await run('curl', ['-fsS', '--noproxy', '*', kafka.url + path, ...data], { maxBuffer: 1 << 26 })).stdout,
  );
}

/** Adds a rule, runs the action, and checks that the rule fired during it. */
async function underRule(rule: object, action: () => Promise<string>): Promise<string> {
  const { id } = await curl('/rules', rule);
  const result = await action();
  expect(await curl(`/rules/${id}`), result).toMatchObject({ fired: 1 });
  return result;
}

async function committedOffset(name: string): Promise<number | undefined> {
  const client = admin();
  const offsets = await client.listConsumerGroupOffsets(name).finally(() => client.close());
  return offsets.get(`${name}-0`)?.offset;
}

test.for(CLIENTS)('$name reacts to each fault as documented', { timeout: 120_000 }, async (each, { skip }) => {
  const { name, start, commitError, onEviction } = each;
  const missing = curlMissing ?? each.missing;
  if (missing !== undefined && skipped(`faults with ${name}`, missing)) skip(missing);
  await using client = await start(kafka.bootstrap, name);
  expect(await client.run('send')).toBe('0');

  // A lost response is retried. Only idempotence prevents a duplicate, here at offsets 2 and 3.
  const lostResponse = { api: 'Produce', topic: name, action: 'drop-response' };
  expect(await underRule(lostResponse, () => client.run('send'))).toBe('1');
  expect(await underRule(lostResponse, () => client.run('send-plain'))).toBe('3');

  // NOT_LEADER_OR_FOLLOWER is retriable. The producer refreshes its metadata and sends the record again.
  const notLeader = { api: 'Produce', topic: name, action: 'error', error: 'NOT_LEADER_OR_FOLLOWER' };
  expect(await underRule(notLeader, () => client.run('send'))).toBe('4');
  await vi.waitFor(async () => {
    const own = ((await curl('/requests')) as LoggedRequest[]).filter(({ clientId }) => clientId === name);
    const after = own.slice(own.findLastIndex(({ fault }) => fault !== null) + 1);
    expect(after.map(({ api }) => api)).toEqual(expect.arrayContaining(['Metadata', 'Produce']));
  }, WAIT);

  // A commit error that is not retriable reaches the application, and nothing is committed.
  await vi.waitFor(() => expect(client.events).toContain('record 4'), WAIT);
  const denied = { api: 'OffsetCommit', group: name, action: 'error', error: 'GROUP_AUTHORIZATION_FAILED' };
  expect(await underRule(denied, () => client.run('commit'))).toBe(commitError);
  expect(await committedOffset(name)).toBeUndefined();
  expect(await client.run('commit')).toBe('ok');
  expect(await committedOffset(name)).toBe(1);

  // An evicted consumer joins again and resumes at the committed offset.
  const seen = client.events.length;
  expect((await curl(`/groups/${name}/evict`, {})).evicted).toHaveLength(1);
  const expected = [...onEviction, 'record 1', 'record 2', 'record 3', 'record 4'];
  await vi.waitFor(() => expect(client.events.slice(seen)).toEqual(expected), WAIT);
});
