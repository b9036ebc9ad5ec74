/**
 * Injects faults with curl alone, and checks that the Java client, librdkafka and KafkaJS react as documented.
 *
 * The tests run against an mqlab broker, and through `mqlab proxy` against three Apache Kafka brokers.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, type TestContext, test, vi } from 'vitest';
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
const KAFKA_CLUSTER = fileURLToPath(new URL('../../../bench/internal/peers/kafka/kafka-cluster.ts', import.meta.url));
const curlMissing =
  spawnSync('curl', ['--version']).error === undefined ? undefined : 'curl is not installed. Run: apt-get install curl';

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

const noKafka =
  process.env.MQLAB_FAULTS_KAFKA === '0'
    ? 'MQLAB_FAULTS_KAFKA is 0'
    : (kafkaClasspath() as { missing?: string }).missing;

let kafka: Fixture;

describe('mqlab', () => reactionsTo(() => startFixture('broker', '--temporary', '--control-port', '0')));

describe.skipIf(noKafka !== undefined && skipped('faults on Apache Kafka', noKafka))('Apache Kafka', () => {
  let directory: string;
  afterAll(async () => {
    await run(process.execPath, [KAFKA_CLUSTER, 'down', directory]);
    rmSync(directory, { recursive: true, force: true });
  });

  reactionsTo(async () => {
    directory = mkdtempSync(join(tmpdir(), 'mqlab-faults-kafka-'));
    const { stdout } = await run(process.execPath, [KAFKA_CLUSTER, 'up', directory]);
    const servers = /--bootstrap-server (\S+)/.exec(stdout)![1]!;
    return startFixture('proxy', '--bootstrap-server', servers, '--control-port', '0');
  });
});

function reactionsTo(start: () => Promise<Fixture>): void {
  beforeAll(async () => {
    kafka = await start();
    await createStartTopics(
      admin(),
      CLIENTS.map(({ name }) => ({ name })),
    );
  }, 240_000);
  afterAll(() => kafka?.stop());
  test.for(CLIENTS)(
    '$name retries after a lost response or NOT_LEADER_OR_FOLLOWER, surfaces a denied commit, and rejoins after eviction',
    { timeout: 120_000 },
    reacts,
  );
}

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

async function reacts(each: (typeof CLIENTS)[number], { skip }: TestContext): Promise<void> {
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
}
