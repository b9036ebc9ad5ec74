// The contract of every peer and driver, against the real server: no loss, no duplicates, order within a partition
// where the system promises it, durability after a kill, and no port outside loopback.
//
// MQLAB_PEERS=NAME,NAME selects some peers.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { exposedPorts } from '@mqlab/core/test/listening.ts';
import { afterAll, describe, expect, test, vi } from 'vitest';
import { QUICK_JVM_ANY_GC } from '../../common/toolchains/jvm.ts';
import type { Peer, PeerDriver, PeerTopic, RunningPeer } from './peer.ts';
import { PEERS } from './peers.ts';
import { rabbitmqPeers } from './rabbitmq/peers.ts';

const selected = process.env.MQLAB_PEERS ?? '1';
const names = selected === '1' ? PEERS.map(({ name }) => name) : selected.split(',');
const consumeMsMax = 30_000;
/** How long to wait for duplicates after the last expected message. */
const duplicateWaitMs = 200;
/** These systems can store concurrent requests in any order. */
const unordered: ReadonlySet<string> = new Set(['rocketmq']);
/**
 * The minimum age of topics when the server is killed. RabbitMQ 3.10 confirms the declaration of a quorum queue before
 * it records where the queue's log is. After an immediate kill, that queue cannot be consumed.
 */
const topicAgeMs = 4_000;

// Erlang's schedulers spin while they wait, which makes RabbitMQ start very slowly on busy cores.
process.env.ERL_FLAGS ??= '+S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none';

// These JVMs live for seconds. With TLS, which its driver does not use, RocketMQ takes twice the CPU time.
process.env.JAVA_TOOL_OPTIONS ??= [...QUICK_JVM_ANY_GC, '-Dtls.server.mode=disabled'].join(' ');

const installed: Peer[] = [];
for (const peer of PEERS) {
  const found = names.includes(peer.name) ? await peer.find() : null;
  const why = found === null ? 'MQLAB_PEERS does not list it' : found.isThere ? null : found.why;
  if (why !== null) {
    console.warn(`skipped: ${peer.title}: ${why}`);
    test.skip(`${peer.title}: ${why}`);
    continue;
  }
  installed.push(peer);
}
// RabbitMQ starts slowly, so its queue types share one server.
for (const peers of Map.groupBy(installed, (peer) => (rabbitmqPeers.includes(peer) ? rabbitmqPeers : peer)).values())
  describe(peers.map(({ title }) => title).join('; '), () => conforms(peers));

/** @param peers They start the same server. */
function conforms(peers: readonly Peer[]): void {
  const dataDir = mkdtempSync(join(tmpdir(), `mqlab-${peers[0]!.name}-`));
  const running: RunningPeer[] = [];
  afterAll(async () => {
    for (const server of running) await server.stop();
    rmSync(dataDir, { recursive: true, force: true });
  });

  test('acknowledged messages are consumed once and in order, even after the server was killed', {
    timeout: 300_000,
  }, async () => {
    const users = await Promise.all(peers.map(userOf));
    let server = await peers[0]!.start({ dataDir, flushBeforeAck: false });
    running.push(server);
    expect(server.startMs).toBeGreaterThan(0);
    for (const user of users) await user.beforeKill(server);
    await new Promise((resolve) => setTimeout(resolve, topicAgeMs));
    expect(exposedPorts(server.pids)).toEqual([]);
    for (const pid of server.pids) process.kill(pid, 'SIGKILL');
    await server.stop();
    await expectExit(server);

    server = await peers.at(-1)!.start({ dataDir, flushBeforeAck: true });
    running.push(server);
    for (const user of users) await user.afterRestart(server);
    await server.stop();
    await expectExit(server);
  });
}

interface User {
  beforeKill(server: RunningPeer): Promise<void>;
  afterRestart(server: RunningPeer): Promise<void>;
}

/** Produces and consumes with the peer's driver. `index` keeps its topics apart from those of the other peers. */
async function userOf(peer: Peer, index: number): Promise<User> {
  const driver = ((await import(peer.driver.href)) as { default: PeerDriver }).default;
  const first = { name: `first${index}`, partitions: 2 };
  const second = { name: `second${index}`, partitions: 2 };
  const third = { name: `third${index}`, partitions: 1 };
  const seen = (values: Values): Values =>
    unordered.has(peer.name) ? values.map((partition) => partition.toSorted()) : values;
  const expectStored = async (server: RunningPeer, topic: PeerTopic, sent: Values): Promise<void> =>
    expect(seen(await consume(driver, server, topic, sent.flat().length)), peer.title).toEqual(seen(sent));
  let unread: Values;
  return {
    async beforeKill(server) {
      await driver.createTopics(server.address, [first, second]);
      const confirmed = await produce(driver, server, first, 'all', 200);
      const unconfirmed = await produce(driver, server, first, '0', 20, 200);
      await expectStored(server, first, joined(confirmed, unconfirmed));
      unread = await produce(driver, server, second, '1', 200);
    },
    async afterRestart(server) {
      await expectStored(server, second, unread);
      await driver.deleteTopics?.(server.address, [first, second]);
      await driver.createTopics(server.address, [third]);
      await expectStored(server, third, await produce(driver, server, third, 'all', 50));
    },
  };
}

/** A killed process whose parent is also dead keeps its pid until the init process reaps it. */
async function expectExit({ pids }: RunningPeer): Promise<void> {
  for (const pid of pids) await vi.waitFor(() => expect(() => process.kill(pid, 0)).toThrow(), { timeout: 15_000 });
}

/** By partition. */
type Values = readonly (readonly string[])[];

async function produce(
  driver: PeerDriver,
  server: RunningPeer,
  topic: PeerTopic,
  acks: '0' | '1' | 'all',
  count: number,
  from = 0,
): Promise<Values> {
  const sent: string[][] = Array.from({ length: topic.partitions }, () => []);
  const producer = await driver.openProducer({
    address: server.address,
    topics: [topic],
    acks,
    batchBytes: 16_384,
    lingerMs: 0,
  });
  const confirmed = Array.from({ length: count }, (_, i) => {
    const partition = i % topic.partitions;
    // The longest values need more than one length byte.
    const text = `${topic.name} ${partition} ${from + i} ${'x'.repeat((i % 10) * 100)}`;
    sent[partition]!.push(text);
    return new Promise<void>((resolve, reject) =>
      producer.send(topic.name, partition, Buffer.from(text), (error) => (error === null ? resolve() : reject(error))),
    );
  });
  await Promise.all(confirmed);
  await producer.close();
  return sent;
}

/** Reads `count` messages with two consumers that split the partitions. */
async function consume(driver: PeerDriver, server: RunningPeer, topic: PeerTopic, count: number): Promise<Values> {
  const got: string[][] = Array.from({ length: topic.partitions }, () => []);
  let left = count;
  let isAll = (): void => {};
  const all = new Promise<void>((resolve) => void (isAll = resolve));
  const onMessage = (value: Buffer): void => {
    const text = value.toString();
    got[Number(text.split(' ')[1])]!.push(text);
    if (--left === 0) isAll();
  };
  const consumers = await Promise.all(
    got.map((_, partition) =>
      driver.openConsumer({ address: server.address, assignment: [{ topic: topic.name, partition }], onMessage }),
    ),
  );
  const wait = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
  await Promise.race([all, wait(consumeMsMax)]);
  await wait(duplicateWaitMs);
  for (const consumer of consumers) await consumer.close();
  return got;
}

function joined(a: Values, b: Values): Values {
  return a.map((values, partition) => [...values, ...b[partition]!]);
}
